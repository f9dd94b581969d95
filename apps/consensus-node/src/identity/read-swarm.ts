import { KeyFileError, nativeHash, readKeyFile, type StoredKey } from '@concordat/crypto';
import { type Digest, equalBytes, type Genesis, nodeId, type NodeId, swarmId } from '@concordat/protocol';
import { readGenesis, type SettingProblem } from '@concordat/service';
import { MemberKeys } from './member-keys';
import { type LoadedSettings } from '../config/load-settings';

/** This member's name, keys and swarm. */
export interface SwarmIdentity {
  readonly genesis: Genesis;
  readonly swarmId: Digest;
  readonly nodeId: NodeId;
  readonly keys: MemberKeys;
}

/** The genesis and identity read from a member's files. If either is undefined, `problems` contains the reason. */
export interface ReadSwarm {
  readonly genesis: Genesis | undefined;
  readonly identity: SwarmIdentity | undefined;
  readonly problems: readonly SettingProblem[];
}

function readKey(path: string, problems: SettingProblem[]): StoredKey | undefined {
  try {
    return readKeyFile(path);
  } catch (error) {
    if (!(error instanceof KeyFileError)) throw error;
    problems.push({ key: 'KEY_FILE', message: `cannot be used: ${error.message}` });
    return undefined;
  }
}

/**
 * Reads the genesis and the key that the settings name, and checks that the key belongs to this member. Invalid file
 * content never causes an exception.
 */
export function readSwarm({ settings }: LoadedSettings): ReadSwarm {
  const { NODE_ID, GENESIS_FILE, KEY_FILE, NEXT_KEY_FILE, JOIN } = settings;
  const problems: SettingProblem[] = [];
  const genesis = GENESIS_FILE === undefined ? undefined : readGenesis(GENESIS_FILE, problems);
  const key = KEY_FILE === undefined ? undefined : readKey(KEY_FILE, problems);
  if (genesis === undefined || NODE_ID === undefined) return { genesis, identity: undefined, problems };
  const member = genesis.table.members.find(({ nodeId }) => nodeId === NODE_ID);
  if (member === undefined && JOIN !== true) {
    const first = genesis.table.members[0]?.nodeId ?? '';
    const message = `is not a member in the genesis: ${NODE_ID}; use a name that it lists, such as ${first}, or JOIN=true for a node that joined later`;
    problems.push({ key: 'NODE_ID', message });
    return { genesis, identity: undefined, problems };
  }
  if (key === undefined || KEY_FILE === undefined) return { genesis, identity: undefined, problems };
  if (key.scheme !== genesis.table.signatureScheme)
    problems.push({
      key: 'KEY_FILE',
      message: `is a key for the signature scheme ${key.scheme}, but the genesis specifies ${genesis.table.signatureScheme}`,
    });
  else if (JOIN !== true && member !== undefined && !equalBytes(key.publicKey, member.publicKey)) {
    const message = `is not the key that the genesis lists for ${NODE_ID}; a member whose key was rotated needs JOIN=true`;
    problems.push({ key: 'KEY_FILE', message });
  }
  const id = swarmId(nativeHash, genesis);
  const keys = new MemberKeys(nodeId(NODE_ID), key, KEY_FILE, NEXT_KEY_FILE || undefined);
  return { genesis, identity: { genesis, swarmId: id, nodeId: keys.nodeId, keys }, problems };
}
