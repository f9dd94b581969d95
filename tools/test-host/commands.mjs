import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { ROOT } from '../../scripts/ensure.mjs';

/** The directory in which the test host caches its downloads and images. */
export const WORK = join(ROOT, '.concordat', 'test-host');

/** @param {string} line */
export const say = (line) => void process.stderr.write(`concordat: ${line}\n`);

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

/**
 * Installs the Debian packages that are missing.
 *
 * @param {readonly string[]} names
 */
export async function ensurePackages(...names) {
  const states = await run('dpkg-query', ['--show', '--showformat=${db:Status-Status} ', ...names]).catch(() => '');
  if (states.split(' ').every((state) => state === 'installed')) return;
  say(`installing ${names.join(', ')} (apt-get)`);
  await run('apt-get', ['update']);
  await run('apt-get', ['-o', 'DPkg::Lock::Timeout=600', 'install', '-y', '--no-install-recommends', ...names]);
}
