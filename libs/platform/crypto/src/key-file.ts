import { closeSync, fstatSync, openSync, readFileSync } from 'node:fs';
import { makeFile, systemCode } from '@concordat/files';
import {
  clientId,
  equalBytes,
  fromBase64Url,
  SIGNATURE_SCHEMES,
  toBase64Url,
  type SignatureScheme,
} from '@concordat/protocol';
import { nativeHash } from './hash';
import { fileJson } from './json-file';
import { exposureOf, unreadableText } from './key-permissions';
import { signatureSuite, type KeyPair } from './signature-suite';

/** The machine-readable reason why a key file cannot be used. */
export type KeyFileErrorCode =
  | 'exists' // createKeyFile never replaces a key
  | 'missing'
  | 'unreadable'
  | 'unwritable'
  | 'exposed' // users other than the owner can access the file
  | 'malformed'
  | 'wrong_format' // this version does not know the file's format or scheme
  | 'mismatched'; // the public key does not match the private key

/**
 * A key file cannot be used. The message names the file and the remedy. Neither the message nor `cause` contains key
 * material.
 */
export class KeyFileError extends Error {
  override readonly name = 'KeyFileError';
  constructor(
    readonly code: KeyFileErrorCode,
    readonly path: string,
    message: string,
    options?: ErrorOptions,
  ) {
    super(`key file ${path}: ${message}`, options);
  }
}

/** A member's or client's key pair, with its signature scheme. */
export interface StoredKey extends KeyPair {
  readonly scheme: SignatureScheme;
  /** Present if the key replaces a client's earlier key: the id of that client. */
  readonly clientId?: string | undefined;
}

/** Returns the id of the client for which a key acts. */
export const clientIdOf = (key: StoredKey): string => key.clientId ?? clientId(nativeHash, key.publicKey);

const FORMAT = 'concordat.key.v1';
const FIELDS = ['format', 'scheme', 'public_key', 'private_key', 'client_id'];
/** The maximum size of a key file. An RSA key file has about 2 KiB. */
const FILE_BYTES_MAX = 16 * 1024;

const codeOf = (error: unknown): string => systemCode(error) ?? 'unknown error';

/** Returns the content of a key's file. */
export function keyFileText({ scheme, publicKey, privateKey, clientId: client }: StoredKey): string {
  const pair = { public_key: toBase64Url(publicKey), private_key: toBase64Url(privateKey) };
  return `${JSON.stringify({ format: FORMAT, scheme, ...pair, client_id: client }, undefined, 2)}\n`;
}

/**
 * Generates a key pair, writes it to `path` with access for the owner only, and returns it once it is durable.
 * `replaces` is the id of the client whose key it is to replace.
 *
 * An existing key is never overwritten, because it may be a member's identity.
 *
 * Throws a KeyFileError with the code `exists`, `missing` (for the directory) or `unwritable`.
 */
export function createKeyFile(path: string, scheme: SignatureScheme, replaces?: string): StoredKey {
  const { publicKey, privateKey } = signatureSuite(scheme).generate();
  const key = { scheme, publicKey, privateKey, ...(replaces !== undefined && { clientId: replaces }) };
  try {
    if (makeFile(path, keyFileText(key), { ignoresUmask: true })) return key;
  } catch (error) {
    const code = codeOf(error);
    if (code === 'ENOENT') throw new KeyFileError('missing', path, 'its directory does not exist', { cause: error });
    throw new KeyFileError('unwritable', path, `cannot be written (${code})`, { cause: error });
  }
  throw new KeyFileError('exists', path, 'already exists; a key is never overwritten');
}

/**
 * Reads a key file. Permissions are checked on the open descriptor, so the file cannot be swapped between the check and
 * the read.
 */
function readOwn(path: string): Uint8Array {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path, 'r');
    const stats = fstatSync(descriptor);
    const exposure = exposureOf(path, stats);
    if (exposure !== undefined) throw new KeyFileError('exposed', path, exposure);
    const { size } = stats;
    if (size > FILE_BYTES_MAX)
      throw new KeyFileError('malformed', path, `is too large for a key file (${String(size)} bytes)`);
    return readFileSync(descriptor);
  } catch (error) {
    if (error instanceof KeyFileError) throw error;
    const code = codeOf(error);
    if (code === 'ENOENT') throw new KeyFileError('missing', path, 'does not exist', { cause: error });
    throw new KeyFileError('unreadable', path, unreadableText(code), { cause: error });
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

type Fields = Readonly<Record<string, unknown>>;

function parse(path: string, bytes: Uint8Array): Fields {
  let value: unknown;
  try {
    value = fileJson(bytes);
  } catch (error) {
    throw new KeyFileError('malformed', path, (error as Error).message);
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw new KeyFileError('malformed', path, 'is not a JSON object');
  }
  return value as Fields;
}

function bytesAt(path: string, fields: Fields, field: string): Uint8Array {
  const text = fields[field];
  try {
    if (typeof text === 'string') return fromBase64Url(text);
  } catch {
    // Fall through to a generic error, so that the message never quotes key material.
  }
  throw new KeyFileError('malformed', path, `${field} must be base64url text`);
}

function publicKeyOf(path: string, scheme: SignatureScheme, privateKey: Uint8Array): Uint8Array {
  try {
    return signatureSuite(scheme).publicKeyOf(privateKey);
  } catch {
    throw new KeyFileError('malformed', path, `private_key is not a valid ${scheme} key`);
  }
}

/**
 * Reads and validates a file written by `createKeyFile`. Throws a KeyFileError with any code except `exists` and
 * `unwritable`.
 */
export function readKeyFile(path: string): StoredKey {
  const fields = parse(path, readOwn(path));
  if (fields['format'] !== FORMAT) throw new KeyFileError('wrong_format', path, `format must be ${FORMAT}`);
  if (Object.keys(fields).some((field) => !FIELDS.includes(field))) {
    throw new KeyFileError('malformed', path, `has fields other than ${FIELDS.join(', ')}`);
  }
  const schemes = Object.keys(SIGNATURE_SCHEMES) as SignatureScheme[];
  const scheme = schemes.find((name) => name === fields['scheme']);
  if (scheme === undefined) throw new KeyFileError('wrong_format', path, `scheme must be one of ${schemes.join(', ')}`);
  const publicKey = bytesAt(path, fields, 'public_key');
  const privateKey = bytesAt(path, fields, 'private_key');
  if (!equalBytes(publicKeyOf(path, scheme, privateKey), publicKey)) {
    throw new KeyFileError('mismatched', path, 'public_key does not match private_key');
  }
  const client = fields['client_id'];
  if (client === undefined) return { scheme, publicKey, privateKey };
  if (typeof client !== 'string' || !/^[\w-]{43}$/.test(client))
    throw new KeyFileError('malformed', path, 'client_id must be a client id, which has 43 characters');
  return { scheme, publicKey, privateKey, clientId: client };
}
