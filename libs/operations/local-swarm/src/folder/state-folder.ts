import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { GUARD_ROLES } from '@concordat/guards';
import { equalBytes, isId, needsBlsKeys, type Genesis } from '@concordat/protocol';
import {
  ANY_NAME,
  checkSnapshotStart,
  createGenesis,
  createMemberKeys,
  fileStep,
  keepOutOfGit,
  keepSnapshot,
  keyFileOf,
  OPERATOR_KEY,
  readGenesisFile,
  usageError,
  writeGenesisFile,
} from '@concordat/tooling';
import { type FoundingSettings, foundingSettings } from './founding-settings';
import { keepCopy, restoreGenesis } from './genesis-copy';
import { tableGuardIn } from './guard-credentials';
import { checkOperatorForm, foundingThreshold, operatorCountOf, type OperatorForm } from './operator-form';
import { createOperatorKeys, operatorKeyFiles, publicKeyIn } from './operator-keys';
import { checkForm, settingsOf, type SwarmForm } from './swarm-form';

/** The file paths of one member of a local swarm. */
export interface MemberPaths {
  readonly nodeId: string;
  readonly keyFile: string;
  /** The path of the member's next key during a key rotation. */
  readonly nextKeyFile: string;
  /** True if the genesis does not list the member with its current key, because it joined later or rotated its key. */
  readonly joined: boolean;
  readonly dataDir: string;
  readonly logFile: string;
}

/** The state of a local swarm on disk: `genesis.json` and one directory per member. */
export interface SwarmState {
  readonly genesis: Genesis;
  readonly genesisFile: string;
  /** The members in the genesis, followed by those that were added later. */
  readonly members: readonly MemberPaths[];
  /** True if this run created the swarm. */
  readonly created: boolean;
  /** One sentence for each repair that was made while opening the directory. */
  readonly repaired: readonly string[];
}

/** What else `concordat up` and the clients write into a swarm's directory. */
const OTHER_NAMES = /^(genesis(-copy)?\.json|addresses\.json|predecessor\.snapshot|up\.sock|approvals|\.lock)$/;

/** The default name of a new swarm. */
export const DEFAULT_SWARM = 'local';

/**
 * Opens the data directory of a local swarm, and creates the genesis and keys if there are none. Never changes an
 * existing swarm: throws a CliError if the options conflict with its genesis.
 */
export function openSwarmState(options: {
  readonly folder: string;
  /** The swarm's name. Defaults to the name in an existing genesis, or to DEFAULT_SWARM. */
  readonly swarm: string | undefined;
  /** The number of members. Defaults to the number in an existing genesis, or to `defaultNodes`. */
  readonly nodes?: number;
  /** Protocol options. An omitted option takes its value from an existing genesis, or its default. */
  readonly form?: SwarmForm & OperatorForm;
  /** The members' environment. A new swarm takes the values of omitted options from it. */
  readonly env?: NodeJS.ProcessEnv;
}): SwarmState {
  const { folder, swarm, nodes, form = {}, env = {} } = options;
  const genesisFile = join(folder, 'genesis.json');
  const repaired = restoreGenesis(folder, genesisFile);
  const created = !existsSync(genesisFile);
  if (created)
    createState(folder, genesisFile, swarm ?? DEFAULT_SWARM, { ...form, ...foundingSettings(nodes, form, env) });
  const genesis = readGenesisFile(genesisFile);
  keepCopy(genesisFile);
  const count = genesis.table.members.length;
  const way = 'omit the option to start this swarm, or choose another --data or --swarm to create a new one';
  if (swarm !== undefined && genesis.swarm !== swarm)
    throw usageError(`${folder} contains swarm ${genesis.swarm}, not ${swarm}: ${way}.`);
  if (nodes !== undefined && nodes !== count) {
    throw usageError(`${folder} contains a swarm of ${count} members, but --nodes is ${nodes}: ${way}.`);
  }
  checkForm(folder, form, genesis.table, way);
  checkSnapshotStart(folder, form, genesis, way);
  checkOperatorForm(folder, form, genesis.table);
  const members = [
    ...genesis.table.members.map(({ nodeId }) => memberPathsIn(folder, genesis, nodeId)),
    ...added(folder, genesis),
  ];
  const operators = operatorKeyFiles(folder, genesis.table).map((file) => basename(file));
  const secrets = [...operators, ...members.map(({ nodeId }) => nodeId), 'guards', 'nats'];
  keepOutOfGit(folder, secrets, basename(dirname(resolve(folder))) === '.concordat' ? ANY_NAME : OTHER_NAMES);
  return { genesis, genesisFile, members, created, repaired };
}

/**
 * Returns the setting that lets the members of a local swarm use the operator's key on behalf of callers on this
 * machine. Returns `{}` if the genesis is not marked as local. Also returns `{}` if the key file is missing or
 * damaged, because a member would refuse to start with such a file.
 */
export function operatorSetting({ genesis, genesisFile }: Pick<SwarmState, 'genesis' | 'genesisFile'>): {
  readonly LOCAL_OPERATOR_KEY_FILE?: string;
} {
  const file = join(dirname(genesisFile), OPERATOR_KEY);
  return genesis.local === true && publicKeyIn(file) !== undefined ? { LOCAL_OPERATOR_KEY_FILE: file } : {};
}

/** Returns true if the file is readable and contains the given key. */
const containsKey = (keyFile: string, publicKey: Uint8Array): boolean => {
  const found = publicKeyIn(keyFile);
  return found !== undefined && equalBytes(found, publicKey);
};

/**
 * Creates the keys and genesis of a new swarm. The genesis is written last, so a directory without one has never run a
 * swarm.
 */
function createState(
  folder: string,
  genesisFile: string,
  swarm: string,
  form: SwarmForm & OperatorForm & FoundingSettings,
): void {
  const { nodes, f, weightedVoting } = form;
  const operatorThreshold = foundingThreshold(form);
  fileStep(`the directory ${folder} cannot be created`, () => mkdirSync(folder, { recursive: true, mode: 0o700 }));
  const settings = settingsOf(form, nodes, f);
  const members = createMemberKeys(folder, nodes, 'ed25519', needsBlsKeys(settings));
  const operators = createOperatorKeys(folder, operatorCountOf(form), 'ed25519').map(({ publicKey }) => publicKey);
  // Guards in the member table keep working when the operators or their threshold change later.
  const guards = GUARD_ROLES.map((role) => tableGuardIn(guardFolderIn(folder, role), role, 'ed25519'));
  keepSnapshot(folder, form);
  writeGenesisFile(
    genesisFile,
    createGenesis({
      swarm,
      members,
      operators,
      operatorThreshold,
      guards,
      scheme: 'ed25519',
      local: true,
      f,
      weightedVoting,
      predecessor: form.predecessor,
      ...settings,
    }),
  );
}

/** Returns the directory of a guard of the local swarm in `folder`. */
export const guardFolderIn = (folder: string, name: string): string => join(folder, 'guards', name);

/**
 * Returns the file paths of a member of a local swarm. Never throws: the member itself reports a bad key or directory
 * at startup, and the other members continue without it.
 */
export function memberPathsIn(folder: string, { table }: Pick<Genesis, 'table'>, node: string): MemberPaths {
  const own = join(folder, node);
  const keyFile = keyFileOf(folder, node);
  const named = table.members.find(({ nodeId }) => nodeId === node)?.publicKey;
  return {
    nodeId: node,
    keyFile,
    nextKeyFile: join(own, 'next-key.json'),
    joined: named === undefined || (publicKeyIn(keyFile) !== undefined && !containsKey(keyFile, named)),
    dataDir: join(own, 'data'),
    logFile: join(own, 'member.log'),
  };
}

/**
 * Returns the members that `concordat member add-node` created: they have run in this directory but are not in the
 * genesis.
 */
function added(folder: string, genesis: Genesis): MemberPaths[] {
  const named = new Set<string>(genesis.table.members.map(({ nodeId }) => nodeId));
  return readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && isId(entry.name) && !named.has(entry.name))
    .map(({ name }) => memberPathsIn(folder, genesis, name))
    .filter(({ keyFile, dataDir }) => existsSync(`${keyFile}.voting-state`) || existsSync(join(dataDir, 'member.json')))
    .sort((a, b) => a.nodeId.localeCompare(b.nodeId, 'en', { numeric: true }));
}
