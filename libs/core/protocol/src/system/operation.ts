import { CAPABILITIES_MAX, type Member, MEMBERS_MAX, PROTOCOL_MAX, REASON_LENGTH_MAX } from '../epochs/epoch-table';
import { fromBase64Url } from '../bytes';
import { isId } from '../ids';
import { bytes, type Check, fieldNames, id, integer, must, ratio } from '../json/checks';
import { unlessThrown } from '../unless-thrown';
import { isRefusal } from './refusal';
import { violation, violationAt, type Violation } from './violation';

/**
 * The BLS12-381 key that accompanies a new signing key, if the member table requires one. Both fields must be present,
 * or neither.
 */
interface WithBlsKey {
  /** The BLS public key in base64url. */
  readonly bls_key?: string;
  /** The BLS key's proof of possession in base64url. */
  readonly bls_possession?: string;
}

/** Adds a member at the end of the member table. */
export interface JoinOperation extends WithBlsKey {
  readonly kind: 'join';
  readonly nonce: number;
  /** The epoch in which the operation must be executed. The new key's proof covers this value. */
  readonly epoch: number;
  /** A sequence that was already executed when the new key signed its proof. */
  readonly stable_sequence: number;
  readonly node_id: string;
  /** The new member's public key in base64url. */
  readonly public_key: string;
  /** The new key's signature over `joinProofBytes`, in base64url. */
  readonly proof_of_possession: string;
  readonly capabilities?: readonly string[];
  /** The initial reputation, clamped to the range 0 to 1. Defaults to 1. */
  readonly initial_reputation?: number;
  /** The number of faults that the next epoch tolerates. For the default, see `faultsAfter`. */
  readonly f?: number;
}

/** Removes a member. */
interface LeaveOperation {
  readonly kind: 'leave';
  readonly nonce: number;
  readonly node_id: string;
  readonly f?: number;
}

/** Replaces a member's key. */
export interface RotateOperation extends WithBlsKey {
  readonly kind: 'rotate';
  readonly nonce: number;
  readonly epoch: number;
  readonly stable_sequence: number;
  readonly node_id: string;
  readonly public_key: string;
  readonly proof_of_possession: string;
}

/** Rates a member's behavior. The new reputation is 70 % of the old reputation plus 30 % of the score. */
interface ReputationOperation {
  readonly kind: 'reputation';
  readonly nonce: number;
  readonly node_id: string;
  /** A score from 0 to 1. */
  readonly behavior_score: number;
  readonly reason: string;
}

/** Isolates a member that is proven Byzantine, so that its votes no longer count. */
interface IsolateOperation {
  readonly kind: 'isolate';
  readonly nonce: number;
  readonly node_id: string;
  /** The evidence (Spec §8) in base64url. */
  readonly proof: string;
}

/** Ends a member's isolation, so that its votes count again. */
interface ReleaseOperation {
  readonly kind: 'release';
  readonly nonce: number;
  readonly node_id: string;
}

/** Records that a member's software supports a newer protocol (Spec §7.10). */
interface UpgradeOperation {
  readonly kind: 'upgrade';
  readonly nonce: number;
  readonly node_id: string;
  readonly protocol: number;
}

/** A change of the member table, in its JSON form (Spec §7.1). */
export type Operation =
  | JoinOperation
  | LeaveOperation
  | RotateOperation
  | ReputationOperation
  | IsolateOperation
  | ReleaseOperation
  | UpgradeOperation;
export type OperationKind = Operation['kind'];

const isTextList = (value: unknown): value is string[] =>
  Array.isArray(value) && value.length <= CAPABILITIES_MAX && value.every((item) => typeof item === 'string');

/** The validator of each field, shared by all kinds of operations. */
const FIELDS: Readonly<Record<string, Check>> = {
  nonce: integer(1),
  epoch: integer(0),
  stable_sequence: integer(0),
  f: integer(0, MEMBERS_MAX),
  protocol: integer(2, PROTOCOL_MAX),
  node_id: id,
  public_key: bytes,
  proof_of_possession: bytes,
  bls_key: bytes,
  bls_possession: bytes,
  proof: bytes,
  capabilities: (value) =>
    isTextList(value) && value.every(isId) ? undefined : violation('not_id_list', { max: CAPABILITIES_MAX }),
  initial_reputation: (value) => (Number.isFinite(value) ? undefined : violation('not_number')),
  behavior_score: ratio,
  reason: (value) =>
    must(typeof value === 'string' && value.length <= REASON_LENGTH_MAX && value.isWellFormed(), 'not_unicode', {
      max: REASON_LENGTH_MAX,
    }),
};

const NEW_KEY = ['epoch', 'stable_sequence', 'public_key', 'proof_of_possession'];
const BLS_KEY = ['bls_key', 'bls_possession'];

/** The fields of each kind, in addition to the common fields `kind`, `nonce` and `node_id`. */
const SHAPES: Readonly<Record<OperationKind, { required: readonly string[]; optional: readonly string[] }>> = {
  join: { required: NEW_KEY, optional: ['capabilities', 'initial_reputation', 'f', ...BLS_KEY] },
  leave: { required: [], optional: ['f'] },
  rotate: { required: NEW_KEY, optional: BLS_KEY },
  reputation: { required: ['behavior_score', 'reason'], optional: [] },
  isolate: { required: ['proof'], optional: [] },
  release: { required: [], optional: [] },
  upgrade: { required: ['protocol'], optional: [] },
};
/** All kinds of operations. */
export const OPERATION_KINDS = Object.keys(SHAPES) as readonly OperationKind[];

const isKind = (value: unknown): value is OperationKind => OPERATION_KINDS.includes(value as OperationKind);

/** Returns true if `fromBase64Url` accepts the text. */
export const isBase64Url = (value: string): boolean => unlessThrown(() => fromBase64Url(value)) !== undefined;

/** Checks that the value is an object with all `required` fields and no fields other than `required` and `optional`. */
export function fieldsOf(
  path: string,
  value: unknown,
  required: readonly string[],
  optional: readonly string[] = [],
): { readonly fields: Readonly<Record<string, unknown>> } | Violation {
  const problem = fieldNames(required, optional)(value);
  if (problem === undefined) return { fields: value as Readonly<Record<string, unknown>> };
  const isMalformed = problem.reason === 'unknown_property' && !isId(String(problem.params['name']));
  return violationAt(path, isMalformed ? violation('malformed_property') : problem);
}

/**
 * Parses an operation from a JSON value, or returns a refusal that names the first invalid field. Does not check the
 * operation against a member table.
 */
export function parseOperation(value: unknown, path = 'operation'): Operation | Violation {
  const kind: unknown = typeof value === 'object' && value !== null && 'kind' in value ? value.kind : undefined;
  if (!isKind(kind)) return violationAt(`${path}.kind`, violation('not_choice', { choices: OPERATION_KINDS }));
  const { required, optional } = SHAPES[kind];
  const read = fieldsOf(path, value, ['kind', 'nonce', 'node_id', ...required], optional);
  if (isRefusal(read)) return read;
  for (const [field, check] of Object.entries(FIELDS)) {
    if (!Object.hasOwn(read.fields, field)) continue;
    const wrong = check(read.fields[field]);
    if (wrong !== undefined) return violationAt(`${path}.${field}`, wrong);
  }
  if (BLS_KEY.filter((field) => Object.hasOwn(read.fields, field)).length === 1)
    return violationAt(`${path}.bls_key`, violation('incomplete_bls_key'));
  return value as Operation;
}

/** Returns the `bls` field of a member for the BLS12-381 key in an operation, or an empty object if there is no key. */
export const blsKeyOf = ({ bls_key, bls_possession }: WithBlsKey): Pick<Member, 'bls'> =>
  bls_key === undefined || bls_possession === undefined
    ? {}
    : { bls: { publicKey: fromBase64Url(bls_key), possession: fromBase64Url(bls_possession) } };
