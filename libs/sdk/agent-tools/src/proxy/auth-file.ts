import { readFileSync, statSync } from 'node:fs';
import { fileText } from '@concordat/crypto';
import { messageOf, systemCode } from '@concordat/tooling';
import { type HeaderValues } from './http-headers';
import { UpstreamError } from './upstream';

export const AUTH_FILE_BYTES_MAX = 65_536;
/** A token may contain a colon, so a header other than Authorization needs a space after its name. */
const HEADER = /^(authorization(?=:)|[\w-]+(?=:\s)):\s*([ -~]+)$/i;
const TOKEN = /^(?!bearer$|\{|.*:$)(?:(bearer|basic) +)?([!-~]+)$/i;

function headerIn(line: string, number: number, isOnlyLine: boolean): [string, string] {
  const [, name, value = ''] = HEADER.exec(line) ?? [];
  if (name !== undefined) return [name.toLowerCase(), value];
  const [, scheme = 'Bearer', token] = TOKEN.exec(line) ?? [];
  if (token !== undefined && isOnlyLine) return ['authorization', `${scheme} ${token}`];
  throw new Error(`must contain one token, or lines of the form 'Name: value': see line ${number}`);
}

function readHeaders(path: string): HeaderValues {
  const stats = statSync(path);
  if (!stats.isFile() || stats.size > AUTH_FILE_BYTES_MAX)
    throw new Error(`must be a regular file of at most ${AUTH_FILE_BYTES_MAX} bytes`);
  const lines = fileText(readFileSync(path))
    .split(/\r\n?|\n/)
    .map((line, index) => ({ line: line.trim().replace(/^(["'])(.*)\1$/, '$2'), number: index + 1 }))
    .filter(({ line }) => line !== '' && !line.startsWith('# '));
  if (lines.length === 0) throw new Error('is empty');
  const headers = new Map<string, string>();
  for (const { line, number } of lines) {
    const [name, value] = headerIn(line, number, lines.length === 1);
    if ((headers.get(name) ?? value) !== value) throw new Error(`gives a header a second value at line ${number}`);
    headers.set(name, value);
  }
  return Object.fromEntries(headers);
}

/** Credentials that another program refreshes. No message quotes the content, or the path, which may be a token. */
export class AuthFile {
  /** Why the latest read failed. */
  problem: string | undefined;
  private lastValid: HeaderValues | undefined;

  constructor(private readonly path: string) {}

  /** Reads the file. It may be missing or empty while it is rewritten, so the last valid content then applies. */
  headers(): HeaderValues {
    try {
      this.problem = undefined;
      return (this.lastValid = readHeaders(this.path));
    } catch (thrown) {
      const code = systemCode(thrown);
      this.problem = `the file in --auth-file ${code === undefined ? messageOf(thrown) : `cannot be read (${code})`}`;
      if (this.lastValid === undefined) throw new UpstreamError(this.problem, false, { isTransient: true });
      return this.lastValid;
    }
  }
}
