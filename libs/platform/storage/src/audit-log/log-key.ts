import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { isMissing, makeFile } from '@concordat/files';

const KEY_BYTES = 32;

/**
 * Reads a log's secret key. If the file is missing, generates a key and stores it in a file that only the owner can
 * read. Throws if the file does not contain a valid key.
 */
export function readLogKey(path: string): Uint8Array {
  try {
    const text = readFileSync(path, 'utf8').trim();
    if (!/^[0-9a-f]{64}$/.test(text)) throw new Error(`${path} must contain ${KEY_BYTES} bytes in hex`);
    return Buffer.from(text, 'hex');
  } catch (error) {
    if (!isMissing(error)) throw error;
  }
  const key = randomBytes(KEY_BYTES);
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  if (!makeFile(path, `${key.toString('hex')}\n`)) throw new Error(`${path} cannot be created (EEXIST)`);
  return key;
}
