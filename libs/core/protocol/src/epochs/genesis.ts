import {
  checkEpochTable,
  REPUTATION_ONE,
  SIGNATURE_BYTES,
  type CertificateForm,
  type EngineName,
  type EpochTable,
  type Member,
} from './epoch-table';
import { encodeEpochTable } from './epoch-table-codec';
import {
  memberToJson,
  operatorsToJson,
  OPTIONAL_TABLE_FIELDS,
  settingsToJson,
  shaped,
  TABLE_FIELDS,
  tableOf,
  trueOrAbsent,
} from './epoch-table-json';
import { digestBytes, purposeDigest, type Hash } from '../hash';
import { type Digest, type Epoch, type Sequence } from '../ids';
import { exactly, hexDigest, id, record } from '../json/checks';
import { BROKER_PAYLOAD_BYTES } from '../transport/broker';
import { wireLimits } from '../limits';
import { PROTOCOL_VERSION } from '../protocol-version';
import { encodePredecessor, predecessorOf, predecessorShape, predecessorToJson, type Predecessor } from './predecessor';
import { faultsTolerated, quorumByCount } from './quorum';
import { Writer } from '../wire';

/** The initial configuration of a swarm. Every member has the same genesis, and all verification starts from it. */
export interface Genesis {
  /** The swarm's name, as used in NATS subjects and shown to users. */
  readonly swarm: string;
  /** 32 random bytes in hexadecimal, which make the swarm id unique. */
  readonly random: Digest;
  readonly table: EpochTable;
  /** Set for a demonstration swarm on one machine. `concordat lab attack` may use the keys of such a swarm's members. */
  readonly local?: true;
  /** Set for a successor that starts from a snapshot. */
  readonly predecessor?: Predecessor;
}

/**
 * Returns the swarm id: the hash of the genesis (Spec §2.5). Signatures cover it, so they are valid in only one swarm.
 */
export const swarmId = (hash: Hash, genesis: Genesis): Digest =>
  purposeDigest(
    hash,
    'genesis',
    new Writer(64).text(genesis.swarm).raw(digestBytes(genesis.random)).bytes(),
    encodeEpochTable(genesis.table),
    // Append one byte to mark a local swarm. An encoded table determines its own length, so this byte cannot be
    // mistaken for part of a longer table.
    genesis.local === true ? Uint8Array.of(1) : new Uint8Array(0),
    genesis.predecessor === undefined ? new Uint8Array(0) : encodePredecessor(genesis.predecessor),
  );

/** Returns the id of the first swarm in a line of successions. Ticket ids and fences are unique within that line. */
export const originId = (hash: Hash, genesis: Genesis): Digest =>
  genesis.predecessor?.originId ?? swarmId(hash, genesis);

/** A member of a new genesis. By default, it has weight 1, reputation 1 and this release's protocol. */
export type MemberOptions = Pick<Member, 'nodeId' | 'publicKey'> & Partial<Omit<Member, 'isolated'>>;

/**
 * The smallest quorum size at which a BLS aggregate is cheaper to verify than a list of signatures. For the
 * measurements, see ADR 11.
 */
const AGGREGATE_SIGNERS_MIN = 23;

/**
 * Returns the certificate form that is cheapest to verify for the given engine and swarm size. PBFT members verify
 * every vote on arrival, so an aggregate would not reduce their work.
 */
export const cheapestCertificateForm = (engine: EngineName, n: number, f = faultsTolerated(n)): CertificateForm =>
  engine === 'hotstuff' && quorumByCount(n, f) >= AGGREGATE_SIGNERS_MIN ? 'bls-aggregate' : 'signature-list';

/** The options for a new member table. All fields except `members` have defaults. */
export interface TableOptions extends Partial<Omit<EpochTable, 'members' | 'epoch' | 'baseSequence'>> {
  readonly members: readonly MemberOptions[];
  /** The protocol of members that do not specify one. Defaults to the newest. */
  readonly protocol?: number;
}

const firstMember = (member: MemberOptions, protocol: number): Member => ({
  weight: 1,
  reputation: REPUTATION_ONE,
  capabilities: [],
  protocol,
  ...member,
  isolated: false,
});

/**
 * The default number of sequences between checkpoints. A membership change takes effect only after up to three such
 * intervals. The value is small so that an idle swarm can fill those sequences within a second.
 */
const CHECKPOINT_INTERVAL = 16;

/**
 * Creates the member table of the first epoch, with defaults for omitted options. In a large swarm, the default window
 * is reduced so that a VIEW-CHANGE fits into the broker's payload limit.
 */
export function createEpochTable({ protocol = PROTOCOL_VERSION, ...options }: TableOptions): EpochTable {
  const make = (checkpointInterval: number): EpochTable => ({
    engine: 'pbft',
    signatureScheme: 'ed25519',
    certificateForm: 'signature-list',
    thresholdKey: false,
    leaderElection: 'round-robin',
    weightedVoting: false,
    f: Math.floor((options.members.length - 1) / 3),
    checkpointInterval,
    windowSize: 2 * (options.checkpointInterval ?? checkpointInterval),
    batchRequestsMax: 1000,
    batchBytesMax: 512 * 1024,
    logTimeBoundMs: 10_000,
    requestLifetimeMaxMs: 120_000,
    nonceWindow: 4096,
    clientsMax: 20_000,
    operators: [],
    ...options,
    members: options.members.map((member) => firstMember(member, protocol)),
    epoch: 0 as Epoch,
    baseSequence: 0 as Sequence,
  });
  let interval = CHECKPOINT_INTERVAL;
  while (interval > 1 && wireLimits(make(interval)).messageBytesMax > BROKER_PAYLOAD_BYTES) interval /= 2;
  const table = make(interval);
  checkEpochTable(table);
  return table;
}

/** Converts a genesis to the JSON of `genesis.json`, with snake_case field names and binary values in base64url. */
export const genesisToJson = ({ swarm, random, table, local, predecessor }: Genesis): Record<string, unknown> => ({
  format: 'concordat.genesis.v1',
  swarm,
  random,
  ...(local === true ? { local } : {}),
  ...(predecessor && { predecessor: predecessorToJson(predecessor) }),
  ...settingsToJson(table),
  members: table.members.map(memberToJson),
  ...operatorsToJson(table),
});

const genesisShape = record(
  { format: exactly('concordat.genesis.v1'), swarm: id, random: hexDigest, ...TABLE_FIELDS },
  { local: trueOrAbsent, predecessor: predecessorShape, ...OPTIONAL_TABLE_FIELDS },
);

/**
 * Parses and validates the JSON value of a `genesis.json` file. Throws an EpochTableError that names the invalid field.
 */
export function genesisFromJson(value: unknown): Genesis {
  const json = shaped(genesisShape, value, 'genesis');
  const { swarm, random, local, predecessor } = json;
  const members = json.members.map((member) => ({ ...member, isolated: false }));
  const table = tableOf({ ...json, epoch: 0, base_sequence: 0, members });
  return {
    swarm,
    random: random as Digest,
    table,
    ...(local === true ? { local } : {}),
    ...(predecessor !== undefined && { predecessor: predecessorOf(predecessor, table) }),
  };
}

/** Returns the size in bytes of a signature in the member table's scheme. */
export const signatureBytes = (table: EpochTable): number => SIGNATURE_BYTES[table.signatureScheme];
