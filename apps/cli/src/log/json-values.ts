import { fileDecoder, JsonFileError } from '@concordat/crypto';
import { endOfValue, skipSpace } from '@concordat/protocol';
import { CliError, EXIT, inputChunks, messageOf, systemCode, usageError } from '@concordat/tooling';

/** The maximum length of one JSON text. The longest is a header, which may contain an epoch chain. */
export const VALUE_LENGTH_MAX = 64 * 1024 * 1024;

/** Returns the error for a malformed export. */
export const notAnExport = (path: string, reason: string): CliError =>
  new CliError(EXIT.no, 'NO_LOG', `${path} is not an exported log: ${reason}.`);

/**
 * Yields the consecutive JSON texts of a file or pipe, with bounded memory. It only finds their boundaries: a text may
 * be malformed or truncated, so the caller must parse it. Throws a CliError if the file is unreadable, is not UTF-8 or
 * UTF-16, or cannot be split.
 */
export function* jsonValuesIn(path: string): Generator<string> {
  let text = '';
  let scanned = 0;
  for (const { chunk, isLast } of chunksOf(path)) {
    text += chunk;
    // Scanning an incomplete value again after each chunk would take quadratic time.
    if (!isLast && text.length <= Math.min(2 * scanned, VALUE_LENGTH_MAX)) continue;
    let at = skipSpace(text, 0);
    while (at < text.length) {
      const end = endOfValue(text, at);
      if (end === at) throw notAnExport(path, 'the file is not JSON');
      if (end - at > VALUE_LENGTH_MAX)
        throw notAnExport(path, `a JSON value does not end within ${VALUE_LENGTH_MAX} characters`);
      if (end === text.length && !isLast) break;
      yield text.slice(at, end);
      at = skipSpace(text, end);
    }
    text = text.slice(at);
    scanned = text.length;
  }
}

function* chunksOf(path: string): Generator<{ readonly chunk: string; readonly isLast: boolean }> {
  try {
    let decode: ReturnType<typeof fileDecoder> | undefined;
    for (const { bytes, isLast } of inputChunks(path)) {
      decode ??= fileDecoder(bytes);
      yield { chunk: decode(bytes, isLast), isLast };
    }
  } catch (thrown) {
    const problem =
      thrown instanceof JsonFileError ? thrown.message : `cannot be read (${systemCode(thrown) ?? messageOf(thrown)})`;
    throw usageError(`the log ${path} ${problem}.`, { cause: thrown });
  }
}
