import { fileText } from '@concordat/crypto';
import { BOUNDS, validateRequest, failureMessage } from '@concordat/shared-state';
import { fileStep, inputBytes, messageOf, STANDARD_STREAM, usageError } from '@concordat/tooling';
import { duration } from '../arguments/duration';
import { integer } from '../arguments/options';

// Parses and validates user input for the shared-state commands, before any request is sent.

/** Parses the time to live of a lease. */
export const ttl = duration(BOUNDS.ttlMsMin, BOUNDS.ttlMsMax);

/** Parses a revision or a limit. */
export const count = integer(0, Number.MAX_SAFE_INTEGER);

/**
 * Returns the reason why members would reject a request regardless of their state, or undefined if the request is
 * well-formed.
 */
export function validationErrorOf(request: object): string | undefined {
  const isBroken = (value: unknown): boolean =>
    typeof value === 'object' && value !== null
      ? Object.values(value).some(isBroken)
      : typeof value === 'string' && !value.isWellFormed();
  const failure = validateRequest(request);
  if (failure !== undefined) return failureMessage(failure);
  return isBroken(request) ? 'the text contains an unpaired UTF-16 surrogate' : undefined;
}

/** Throws a CliError if members would reject the request as malformed. */
export function check(request: object): void {
  const error = validationErrorOf(request);
  if (error !== undefined) throw usageError(`${error}.`);
}

/** Returns the name of an input file for use in messages. */
export const sourceName = (file: string): string => (file === STANDARD_STREAM ? 'standard input' : file);

/** Reads a file, a pipe or standard input. Rejects with a CliError if it is unreadable or too large. */
export async function readSource(file: string, bytesMax: number, sizeAdvice = ''): Promise<Buffer> {
  const bytes = await Promise.try(fileStep<Buffer | undefined>, `${sourceName(file)} cannot be read`, () =>
    inputBytes(file, bytesMax),
  );
  if (bytes === undefined) throw usageError(`${sourceName(file)} has more than ${bytesMax} bytes${sizeAdvice}.`);
  return bytes;
}

/**
 * Reads a value without changing any byte, so that `state get` returns the same content. Rejects with a CliError on
 * failure.
 */
export async function readValue(file: string): Promise<string> {
  const bytes = await readSource(file, BOUNDS.valueBytes);
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch (thrown) {
    throw usageError(`${sourceName(file)} is not UTF-8 text: convert it, or store it as base64.`, { cause: thrown });
  }
}

/** Reads a text file as editors save it, for example with a byte order mark. Rejects with a CliError on failure. */
export async function readSaved(file: string, bytesMax: number): Promise<string> {
  const bytes = await readSource(file, bytesMax);
  try {
    return fileText(bytes);
  } catch (thrown) {
    throw usageError(`${sourceName(file)} ${messageOf(thrown)}.`, { cause: thrown });
  }
}
