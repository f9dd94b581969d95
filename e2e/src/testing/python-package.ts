import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { ROOT } from './swarm';

const PACKAGE = join(ROOT, 'clients/python');

/**
 * Runs a program in the Python package's directory and returns all of its output. If the program fails, rejects with that
 * output.
 */
export function printed(command: string, ...args: readonly string[]): Promise<string> {
  const env = { ...process.env, PYTHONPATH: PACKAGE, PYTHONDONTWRITEBYTECODE: '1' };
  return new Promise((resolve, reject) => {
    execFile(command, args, { cwd: PACKAGE, env }, (failure, stdout, stderr) => {
      if (failure) reject(new Error(`${failure.message}${stdout}`));
      else resolve(stdout + stderr);
    });
  });
}
