import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { blsKeyOf, createKeyFile, KeyFileError, readKeyFile, type StoredKey } from '@concordat/crypto';
import { keepOutOfGit } from '@concordat/files';
import { nodeId, type MemberOptions, type NodeId, type SignatureScheme } from '@concordat/protocol';
import { usageError } from './errors';

/** Returns the name of member `index` in a local swarm. */
export const localNodeId = (index: number): NodeId => nodeId(`node-${index}`);

/** The file name of the operator's key, which is next to the genesis of a local swarm. */
export const OPERATOR_KEY = 'operator.json';

/** Returns the path of a member's private key. `folder` has one subdirectory per member. */
export const keyFileOf = (folder: string, node: string): string => join(folder, node, 'key.json');

/**
 * Creates the keys of members node-0 to node-(count-1) in `folder`, readable only by their owner, and returns the
 * public keys. `withBlsKeys` adds BLS public keys. Reuses a key from an interrupted run if its directory contains
 * nothing else. Throws a CliError on failure.
 */
export function createMemberKeys(
  folder: string,
  count: number,
  scheme: SignatureScheme,
  withBlsKeys: boolean,
): MemberOptions[] {
  const nodes = Array.from({ length: count }, (_, index) => localNodeId(index));
  keepOutOfGit(folder, nodes, /^lost\+found$/);
  return nodes.map((node) => {
    const { publicKey, privateKey } = freshKey(folder, node, scheme);
    return { nodeId: node, publicKey, ...(withBlsKeys ? { bls: blsKeyOf(privateKey) } : {}) };
  });
}

function freshKey(folder: string, node: NodeId, scheme: SignatureScheme): StoredKey {
  const own = join(folder, node);
  const path = keyFileOf(folder, node);
  mkdirSync(own, { recursive: true, mode: 0o700 });
  if (!existsSync(path)) return createKeyFile(path, scheme);
  // Other files in the directory mean that this key has already voted, so a new swarm must not reuse it.
  const others = readdirSync(own).filter(
    (name) => !['key.json', 'lost+found'].includes(name) && !name.endsWith('.tmp'),
  );
  if (others.length > 0) {
    throw usageError(`${own} contains a member of another swarm (${others.join(', ')}): choose another directory.`);
  }
  const key = readMemberKey(path);
  if (key.scheme !== scheme)
    throw usageError(
      `the key in ${path} uses the signature scheme "${key.scheme}", not "${scheme}": choose another directory.`,
    );
  return key;
}

/** Reads a key file. Throws a CliError on failure. */
export const readMemberKey = (path: string): StoredKey => withUsageError(() => readKeyFile(path));

/** Generates a key and writes it to a new file. Throws a CliError on failure. */
export const makeKey = (file: string, scheme: SignatureScheme, replaces?: string): StoredKey =>
  withUsageError(() => createKeyFile(file, scheme, replaces));

function withUsageError(access: () => StoredKey): StoredKey {
  try {
    return access();
  } catch (thrown) {
    if (thrown instanceof KeyFileError) throw usageError(`${thrown.message}.`, { cause: thrown });
    throw thrown;
  }
}
