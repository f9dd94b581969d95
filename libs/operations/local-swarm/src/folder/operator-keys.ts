import { existsSync, readdirSync } from 'node:fs';
import { extname, join } from 'node:path';
import { KeyFileError, readKeyFile } from '@concordat/crypto';
import { equalBytes, type EpochTable, type SignatureScheme, unlessError } from '@concordat/protocol';
import { makeKey, OPERATOR_KEY, readMemberKey } from '@concordat/tooling';

const OPERATOR_FILE = /^operator.*\.json$/;

/** Returns `count` paths, of which the first is `first`: operator.json, operator-2.json, operator-3.json and so on. */
export function numberedKeyFiles(first: string, count: number): string[] {
  const extension = extname(first);
  const stem = first.slice(0, first.length - extension.length);
  return Array.from({ length: count }, (_, index) => (index === 0 ? first : `${stem}-${index + 1}${extension}`));
}

/** Creates the operators' keys in `folder`, or reuses the keys from an interrupted run. Throws a CliError on failure. */
export function createOperatorKeys(
  folder: string,
  count: number,
  scheme: SignatureScheme,
): { readonly file: string; readonly publicKey: Uint8Array }[] {
  return numberedKeyFiles(join(folder, OPERATOR_KEY), count).map((file) => {
    const { publicKey } = existsSync(file) ? readMemberKey(file) : makeKey(file, scheme);
    return { file, publicKey };
  });
}

/**
 * Returns the public key from a key file, or undefined if the file is unreadable. The process that needs the key
 * reports that error.
 */
export function publicKeyIn(file: string): Uint8Array | undefined {
  return unlessError(KeyFileError, () => readKeyFile(file).publicKey);
}

/**
 * Returns the files `operator*.json` in `folder` that contain the keys of the table's operators: at most one file for
 * each operator, in table order.
 */
export function operatorKeyFiles(folder: string, { operators }: Pick<EpochTable, 'operators'>): string[] {
  const found = readdirSync(folder)
    .filter((name) => OPERATOR_FILE.test(name))
    .map((name) => join(folder, name))
    .map((file) => ({ file, key: publicKeyIn(file) }));
  return operators.flatMap(
    (operator) => found.find(({ key }) => key !== undefined && equalBytes(key, operator))?.file ?? [],
  );
}
