import { statSync } from 'node:fs';
import { CertificateError, parseExactly } from '@concordat/client/verify';
import { fileJson, fileText, lineOfField } from '@concordat/crypto';
import { systemCode } from '@concordat/files';
import { tryParseJson } from '@concordat/protocol';
import { CliError, messageOf, usageError } from './errors';
import { inputBytes, isInputStream, STANDARD_STREAM } from './input-stream';

/** Maximum size of an epoch chain file. A larger file is rejected before it is parsed. */
const CHAIN_BYTES_MAX = 256 * 1024 * 1024;

/** Maximum size of a swarm key file. */
const SWARM_KEY_BYTES_MAX = 1024 * 1024;

/** Maximum size of a ballot record file. */
const BALLOT_BYTES_MAX = 64 * 1024 * 1024;

const subject = (file: string, what: string): string =>
  `the ${what} ${file === STANDARD_STREAM ? 'on standard input' : file}`;

/**
 * Reads a file, a pipe or standard input. `what` names the kind of file in error messages. Throws a CliError if the file
 * is unreadable or too large.
 */
export function readBytes(file: string, what: string, bytesMax = Infinity): Buffer {
  try {
    const size = isInputStream(file) ? 0 : statSync(file).size;
    const bytes = size > bytesMax ? undefined : inputBytes(file, bytesMax);
    if (bytes !== undefined) return bytes;
    throw usageError(`${subject(file, what)} has ${size || 'more'} bytes, but the limit is ${bytesMax}.`);
  } catch (thrown) {
    if (thrown instanceof CliError) throw thrown;
    throw usageError(`${subject(file, what)} cannot be read (${systemCode(thrown) ?? messageOf(thrown)}).`, {
      cause: thrown,
    });
  }
}

function readWith<T>(read: (bytes: Uint8Array) => T, file: string, what: string, bytesMax?: number): T {
  const bytes = readBytes(file, what, bytesMax);
  try {
    return read(bytes);
  } catch (thrown) {
    throw usageError(`${subject(file, what)} ${messageOf(thrown)}.`, { cause: thrown });
  }
}

/** Reads a text file. Throws a CliError on failure. */
export const readText = (file: string, what: string, bytesMax?: number): string =>
  readWith(fileText, file, what, bytesMax);

/** Returns true if the text is a JSON object whose `format` field equals `format`. */
export const hasFormat = (text: string, format: string): boolean =>
  (tryParseJson(text) as { readonly format?: unknown } | null | undefined)?.format === format;

/** Reads a ballot record that `concordat ballot tally --out` wrote. Throws a CliError on failure. */
export const readBallot = (file: string): string => readText(file, 'record', BALLOT_BYTES_MAX);

/** Parses JSON strictly, and rejects text that different parsers could read differently. */
function exactJson(bytes: Uint8Array): unknown {
  try {
    return parseExactly(fileText(bytes));
  } catch (thrown) {
    if (!(thrown instanceof CertificateError)) throw thrown;
    // If the text is not JSON at all, this call throws a more specific error.
    fileJson(bytes);
    throw new Error(`is invalid: ${thrown.message}`, { cause: thrown });
  }
}

/** Reads a JSON file. Throws a CliError if the file is unreadable, invalid, or could be parsed in two ways. */
export const readJson = (file: string, what: string, bytesMax?: number): unknown =>
  readWith(exactJson, file, what, bytesMax);

/** A field that a schema has rejected. `keys` are the unknown fields of the object at `path`. */
interface FieldIssue {
  readonly path: readonly PropertyKey[];
  readonly keys?: readonly string[];
}

/** Names the place of an issue in a file that `readJson` has read. A pipe cannot be read again, so it gets no line. */
export function placeIn(file: string, { path, keys = [] }: FieldIssue): string {
  if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true) return file;
  return `${file}, line ${lineOfField(readText(file, 'file'), [...path, ...keys.slice(0, 1)])}`;
}

/** Reads an epoch chain that `concordat audit epochs --out` wrote, without verifying it. Throws a CliError on failure. */
export const readChain = (file: string): unknown => readJson(file, 'epoch chain', CHAIN_BYTES_MAX);

/** Reads a swarm key that `concordat audit swarm-key --out` wrote, without verifying it. Throws a CliError on failure. */
export const readSwarmKey = (file: string): unknown => readJson(file, 'swarm key', SWARM_KEY_BYTES_MAX);
