import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { extname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { isMissing } from '@concordat/files';

/** One file of the live page, ready to be sent. */
interface PageFile {
  readonly type: string;
  readonly body: Buffer;
  readonly gzipped: Buffer;
  /** A hash of the content. */
  readonly etag: string;
}

/** The files of the live page, by name. */
export type PageFiles = ReadonlyMap<string, PageFile>;

/** The name of the live page's HTML file. */
export const INDEX = 'index.html';

const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.mjs': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
};

/**
 * Reads the built live page from a directory. Returns an empty map if the directory does not exist. Only the files that
 * are read here are ever served.
 */
export function readPageFiles(folder: string): PageFiles {
  let names: string[];
  try {
    names = readdirSync(folder);
  } catch (error) {
    if (isMissing(error)) return new Map();
    throw error;
  }
  const served = names.flatMap((name): [string, PageFile][] => {
    const type = TYPES[extname(name)];
    if (type === undefined) return [];
    const body = readFileSync(join(folder, name));
    const etag = `"${createHash('sha256').update(body).digest('hex').slice(0, 32)}"`;
    return [[name, { type, body, gzipped: gzipSync(body), etag }]];
  });
  return new Map(served);
}
