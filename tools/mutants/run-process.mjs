import { spawn } from 'node:child_process';
import { ROOT } from './bundle.mjs';

/**
 * The time limit of a process. A mutant that causes an endless loop reaches this limit, and is reported as broken
 * instead of killed.
 */
const TIMEOUT_MS = 600_000;

/**
 * Runs a Node script and resolves with its output when it exits.
 *
 * @param {readonly string[]} args
 * @param {Record<string, string>} [env]
 * @returns {Promise<{ readonly output: string, readonly errors: string, readonly code: number | null }>}
 */
export function runNode(args, env = {}) {
  return new Promise((done, failed) => {
    const child = spawn(process.execPath, args, {
      cwd: ROOT,
      env: { ...process.env, ...env },
      stdio: ['ignore', 'pipe', 'pipe'],
      timeout: TIMEOUT_MS,
    });
    let output = '';
    let errors = '';
    child.stdout.on('data', (chunk) => (output += chunk));
    child.stderr.on('data', (chunk) => (errors += chunk));
    child.on('error', failed);
    child.on('close', (code) => done({ output, errors, code }));
  });
}
