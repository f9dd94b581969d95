import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { makeFile } from '@concordat/files';
import {
  createEpochTable,
  digest,
  EpochTableError,
  genesisFromJson,
  genesisToJson,
  operatorFieldsOf,
  PROTOCOL_VERSION,
  type CertificateForm,
  type EngineName,
  type Genesis,
  type LeaderElection,
  type MemberOptions,
  type Predecessor,
  type SignatureScheme,
  type TableGuard,
} from '@concordat/protocol';
import { usageError } from './errors';
import { readJson } from './input-file';
import { isInputStream } from './input-stream';
import { fileStep } from './output-file';

/** Maximum size of a genesis file. A genesis with a thousand members is smaller than 1 MiB. */
const GENESIS_BYTES_MAX = 16 * 1024 * 1024;

/**
 * Creates a genesis. Its `random` field is newly generated, so every call defines a different swarm. Throws a CliError
 * if the options do not form a valid member table.
 */
export function createGenesis(options: {
  readonly swarm: string;
  readonly members: readonly MemberOptions[];
  readonly scheme: SignatureScheme;
  readonly f?: number;
  /** Public keys of the operators, who may change the member table. */
  readonly operators?: readonly Uint8Array[];
  /** The number of operators that must approve a change. Defaults to 1. */
  readonly operatorThreshold?: number;
  readonly operatorNames?: readonly string[];
  readonly guards?: readonly TableGuard[];
  readonly leaderElection?: LeaderElection;
  readonly weightedVoting?: boolean;
  readonly engine?: EngineName;
  /** The protocol version of the first epoch. Defaults to the newest version. */
  readonly protocol?: number;
  readonly certificateForm?: CertificateForm;
  readonly thresholdKey?: boolean;
  readonly batchRequestsMax?: number;
  readonly batchBytesMax?: number;
  /** Whether `concordat lab attack` may be used against this swarm. */
  readonly local?: boolean;
  /** Set for a successor that starts from a snapshot. */
  readonly predecessor?: Predecessor | undefined;
}): Genesis {
  const { swarm, members, scheme, f, operators = [], engine = 'pbft' } = options;
  const { certificateForm = 'signature-list', thresholdKey = false } = options;
  const { leaderElection = 'round-robin', weightedVoting = false, batchRequestsMax, batchBytesMax } = options;
  try {
    const table = createEpochTable({
      engine,
      protocol: options.protocol ?? PROTOCOL_VERSION,
      members,
      operators,
      ...operatorFieldsOf(options),
      signatureScheme: scheme,
      leaderElection,
      weightedVoting,
      certificateForm,
      thresholdKey,
      ...(f === undefined ? {} : { f }),
      ...(batchRequestsMax === undefined ? {} : { batchRequestsMax }),
      ...(batchBytesMax === undefined ? {} : { batchBytesMax }),
    });
    const random = digest(randomBytes(32).toHex());
    return {
      swarm,
      random,
      table,
      ...(options.local === true ? { local: true } : {}),
      ...(options.predecessor && { predecessor: options.predecessor }),
    };
  } catch (thrown) {
    if (thrown instanceof EpochTableError) throw usageError(`${thrown.message}.`, { cause: thrown });
    throw thrown;
  }
}

/** Serializes a genesis to the text of a genesis file. */
export const genesisText = (genesis: Genesis): string => `${JSON.stringify(genesisToJson(genesis), undefined, 2)}\n`;

/**
 * A placeholder for the genesis path. It is used when the working directory has a swarm, but the user gave an address
 * that is not known to belong to a local swarm. Reading this path throws an error, so only commands that need a genesis
 * fail.
 */
export const UNNAMED_GENESIS = '(no genesis)';

/** Reads a genesis. Throws a CliError that names the file and what is wrong with it. */
export function readGenesisFile(path: string): Genesis {
  if (path === UNNAMED_GENESIS)
    throw usageError(
      "the server at the given address does not respond, or is not part of the local swarm in this directory: pass the genesis of the server's swarm with --genesis, or choose a local swarm with --swarm.",
    );
  if (!isInputStream(path) && !existsSync(path)) {
    const where =
      'a local swarm stores it in the data directory of `concordat up` (--data, default .concordat/<swarm>); select that swarm with --swarm';
    throw usageError(`the genesis ${path} cannot be read (ENOENT): ${where}.`);
  }
  const value = readJson(path, 'genesis', GENESIS_BYTES_MAX);
  try {
    return genesisFromJson(value);
  } catch (thrown) {
    if (!(thrown instanceof EpochTableError)) throw thrown;
    throw usageError(`the genesis ${path} is invalid: ${thrown.message}.`, { cause: thrown });
  }
}

/**
 * Writes a genesis to a new file, atomically and durably. Never replaces an existing file: a new genesis defines a
 * different swarm, and existing members would start voting in it. Throws a CliError on failure.
 */
export function writeGenesisFile(path: string, genesis: Genesis): void {
  const isNew = fileStep(`the genesis cannot be written to ${path}`, () =>
    makeFile(path, genesisText(genesis), { mode: 0o644 }),
  );
  if (!isNew) throw usageError(`${path} already exists; a genesis is never overwritten.`);
}
