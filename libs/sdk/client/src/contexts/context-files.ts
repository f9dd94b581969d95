import { X509Certificate } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { fileJson, fileText, unreadableText } from '@concordat/crypto';
import { bareToken, errorMessage, type Genesis, genesisFromJson } from '@concordat/protocol';
import { parseExactly } from '../json/exact-json';
import { ContextError } from './context-error';

/** Reads and parses a file. Throws a ContextError that names the file, and calls it `what`. */
export function readParsed<T>(file: string, what: string, parse: (bytes: Uint8Array) => T, bytesMax = Infinity): T {
  try {
    const { size } = statSync(file);
    if (size > bytesMax) throw new Error(`it has ${size} bytes, but the limit is ${bytesMax}`);
    return parse(readFileSync(file));
  } catch (cause) {
    const { syscall, code = '' } = cause as NodeJS.ErrnoException;
    const reason = errorMessage(cause);
    // The messages of `fileText` and `fileJson` continue a sentence about the file.
    const invalid = reason.startsWith('is ') ? reason : `is invalid: ${reason}`;
    const problem = syscall === undefined ? invalid : unreadableText(code);
    throw new ContextError(`the ${what} ${file} ${problem}`, 'INVALID_CONTEXT', { cause });
  }
}

/** Parses JSON, and rejects text that different parsers could read differently. */
export function exactJson(bytes: Uint8Array): unknown {
  // If the text is not JSON at all, this call throws the more specific error.
  fileJson(bytes);
  return parseExactly(fileText(bytes));
}

/** Reads a genesis file. */
export const readGenesis = (file: string): Genesis =>
  readParsed(file, 'genesis', (bytes) => genesisFromJson(fileJson(bytes)));

/** Reads a file that contains one API token. An error never contains the file's content. */
export function readToken(file: string): string {
  return readParsed(file, 'token file', (bytes) => {
    const text = fileText(bytes).trim();
    if (text === '') throw new Error('is empty: write your API token to it');
    return bareToken(text);
  });
}

/** Reads a PEM file of certificate authorities. Node.js would ignore invalid content, and then reject every server. */
export function readAuthorities(file: string): string {
  const pem = readParsed(file, 'CA file', fileText);
  try {
    new X509Certificate(pem);
  } catch (cause) {
    throw new ContextError(`the CA file ${file} contains no certificate in PEM format`, 'INVALID_CONTEXT', { cause });
  }
  return pem;
}
