import { utf8Bytes, utf8Length, type Hash } from '@concordat/protocol';
import { isJson } from '../checks';
import { keyBytes } from '../keys';
import { ENTRY_HEAD_BYTES, storageKeyOf } from '../layout';
import { APP_BOUNDS, appPrefix, RESTORE_PAGE, type RestoreApp, type RestorePage } from './types';

/** A key, as its application names it, and its value. */
export type AppEntry = readonly [key: string, json: string];

/** The request that operators approve, and the pages that it permits, by their digests. */
export interface RestorePlan {
  readonly request: RestoreApp;
  readonly pages: ReadonlyMap<string, RestorePage>;
}

/** A page's digest covers the digest of the next page, so the first digest covers all data and its end. */
export const pageDigest = (hash: Hash, { text, next = '' }: RestorePage): string =>
  hash(utf8Bytes(`${next}\n${text}`)).toHex();

/** Returns the bytes of the quota that these entries use. */
export const storedBytes = (app: string, entries: readonly AppEntry[]): number =>
  entries.reduce(
    (sum, [key, json]) =>
      sum + keyBytes(storageKeyOf('key', appPrefix(app) + key), ENTRY_HEAD_BYTES + utf8Length(json), null),
    0,
  );

/** Returns true if the key and the value have the form in which applications store them. */
export const isAppEntry = ([key, json]: AppEntry): boolean =>
  /^[^\p{Cc}\p{Cs}]+$/u.test(key) &&
  utf8Length(key) <= APP_BOUNDS.keyBytes &&
  utf8Length(json) <= APP_BOUNDS.jsonBytes &&
  !/[\t\n\r]/.test(json) &&
  isJson(json);

/** Parses one complete line. A line without a tab gives an invalid entry. */
export function entryOfLine(line: string): AppEntry {
  const tab = line.indexOf('\t');
  return [line.substring(0, tab), line.slice(tab + 1)];
}

/** Cuts the lines of the entries into pages. A line can span pages, because a value can be larger than a batch. */
function pageTexts(entries: readonly AppEntry[], bytesMax: number): string[] {
  const texts: string[] = [];
  let parts: string[] = [];
  let bytes = 0;
  let lines = 0;
  for (const [key, json] of entries)
    // The pieces end at code points, so that each page is valid UTF-8.
    for (const [piece] of `${key}\t${json}\n`.matchAll(/.{1,64}/gsu)) {
      const size = utf8Length(JSON.stringify(piece)) - 2;
      if (bytes + size > bytesMax || lines === RESTORE_PAGE.lines) {
        texts.push(parts.join(''));
        parts = [];
        bytes = 0;
        lines = 0;
      }
      parts.push(piece);
      bytes += size;
      if (piece.endsWith('\n')) lines++;
    }
  return [...texts, parts.join('')];
}

/** Plans the restore of valid entries, which are sorted by their keys' UTF-8 bytes. `roomBytes` limits a page as JSON. */
export function planRestore(hash: Hash, app: string, entries: readonly AppEntry[], roomBytes = Infinity): RestorePlan {
  const pages = new Map<string, RestorePage>();
  let digest = '';
  for (const text of pageTexts(entries, Math.min(roomBytes, RESTORE_PAGE.bytes)).reverse()) {
    const page = { text, ...(digest !== '' && { next: digest }) };
    digest = pageDigest(hash, page);
    pages.set(digest, page);
  }
  return { request: { op: 'restore_app', app, digest, keys: entries.length, bytes: storedBytes(app, entries) }, pages };
}
