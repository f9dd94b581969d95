import { X509Certificate } from 'node:crypto';
import { bareToken } from '@concordat/protocol';
import { messageOf, readText, usageError } from '@concordat/tooling';

/** Reads a file that contains one API token. Throws a CliError, without the file's content, if it has none. */
export function readToken(file: string): string {
  const text = readText(file, 'token file').trim();
  if (text === '') throw usageError(`the token file ${file} is empty: write your API token to it.`);
  try {
    return bareToken(text);
  } catch (thrown) {
    throw usageError(`the token file ${file} is invalid: ${messageOf(thrown)}.`, { cause: thrown });
  }
}

/** Reads a PEM file of certificate authorities. Node.js would ignore invalid content, and then reject every server. */
export function readAuthorities(file: string): string {
  const pem = readText(file, 'CA file');
  try {
    new X509Certificate(pem);
  } catch (thrown) {
    throw usageError(`the CA file ${file} contains no certificate in PEM format.`, { cause: thrown });
  }
  return pem;
}
