import { type LogHead } from '@concordat/audit-log';
import { type LogHeader, logHeaderIn, type LogItem, logItemIn } from '@concordat/client/internal';
import { CertificateError } from '@concordat/client/verify';
import { ShapeError } from '@concordat/protocol/checks';
import { jsonValuesIn, notAnExport } from './json-values';

/** An exported log, not yet verified. Its items can be read only once, because the file may be a pipe. */
export interface OpenLog {
  readonly header: LogHeader;
  readonly items: Iterable<LogItem>;
}

/**
 * Parses an export, given its first JSON text and the remaining ones. This function and the iteration throw a CliError
 * if a text is malformed.
 */
export function parseLog(path: string, first: string, rest: Iterable<string>): OpenLog {
  const header = parsed(path, () => logHeaderIn(first));
  function* items(): Generator<LogItem> {
    let at = 0;
    for (const text of rest) yield parsed(path, () => logItemIn(text, at++, header));
  }
  return { header, items: items() };
}

/** Calls `use` with the first JSON text of a file and the remaining ones, and then closes the file. */
export async function withExport<T>(
  path: string,
  use: (first: string, rest: Iterable<string>) => T | Promise<T>,
): Promise<T> {
  const values = jsonValuesIn(path);
  try {
    const first = values.next();
    return await use(first.done === true ? '' : first.value, values);
  } finally {
    values.return(undefined);
  }
}

/** Returns the head of a trusted export. Rejects with a CliError if any part of the file is malformed. */
export const headOfExport = (path: string): Promise<LogHead> =>
  withExport(path, (first, rest) => {
    const { header, items } = parseLog(path, first, rest);
    const iterator = items[Symbol.iterator]();
    while (iterator.next().done !== true);
    return header.head.value;
  });

function parsed<T>(path: string, parse: () => T): T {
  try {
    return parse();
  } catch (thrown) {
    throw thrown instanceof CertificateError || thrown instanceof ShapeError
      ? notAnExport(path, thrown.message)
      : thrown;
  }
}
