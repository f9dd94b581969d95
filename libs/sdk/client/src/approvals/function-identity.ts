import { createHash } from 'node:crypto';
import type { Caller } from '../actions/action-call';

/** Returns the path or URL of the file from which `entry` was called. */
export function callingPath(entry: (...args: never[]) => unknown): string {
  const saved = ['prepareStackTrace', 'stackTraceLimit'].map((name): [string, unknown] => [
    name,
    Reflect.get(Error, name),
  ]);
  const trace: { stack?: readonly NodeJS.CallSite[] } = {};
  try {
    // Call sites are the same with and without source maps. `Reflect.set` does not throw if `Error` is frozen.
    Reflect.set(Error, 'prepareStackTrace', (_: unknown, sites: unknown) => sites);
    Reflect.set(Error, 'stackTraceLimit', 1);
    Error.captureStackTrace(trace, entry);
    return (typeof trace.stack === 'object' ? trace.stack[0]?.getFileName() : undefined) ?? '';
  } finally {
    for (const [name, value] of saved) Reflect.set(Error, name, value);
  }
}

/** Returns that file's name without its directory, because directories change with deployments. */
export const callingFile = (entry: (...args: never[]) => unknown): string =>
  /([^/\\?]*)(\?.*)?$/.exec(callingPath(entry))?.[1] ?? '';

/**
 * Identifies a function whose kind is only its name. Line endings and indentation do not count. A fixed purpose does,
 * because the products of a factory may differ in nothing else.
 */
export function functionCaller(name: string, source: string, file: string, purpose?: unknown): Caller {
  const text = JSON.stringify([file, source.replace(/\r?\n[ \t]*/g, '\n'), typeof purpose === 'string' && purpose]);
  const id = createHash('sha256').update(text).digest('hex').slice(0, 16);
  return { label: `function ${name}${file && ` in ${file}`}`, id, others: 'blocked' };
}

/** Returns true if a minifier has renamed the client's functions, and therefore those of the program too. */
export const isMinified = (): boolean => !functionCaller.name.includes('functionCaller');
