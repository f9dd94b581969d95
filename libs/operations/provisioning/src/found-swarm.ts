import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { nativeHash } from '@concordat/crypto';
import { GUARD_ROLES } from '@concordat/guards';
import {
  checkForm,
  checkOperatorForm,
  createOperatorKeys,
  defaultNodes,
  foundingThreshold,
  operatorCountOf,
  settingsOf,
  tableGuardIn,
  type OperatorForm,
  type SwarmForm,
} from '@concordat/local-swarm';
import { equalBytes, type Genesis, isId, needsBlsKeys, type SignatureScheme, swarmId } from '@concordat/protocol';
import {
  checkSnapshotStart,
  createGenesis,
  createMemberKeys,
  genesisText,
  keepOutOfGit,
  keyFileOf,
  readGenesisFile,
  readMemberKey,
  usageError,
} from '@concordat/tooling';
import { type Files } from './files';

/** The settings of a new swarm. */
export interface Founding extends SwarmForm, OperatorForm {
  /** The number of members. Defaults to the number in an existing genesis, or to `defaultNodes`. */
  readonly nodes?: number;
  readonly swarm: string;
  readonly f?: number;
  /** Defaults to the scheme of an existing genesis, or to Ed25519. */
  readonly scheme?: SignatureScheme | undefined;
}

/** Returns the names of the identity directories in `out`, including incomplete ones. */
export const foldersIn = (out: string): readonly string[] =>
  existsSync(out)
    ? readdirSync(out, { withFileTypes: true })
        .filter((entry) => entry.isDirectory() && isId(entry.name))
        .map(({ name }) => name)
    : [];

/** The files of which each identity directory has at least one. */
const IDENTITY_FILES = ['nats.nk', 'nats-server.conf', 'ca-key.pem'];

/** Keeps the identity directories in `out` out of git. */
export function ignoreIdentities(out: string): void {
  const isIdentity = (name: string): boolean => IDENTITY_FILES.some((file) => existsSync(join(out, name, file)));
  keepOutOfGit(out, foldersIn(out).filter(isIdentity), /^\.lock$/);
}

/**
 * Returns the genesis that the identity directories share, or undefined if there is none yet. Throws a CliError if they
 * contain different genesis files.
 */
function genesisIn(out: string): Genesis | undefined {
  const files = foldersIn(out)
    .map((name) => join(out, name, 'genesis.json'))
    .filter((file) => existsSync(file));
  const found = files.map((file) => ({ file, genesis: readGenesisFile(file) }));
  const [first] = found;
  if (first === undefined) return undefined;
  const id = swarmId(nativeHash, first.genesis);
  const other = found.find(({ genesis }) => swarmId(nativeHash, genesis) !== id);
  if (other !== undefined)
    throw usageError(`${first.file} and ${other.file} belong to different swarms: choose another --out.`);
  return first.genesis;
}

/**
 * Returns the genesis of the swarm in `out`. If there is none, creates the members' keys, the operators' keys and the
 * genesis. The genesis is written last, so keys without a genesis come from an interrupted run and are reused. Throws a
 * CliError on failure.
 */
export function foundSwarm(files: Files, out: string, founding: Founding): Genesis {
  const { swarm, scheme = 'ed25519', f } = founding;
  const there = genesisIn(out);
  if (there !== undefined) {
    checkFounding(out, there, founding);
    checkSnapshotStart(out, founding, there, 'choose another --out');
    return there;
  }
  const operatorThreshold = foundingThreshold(founding);
  const nodes = founding.nodes ?? defaultNodes(f);
  const settings = settingsOf(founding, nodes, f);
  const members = createMemberKeys(out, nodes, scheme, needsBlsKeys(settings));
  for (const { nodeId } of members) files.note(keyFileOf(out, nodeId));
  files.folder(join(out, 'operator'));
  const operatorKeys = createOperatorKeys(join(out, 'operator'), operatorCountOf(founding), scheme);
  for (const { file } of operatorKeys) files.note(file);
  const operators = operatorKeys.map(({ publicKey }) => publicKey);
  // Unlike a signed appointment, an entry in the member table can be revoked, and is valid under any threshold.
  const guards = GUARD_ROLES.map((role) => tableGuardIn(join(out, role), role, scheme));
  for (const { role } of guards) files.note(keyFileOf(out, role));
  const genesis = createGenesis({
    ...{ swarm, members, scheme, operators, operatorThreshold, guards, ...settings },
    ...(f === undefined ? {} : { f }),
    predecessor: founding.predecessor,
  });
  const genesisFile = join(out, 'operator', 'genesis.json');
  files.make(genesisFile, () => genesisText(genesis));
  // Read the file back, because a concurrent run may have written its genesis first.
  return readGenesisFile(genesisFile);
}

function checkFounding(out: string, { swarm, table }: Genesis, founding: Founding): void {
  const way = 'choose another --out';
  if (swarm !== founding.swarm) throw usageError(`${out} contains swarm ${swarm}, not ${founding.swarm}: ${way}.`);
  const { nodes = table.members.length } = founding;
  if (nodes !== table.members.length)
    throw usageError(`${out} contains a swarm of ${table.members.length} members, but --nodes is ${nodes}: ${way}.`);
  const rows = [
    ['--f', founding.f, table.f],
    ['--scheme', founding.scheme, table.signatureScheme],
  ] as const;
  for (const [option, wanted, has] of rows)
    if (wanted !== undefined && wanted !== has)
      throw usageError(`${out} contains a swarm that was created with ${option} ${has}, not ${wanted}: ${way}.`);
  checkForm(out, founding, table, way);
  checkOperatorForm(out, founding, table);
  for (const { nodeId, publicKey } of table.members) {
    const file = keyFileOf(out, nodeId);
    if (!existsSync(file))
      throw usageError(
        `${file} is missing, but the genesis lists this key: restore the file. A key cannot be regenerated.`,
      );
    // Compare the key with the genesis only if the member has never voted. A member that has voted may have rotated its
    // key, and the file then contains a newer key than the genesis lists.
    if (!existsSync(`${file}.voting-state`) && !equalBytes(readMemberKey(file).publicKey, publicKey))
      throw usageError(`${file} is not the key that the genesis lists for ${nodeId}: restore it.`);
  }
}
