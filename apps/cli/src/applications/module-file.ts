import { isUtf8 } from 'node:buffer';
import { stateErrorOf } from '@concordat/client/internal';
import { quickJsSandbox } from '@concordat/sandbox';
import { APP_BOUNDS, type Failure, isFailure, type SandboxVersion } from '@concordat/shared-state';
import { cellText, sha256, usageError } from '@concordat/tooling';
import { appErrorDetails } from '../state/app-error-details';
import { readSource, sourceName } from '../state/user-input';
import { type Functions } from './function-changes';

/** Returns the next step for the usual reasons why a file is not an application. */
function adviceFor(file: string, code: string): string {
  if (/\.[cm]?tsx?$/i.test(file)) return ' Compile TypeScript to one JavaScript module first.';
  if (/\bmodule\.exports\b|\bexports\.\w+\s*=/.test(code))
    return ' CommonJS is not supported: write `export const calls = { ... }`.';
  return /\brequire\(/.test(code) ? ' Bundle the module and its imports into one file first.' : '';
}

/** Evaluates a module as the members will. */
export const inspect = (code: string, sandbox: SandboxVersion): Functions | Failure =>
  quickJsSandbox.inspect({ code, sha256: sha256(code), sandbox }).outcome;

/** Returns the functions of a module. Throws a CliError if the members would refuse it. */
export function checkModule(file: string, code: string, sandbox: SandboxVersion): Functions {
  const outcome = inspect(code, sandbox);
  if (!isFailure(outcome)) return outcome;
  const advice =
    sandbox === 1 && !isFailure(inspect(code, 2))
      ? ' It loads in version 2 of the sandbox: pass --sandbox 2.'
      : adviceFor(file, code);
  const error = stateErrorOf(outcome);
  throw usageError(`${sourceName(file)}: ${cellText(error.message)}.${advice}`, { details: appErrorDetails(error) });
}

/**
 * Reads a module. No byte is converted, so that the hash of the code is the hash of
 * the file. Rejects with a CliError if no version of the sandbox accepts the module.
 */
export async function readModule(file: string): Promise<string> {
  const source = sourceName(file);
  const bytes = await readSource(file, APP_BOUNDS.largeCodeBytes, ': shorten or minify the module');
  // ASCII text in UTF-16 without a byte order mark is also valid UTF-8.
  if (!isUtf8(bytes) || bytes.subarray(0, 2).includes(0))
    throw usageError(`${source} is not UTF-8 text: save it as UTF-8.`);
  const code = bytes.toString('utf8');
  if (code.trim() === '') throw usageError(`${source} is empty: an application exports \`calls\` or \`queries\`.`);
  if (isFailure(inspect(code, 2)) && isFailure(inspect(code, 1))) checkModule(file, code, 2);
  return code;
}
