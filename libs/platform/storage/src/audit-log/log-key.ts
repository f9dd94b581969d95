import { createHash, randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { isMissing, makeFile, replaceFile } from '@concordat/files';
import { equalBytes, errorMessage, type Hash } from '@concordat/protocol';
import { nodeFileSystem } from '../node-file-system';
import { hasLogFiles, hasOtherKey } from './load-segments';
import { LogFolder } from './log-folder';
import { isRekeying } from './rekey';

/** The location of an audit log and of its key. */
export interface LogKeyOptions {
  readonly folder: string;
  readonly keyFile: string;
  /** The SHA-256 function. */
  readonly hash: Hash;
}

/** A log's secret key. */
export interface OpenedKey {
  readonly key: Uint8Array;
  /** True if no stored key authenticates the log. `key` is then one for `rekeyLog`, and nothing was written. */
  readonly isLost: boolean;
  /** The repairs of key files, and the writes that have failed. */
  readonly warnings: readonly string[];
}

const KEY_BYTES = 32;
/** A longer file is not a damaged key, and must not be overwritten. */
const KEY_FILE_LENGTH_MAX = 80;

/** The copy is next to the key, because an operator may keep the key away from the log on purpose. */
const copyOf = (keyFile: string): string => `${keyFile}.copy`;
const checkedText = (key: Uint8Array): string => `${key.toHex()} ${createHash('sha256').update(key).digest('hex')}`;
const keyIn = (text = ''): Uint8Array | undefined =>
  /^[0-9a-f]{64}$/.test(text) ? Buffer.from(text, 'hex') : undefined;

function textOf(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8').trim();
  } catch (error) {
    if (isMissing(error)) return undefined;
    throw error;
  }
}

function checkedCopy(keyFile: string): Uint8Array | undefined {
  const text = textOf(copyOf(keyFile));
  const key = keyIn(text?.split(' ')[0]);
  return key !== undefined && checkedText(key) === text ? key : undefined;
}

/**
 * Reads a log's secret key. If the file is missing, generates a key and stores it in a file that only the owner can
 * read. Throws if the file does not contain a valid key.
 */
export function readLogKey(path: string): Uint8Array {
  const text = textOf(path);
  const key = text === undefined ? randomBytes(KEY_BYTES) : keyIn(text);
  if (key === undefined)
    throw new Error(`${path} must contain ${KEY_BYTES} bytes in hex: correct LOG_KEY_FILE, or delete a damaged key`);
  if (text !== undefined) return key;
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  if (!makeFile(path, `${key.toHex()}\n`)) throw new Error(`${path} cannot be created (EEXIST)`);
  return key;
}

/** Stores a key, unless the file already has it. Throws the file system's error. */
export function storeLogKey(keyFile: string, key: Uint8Array): void {
  if (textOf(keyFile) === key.toHex()) return;
  mkdirSync(dirname(keyFile), { recursive: true, mode: 0o700 });
  replaceFile(keyFile, `${key.toHex()}\n`);
}

/** Makes both files contain the key. A failure is no error, because the files may be a read-only secret. */
function repairFiles(keyFile: string, key: Uint8Array): OpenedKey {
  const warnings: string[] = [];
  const contents = [
    [keyFile, key.toHex()],
    [copyOf(keyFile), checkedText(key)],
  ] as const;
  for (const [path, text] of contents) {
    const found = textOf(path);
    if (found === text) continue;
    try {
      replaceFile(path, `${text}\n`);
      if (found !== undefined || path === keyFile)
        warnings.push(`${path} did not have the log's key, and was repaired`);
    } catch (error) {
      warnings.push(`${path} does not have the log's key, and cannot be written: ${errorMessage(error)}`);
    }
  }
  return { key, isLost: false, warnings };
}

/**
 * Returns the key of a log from the key file or its copy, which has a checksum, and repairs one from the other (Spec
 * §12.11). Creates the key of a new log. Rejects if the key file is another kind of file, or with a StorageFailure.
 */
export async function openLogKey({ folder, keyFile, hash }: LogKeyOptions): Promise<OpenedKey> {
  const text = textOf(keyFile);
  const own = keyIn(text);
  const copy = checkedCopy(keyFile);
  // Without a log, a deleted or replaced key is the operator's choice, which the copy must not undo.
  if (!hasLogFiles(folder))
    return repairFiles(keyFile, own ?? (text === undefined ? undefined : copy) ?? readLogKey(keyFile));
  if (!isRekeying(folder)) {
    // Two files that agree are not damaged. If their key does not fit, the log is another one, or is forged.
    if (own !== undefined && copy !== undefined && equalBytes(own, copy)) return repairFiles(keyFile, own);
    for (const key of [copy, own])
      if (key !== undefined && !(await hasOtherKey(new LogFolder(folder, nodeFileSystem, key, hash))))
        return repairFiles(keyFile, key);
  }
  const isOtherFile = (text?.length ?? 0) > KEY_FILE_LENGTH_MAX;
  return {
    key: own ?? copy ?? (isOtherFile ? readLogKey(keyFile) : randomBytes(KEY_BYTES)),
    isLost: true,
    warnings: [],
  };
}
