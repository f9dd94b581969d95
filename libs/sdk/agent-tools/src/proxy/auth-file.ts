import { readFileSync, statSync } from 'node:fs';
import { fileText } from '@concordat/crypto';
import { messageOf, systemCode } from '@concordat/tooling';
import { type HeaderValues } from './http-headers';
import { UpstreamError } from './upstream';

export const AUTH_FILE_BYTES_MAX = 65_536;
/** A token may contain a colon, so a header other than Authorization needs a space after its name. */
const HEADER = /^(authorization(?=:)|[\w-]+(?=:\s)):\s*([ -~]+)$/i;
const TOKEN = /^(?!bearer$|\{|.*:$)(?:(bearer|basic) +)?([!-~]+)$/i;

function headerIn(line: string, isOnlyLine: boolean): [string, string] {
  const [, name, value = ''] = HEADER.exec(line) ?? [];
  if (name !== undefined) return [name.toLowerCase(), value];
  const [, scheme = 'Bearer', token] = TOKEN.exec(line) ?? [];
  if (token !== undefined && isOnlyLine) return ['authorization', `${scheme} ${token}`];
  throw new Error("must contain one token, or lines of the form 'Name: value'");
}

function readHeaders(path: string): HeaderValues {
  const stats = statSync(path);
  if (!stats.isFile() || stats.size > AUTH_FILE_BYTES_MAX)
    throw new Error(`must be a regular file of at most ${AUTH_FILE_BYTES_MAX} bytes`);
  const lines = fileText(readFileSync(path))
    .split(/[\r\n]/)
    .map((line) => line.trim().replace(/^(["'])(.*)\1$/, '$2'))
    .filter((line) => line !== '' && !line.startsWith('# '));
  if (lines.length === 0) throw new Error('is empty');
  return Object.fromEntries(lines.map((line) => headerIn(line, lines.length === 1)));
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
