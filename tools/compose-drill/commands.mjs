import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { ROOT } from '../../scripts/ensure.mjs';

/** The directory in which the drill caches its downloads and builds. */
export const WORK = join(ROOT, '.concordat', 'compose-drill');

/** Returns the time in milliseconds from a clock that does not jump while the process runs. */
const clock = () => performance.timeOrigin + performance.now();
/**
 * The start time of the drill. Child processes inherit this value, so that they print elapsed times from the same
 * starting point.
 */
const began = Number((process.env.DRILL_BEGAN ??= String(clock())));

/** Prints a progress line with the elapsed time. */
export const say = (line) => process.stdout.write(`${((clock() - began) / 1_000).toFixed(1).padStart(6)} s  ${line}\n`);

/**
 * Runs a command and resolves with its standard output. If the command fails, rejects with all its output.
 *
 * @param {string} command
 * @param {readonly string[]} args
 * @param {{ cwd?: string, env?: NodeJS.ProcessEnv }} [options] `cwd` defaults to the repository root
 * @returns {Promise<string>}
 */
export function run(command, args, { cwd = ROOT, env = process.env } = {}) {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] });
    const written = { stdout: '', all: '' };
    child.stdout.setEncoding('utf8').on('data', (text) => {
      written.stdout += text;
      written.all += text;
    });
    child.stderr.setEncoding('utf8').on('data', (text) => (written.all += text));
    child.once('error', reject);
    child.once('close', (code) => {
      if (code === 0) resolve(written.stdout.trim());
      else reject(new Error(`${command} ${args.join(' ')} exited with ${code}:\n${written.all.trim()}`));
    });
  });
}
