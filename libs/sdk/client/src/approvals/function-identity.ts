import { createHash } from 'node:crypto';
import type { Caller } from '../actions/action-call';

/** Returns the name, without its directory, of the file from which `entry` was called. Directories change with deployments. */
export function callingFile(entry: (...args: never[]) => unknown): string {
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
    const path = typeof trace.stack === 'object' ? trace.stack[0]?.getFileName() : undefined;
    return /([^/\\?]*)(\?.*)?$/.exec(path ?? '')?.[1] ?? '';
  } finally {
    for (const [name, value] of saved) Reflect.set(Error, name, value);
  }
}

/** Identifies a function whose kind is only its name. Line endings and indentation do not count. */
export function functionCaller(name: string, source: string, file: string): Caller {
  const text = JSON.stringify([file, source.replace(/\r?\n[ \t]*/g, '\n')]);
  const id = createHash('sha256').update(text).digest('hex').slice(0, 16);
  return { label: `function ${name}${file && ` in ${file}`}`, id, others: 'blocked' };
}
