import { isId, type Epoch, type NodeId, type Sequence } from '../ids';
import { FIRST_PROTOCOL, hadFeature } from '../protocol-version';
import { violation, violationAt, type Violation } from '../system/violation';
import { faultsTolerated, quorumByWeight } from './quorum';

/** The signature schemes that a swarm can use for members and clients, with their wire codes. */
export const SIGNATURE_SCHEMES = { ed25519: 1, 'rsa-pss-2048': 2 } as const;
/** The name of a signature scheme. */
export type SignatureScheme = keyof typeof SIGNATURE_SCHEMES;

/** The size in bytes of a signature in each scheme. */
export const SIGNATURE_BYTES: Readonly<Record<SignatureScheme, number>> = { ed25519: 64, 'rsa-pss-2048': 256 };

/** The consensus engines, with their wire codes. */
export const ENGINES = { pbft: 1, hotstuff: 2 } as const;
/** The name of a consensus engine. */
export type EngineName = keyof typeof ENGINES;

/**
 * The forms of certificates, with their wire codes (Spec §0.6, §A.4): a list of individual signatures, or one BLS12-381
 * aggregate with the set of its signers.
 */
export const CERTIFICATE_FORMS = { 'signature-list': 1, 'bls-aggregate': 2 } as const;
/** The name of a certificate form. */
export type CertificateForm = keyof typeof CERTIFICATE_FORMS;

/** The methods of choosing a view's leader, with their wire codes (Spec §5). */
export const LEADER_ELECTIONS = { 'round-robin': 1, reputation: 2 } as const;
/** The name of a leader election method. */
export type LeaderElection = keyof typeof LEADER_ELECTIONS;

/**
 * The integer that represents reputation 1.0. Reputations are numbers from 0 to 1 in JSON, and integer millionths
 * internally.
 */
export const REPUTATION_ONE = 1_000_000;

/** The size in bytes of a BLS12-381 public key: a compressed point of G1. */
export const BLS_PUBLIC_KEY_BYTES = 48;
/** The size in bytes of a BLS12-381 signature, aggregate or proof of possession: a compressed point of G2. */
export const BLS_SIGNATURE_BYTES = 96;

/**
 * A member's BLS12-381 key. The code that loads the key must check that it is a valid point and that its proof is
 * valid.
 */
export interface BlsKey {
  /** The public key, BLS_PUBLIC_KEY_BYTES long. */
  readonly publicKey: Uint8Array;
  /**
   * The proof that the member has the private key, BLS_SIGNATURE_BYTES long. The proof prevents rogue-key attacks, in
   * which an attacker derives a public key from other members' keys in order to forge an aggregate.
   */
  readonly possession: Uint8Array;
}

/** One member of an epoch. */
export interface Member {
  readonly nodeId: NodeId;
  /** The public key: 32 raw bytes for Ed25519, or a DER-encoded SubjectPublicKeyInfo for RSA. */
  readonly publicKey: Uint8Array;
  /** The voting weight, an integer of at least 1. Always 1 unless voting is weighted. */
  readonly weight: number;
  /** The reputation in millionths, from 0 to REPUTATION_ONE. */
  readonly reputation: number;
  /** True if the member was proven Byzantine, so that its signatures do not count in this epoch (Spec §7.4). */
  readonly isolated: boolean;
  /** Labels that describe the member to people and agents. The protocol ignores them. */
  readonly capabilities: readonly string[];
  /**
   * The newest protocol version that the member's software supports, according to the member table. At least 1 (Spec
   * §7.10).
   */
  readonly protocol: number;
  /** The member's BLS key. Present if and only if the member table requires BLS keys (see `needsBlsKeys`). */
  readonly bls?: BlsKey;
}

/** The roles of the guards that sign messages, with their wire codes. */
export const GUARD_ROLE_CODES = { 'security-monitor': 1, 'memory-logger': 2, orchestrator: 3 } as const;

/** A guard that the member table lists. It needs no signed appointment (Spec §12.1). */
export interface TableGuard {
  readonly nodeId: string;
  readonly role: keyof typeof GUARD_ROLE_CODES;
  readonly publicKey: Uint8Array;
  /** The end of the appointment, in milliseconds since 1970. */
  readonly until: number;
}

/**
 * The member table: the members, keys and settings of one epoch (Spec §2.4). Members' signatures cover its hash, and
 * only a decided membership change can replace it.
 */
export interface EpochTable {
  readonly epoch: Epoch;
  /** The last sequence of the previous epoch; 0 in the genesis. This epoch orders the later sequences. */
  readonly baseSequence: Sequence;
  readonly engine: EngineName;
  readonly signatureScheme: SignatureScheme;
  /** The form of the certificates for decisions, blocks and checkpoints. */
  readonly certificateForm: CertificateForm;
  /** True if the members generate a shared swarm key in each epoch (Spec §9.9). */
  readonly thresholdKey: boolean;
  readonly leaderElection: LeaderElection;
  readonly weightedVoting: boolean;
  /** The maximum number of Byzantine members that the swarm tolerates. */
  readonly f: number;
  readonly members: readonly Member[];
  /** The public keys that may change the member table (Spec §7.3). They use the members' signature scheme. */
  readonly operators: readonly Uint8Array[];
  /** The number of operators that must approve a change. Absent means 1. A higher value needs protocol 3. */
  readonly operatorThreshold?: number | undefined;
  /** One name for each operator, or none at all (see `namedOperators`). Needs protocol 3. */
  readonly operatorNames?: readonly string[] | undefined;
  /** The guards that the operators have appointed. Absent means none. Needs protocol 3. */
  readonly guards?: readonly TableGuard[] | undefined;
  /** The number of sequences between checkpoints (K in the specification). */
  readonly checkpointInterval: number;
  /**
   * The number of sequences after the stable checkpoint on which members may vote (L in the specification). At least
   * twice the checkpoint interval.
   */
  readonly windowSize: number;
  readonly batchRequestsMax: number;
  readonly batchBytesMax: number;
  /** The maximum difference between a new batch's timestamp and a member's clock, in milliseconds. */
  readonly logTimeBoundMs: number;
  /** The maximum time by which a request's deadline may be ahead of log time, in milliseconds. */
  readonly requestLifetimeMaxMs: number;
  /**
   * The number of recent nonces per client that may still be executed out of order. The window ends at the client's
   * highest executed nonce.
   */
  readonly nonceWindow: number;
  /** The maximum number of clients in the deduplication table. */
  readonly clientsMax: number;
}

/** The error for an invalid member table. `field` is the path of the invalid field. */
export class EpochTableError extends Error {
  override readonly name = 'EpochTableError';
  /** The refusal of a change that would lead to this table. */
  readonly violation: Violation;

  /** `problem` must be a Violation for each rule that a well-formed change of a valid table can break. */
  constructor(
    readonly field: string,
    problem: string | Violation,
  ) {
    const located =
      typeof problem === 'string'
        ? { ...violationAt(field, violation('table_invalid')), refused: `${field}: ${problem}` }
        : violationAt(field, problem);
    super(located.refused);
    this.violation = located;
  }
}

const within = (field: string, value: number, min: number, max: number): void => {
  if (!Number.isSafeInteger(value) || value < min || value > max) {
    throw new EpochTableError(field, violation('table_out_of_range', { min, max, value }));
  }
};

/** The minimum window size for HotStuff. */
const LINEAR_WINDOW_MIN = 4;

/** The maximum number of members in a member table. */
export const MEMBERS_MAX = 1024;
/**
 * The maximum number of members in a swarm that uses a swarm key. The limit exists because each member's cost of
 * generating the key grows with the number of members.
 */
const SWARM_KEY_MEMBERS_MAX = 128;
/** The lowest allowed `batchBytesMax` in a swarm that uses a swarm key, because key generation needs large requests. */
const SWARM_KEY_BATCH_BYTES_MIN = 16 * 1024;
/** The maximum number of operator keys in a member table. */
export const OPERATORS_MAX = 64;
/** The maximum number of guards in a member table: one of each role for each operator. */
export const GUARDS_MAX = 3 * OPERATORS_MAX;
/** The maximum number of capabilities per member. */
export const CAPABILITIES_MAX = 16;
/** The maximum length in characters of the reason for a reputation change. */
export const REASON_LENGTH_MAX = 256;
/** The highest possible protocol number. The member table encodes it in seven bits. */
export const PROTOCOL_MAX = 128;

const checkKey = (scheme: SignatureScheme, field: string, key: Uint8Array): void => {
  if (scheme === 'ed25519') within(`${field} length`, key.length, 32, 32);
  else within(`${field} length`, key.length, 270, 600);
};

/** Returns true if members need BLS12-381 keys, either for aggregate certificates or for the swarm key. */
export const needsBlsKeys = ({
  certificateForm,
  thresholdKey,
}: Pick<EpochTable, 'certificateForm' | 'thresholdKey'>): boolean =>
  certificateForm === 'bls-aggregate' || thresholdKey;

function checkBlsKeys(table: EpochTable): void {
  const owners = new Set<string>();
  for (const [index, { bls }] of table.members.entries()) {
    const field = `members[${String(index)}].bls_key`;
    if ((bls !== undefined) !== needsBlsKeys(table))
      throw new EpochTableError(field, violation(bls === undefined ? 'table_lacks_bls_key' : 'table_forbids_bls_key'));
    if (bls === undefined) continue;
    within(`${field} length`, bls.publicKey.length, BLS_PUBLIC_KEY_BYTES, BLS_PUBLIC_KEY_BYTES);
    within(`${field} proof length`, bls.possession.length, BLS_SIGNATURE_BYTES, BLS_SIGNATURE_BYTES);
    // Reject duplicate BLS keys. Otherwise a member could copy another member's key and proof of possession, and then
    // present that member's signatures as its own.
    const key = bls.publicKey.join();
    if (owners.has(key)) throw new EpochTableError(field, violation('table_repeats_value'));
    owners.add(key);
  }
}

function checkDistinctIds(field: string, ids: readonly string[]): void {
  if (!ids.every(isId)) throw new EpochTableError(field, 'each name must be [A-Za-z0-9_-]{1,63}');
  const repeated = ids.find((id, index) => ids.indexOf(id) !== index);
  if (repeated !== undefined) throw new EpochTableError(field, violation('table_repeats_name', { name: repeated }));
}

/** Validates the fields that protocol 3 adds: the operator threshold, the operators' names and the guards. */
function checkOperatorFields(table: EpochTable): void {
  const { operators, operatorThreshold = 1, operatorNames = [], guards = [] } = table;
  within('operator_threshold', operatorThreshold, 1, Math.max(1, operators.length));
  if (operatorNames.length > 0)
    within('operator_names length', operatorNames.length, operators.length, operators.length);
  checkDistinctIds('operator_names', operatorNames);
  within('guards length', guards.length, 0, GUARDS_MAX);
  checkDistinctIds(
    'guards',
    guards.map(({ nodeId }) => nodeId),
  );
  for (const [index, { publicKey, until }] of guards.entries()) {
    checkKey(table.signatureScheme, `guards[${String(index)}].public_key`, publicKey);
    within(`guards[${String(index)}].until`, until, 0, Number.MAX_SAFE_INTEGER);
  }
  if (new Set(guards.map(({ publicKey }) => publicKey.join())).size < guards.length)
    throw new EpochTableError('guards', violation('table_repeats_key'));
  const fields = [
    ['operator_threshold', 'operatorThreshold', operatorThreshold > 1],
    ['operator_names', 'operatorNames', operatorNames.length > 0],
    ['guards', 'tableGuards', guards.length > 0],
  ] as const;
  for (const [field, feature, isUsed] of fields)
    if (isUsed && !hadFeature(table, feature))
      throw new EpochTableError(field, `needs protocol ${String(FIRST_PROTOCOL[feature])} or newer`);
}

/** Validates a member table. Throws an EpochTableError that names the invalid field. */
export function checkEpochTable(table: EpochTable): void {
  const n = table.members.length;
  within('members', n, 1, table.thresholdKey ? SWARM_KEY_MEMBERS_MAX : MEMBERS_MAX);
  within('f', table.f, 0, faultsTolerated(n));
  const ids = new Set<string>();
  const keys = new Set<string>();
  for (const [index, member] of table.members.entries()) {
    const field = `members[${String(index)}]`;
    if (!isId(member.nodeId)) throw new EpochTableError(`${field}.node_id`, 'must be [A-Za-z0-9_-]{1,63}');
    if (ids.has(member.nodeId)) throw new EpochTableError(`${field}.node_id`, `${member.nodeId} appears twice`);
    const key = member.publicKey.join();
    // If two members had the same key, one signer would count twice.
    if (keys.has(key)) throw new EpochTableError(`${field}.public_key`, violation('table_repeats_value'));
    ids.add(member.nodeId);
    keys.add(key);
    checkKey(table.signatureScheme, `${field}.public_key`, member.publicKey);
    within(`${field}.weight`, member.weight, 1, table.weightedVoting ? 1_000_000 : 1);
    within(`${field}.reputation`, member.reputation, 0, REPUTATION_ONE);
    within(`${field}.protocol`, member.protocol, 1, PROTOCOL_MAX);
    within(`${field}.capabilities length`, member.capabilities.length, 0, CAPABILITIES_MAX);
    for (const capability of member.capabilities)
      if (!isId(capability)) throw new EpochTableError(`${field}.capabilities`, 'must each be [A-Za-z0-9_-]{1,63}');
  }
  checkBlsKeys(table);
  const isolated = table.members.filter((member) => member.isolated).length;
  if (isolated > table.f)
    throw new EpochTableError('members', violation('too_many_isolated', { isolated, f: table.f }));
  within('operators length', table.operators.length, 0, OPERATORS_MAX);
  for (const [index, key] of table.operators.entries())
    checkKey(table.signatureScheme, `operators[${String(index)}]`, key);
  if (new Set(table.operators.map((key) => key.join())).size < table.operators.length)
    throw new EpochTableError('operators', violation('table_repeats_key'));
  checkOperatorFields(table);
  try {
    quorumByWeight(
      table.members.map((member) => member.weight),
      table.f,
    );
  } catch (error) {
    throw new EpochTableError('members', (error as Error).message);
  }
  within('checkpoint_interval', table.checkpointInterval, 1, 1 << 16);
  within('base_sequence', table.baseSequence, 0, Number.MAX_SAFE_INTEGER);
  if (table.baseSequence % table.checkpointInterval !== 0)
    throw new EpochTableError('base_sequence', 'must be a multiple of checkpoint_interval');
  if (table.epoch === 0 && table.baseSequence !== 0)
    throw new EpochTableError('base_sequence', 'must be 0 in the first epoch');
  // HotStuff has up to three undecided blocks after the last decided block. A window smaller than four would therefore
  // leave no room for a new batch.
  const least = table.engine === 'hotstuff' ? LINEAR_WINDOW_MIN : 0;
  within('window_size', table.windowSize, Math.max(least, 2 * table.checkpointInterval), 1 << 17);
  within('batch_requests_max', table.batchRequestsMax, 1, 10_000);
  within('batch_bytes_max', table.batchBytesMax, table.thresholdKey ? SWARM_KEY_BATCH_BYTES_MIN : 1024, 64 << 20);
  within('log_time_bound_ms', table.logTimeBoundMs, 1, 86_400_000);
  within('request_lifetime_max_ms', table.requestLifetimeMaxMs, 1, 86_400_000);
  within('nonce_window', table.nonceWindow, 64, 1 << 20);
  if (table.nonceWindow % 32 !== 0) throw new EpochTableError('nonce_window', 'must be a multiple of 32');
  within('clients_max', table.clientsMax, 1, 10_000_000);
}
