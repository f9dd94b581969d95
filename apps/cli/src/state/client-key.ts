import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ensureKeyFile, type StoredKey, userKeyFile } from '@concordat/crypto';
import { type SignatureScheme } from '@concordat/protocol';
import { messageOf, OPERATOR_KEY, readMemberKey, systemCode, usageError } from '@concordat/tooling';
import { type Session } from '../session';

/** The environment variable that is equivalent to `--key`. */
export const KEY_SETTING = 'CONCORDAT_KEY_FILE';

/** The options that select the signing key. */
export interface KeyOptions {
  readonly genesis: string;
  readonly key?: string | undefined;
  readonly operatorKey?: string;
}

type Settings = Pick<Session, 'env' | 'setting'>;

const NAME_ONE = `specify a key file with --key or ${KEY_SETTING}`;

/**
 * Returns the path of the specified client key, or of the user's default key, which is created on first use. Throws a
 * CliError on failure.
 */
export function clientKeyFile({ key }: KeyOptions, scheme: SignatureScheme, settings: Settings): string {
  const named = key ?? settings.setting(KEY_SETTING);
  if (named !== undefined) return named;
  const file = userKeyFile(settings.env, scheme);
  if (file === undefined)
    throw usageError(`HOME is not set, so there is no default location for your key: ${NAME_ONE}.`);
  try {
    ensureKeyFile(file, scheme);
  } catch (thrown) {
    const reason = systemCode(thrown) ?? messageOf(thrown);
    throw usageError(`your key cannot be stored in ${dirname(file)} (${reason}): ${NAME_ONE}.`, { cause: thrown });
  }
  return file;
}

/**
 * Returns the path of the specified operator key, or of the key next to the genesis. Throws a CliError if there is
 * neither.
 */
export function operatorKeyFile({ operatorKey, genesis }: KeyOptions): string {
  const beside = join(dirname(genesis), OPERATOR_KEY);
  if (operatorKey === undefined && !existsSync(beside))
    throw usageError(`no signing key: pass an operator's key with --operator-key (${beside} does not exist).`);
  return operatorKey ?? beside;
}

export const hasOperatorKey = ({ operatorKey, genesis }: KeyOptions): boolean =>
  existsSync(operatorKey ?? join(dirname(genesis), OPERATOR_KEY));

/** Reads a key file. Throws a CliError if it is unreadable or uses a different signature scheme than the swarm. */
export const readKeyFor = (file: string, scheme: SignatureScheme): StoredKey =>
  keyForScheme(readMemberKey(file), file, scheme);

/** Returns `key` if it uses the swarm's signature scheme, and throws a CliError otherwise. */
export function keyForScheme(key: StoredKey, file: string, scheme: SignatureScheme): StoredKey {
  if (key.scheme !== scheme)
    throw usageError(`the key in ${file} uses the signature scheme "${key.scheme}", but the swarm uses "${scheme}".`);
  return key;
}
