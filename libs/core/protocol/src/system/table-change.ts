import { GUARD_ROLE_CODES, OPERATORS_MAX, type EpochTable, type TableGuard } from '../epochs/epoch-table';
import type { NamedKey } from '../epochs/operators';
import { bytes, type Check, type Checks, id, integer, oneOf } from '../json/checks';
import { fieldsOf, OPERATION_KINDS, parseOperation, type Operation } from './operation';
import { isRefusal } from './refusal';
import { violation, violationAt, type Violation } from './violation';

/** A membership operation without its nonce. */
export type MemberChange = Operation extends infer Each
  ? Each extends Operation
    ? Omit<Each, 'nonce'>
    : never
  : never;

/** Removes operators, adds operators and sets the threshold, in one step. */
export interface OperatorsChange {
  readonly kind: 'operators';
  /** The public keys to remove, in base64url. */
  readonly remove?: readonly string[];
  readonly add?: readonly NamedKey[];
  /** The new threshold. By default, the threshold stays the same. */
  readonly threshold?: number;
}

/** Lists a guard in the member table, or replaces the entry that has the same node id. */
export interface AppointChange {
  readonly kind: 'appoint';
  readonly node_id: string;
  readonly role: TableGuard['role'];
  /** The guard's public key in base64url. */
  readonly public_key: string;
  /** The end of the appointment, in milliseconds since 1970. */
  readonly until: number;
}

/** Removes a guard from the member table. */
export interface DismissChange {
  readonly kind: 'dismiss';
  readonly node_id: string;
}

/** One step of a change of the member table. */
export type TableStep = MemberChange | OperatorsChange | AppointChange | DismissChange;

/** Applies several steps in order: either all of them or none. */
interface CombinedChange {
  readonly kind: 'together';
  readonly changes: readonly TableStep[];
}

/** The maximum number of steps in a combined change. */
const STEPS_MAX = 16;

/** A change of the member table whose approvals are collected one at a time (Spec §16). */
export type TableChange = TableStep | CombinedChange;

/**
 * Access to the member table for the code that collects approvals. That code decides whether a change is authorized. The
 * engine checks all other rules.
 */
export interface TableAccess {
  /** Returns the member table with all changes that are decided so far, even if their epoch has not started. */
  newest(): EpochTable;
  /** Returns the reason why the change would fail now. Skips the expensive checks of evidence and of BLS keys. */
  check(change: TableChange): Violation | undefined;
  /** Applies the change to the table of the next epoch, and returns that table. Call it only while executing a request. */
  apply(change: TableChange): EpochTable | Violation;
}

/** Returns true for the changes that a quorum of members may make as well as the operators. */
export const isMemberChange = (change: { readonly kind: unknown }): change is MemberChange =>
  OPERATION_KINDS.some((kind) => kind === change.kind);

function shapeRefusal(path: string, value: unknown, required: Checks, optional: Checks = {}): Violation | undefined {
  const read = fieldsOf(path, value, Object.keys(required), Object.keys(optional));
  if (isRefusal(read)) return read;
  for (const [field, check] of Object.entries({ ...required, ...optional })) {
    const wrong = Object.hasOwn(read.fields, field) ? check(read.fields[field]) : undefined;
    if (wrong !== undefined) return violationAt(`${path}.${field}`, wrong);
  }
  return undefined;
}

const listOf =
  (reason: 'not_key_list' | 'not_named_key_list', isValid: (item: unknown) => boolean): Check =>
  (value) =>
    Array.isArray(value) && value.length > 0 && value.length <= OPERATORS_MAX && value.every(isValid)
      ? undefined
      : violation(reason, { max: OPERATORS_MAX });

const role = oneOf(Object.keys(GUARD_ROLE_CODES));

/** The required and the optional fields of the changes that only operators may make. */
const SHAPES = new Map<unknown, readonly [Checks, Checks?]>([
  [
    'operators',
    [
      {},
      {
        remove: listOf('not_key_list', (key) => bytes(key) === undefined),
        add: listOf('not_named_key_list', (each) => shapeRefusal('', each, { name: id, key: bytes }) === undefined),
        threshold: integer(1, OPERATORS_MAX),
      },
    ],
  ],
  ['appoint', [{ node_id: id, role, public_key: bytes, until: integer(0) }]],
  ['dismiss', [{ node_id: id }]],
]);

function stepRefusal(path: string, value: Readonly<Record<string, unknown>>): Violation | undefined {
  const { kind, ...fields } = value;
  const shape = SHAPES.get(kind);
  if (shape !== undefined) return shapeRefusal(path, fields, ...shape);
  if (!isMemberChange({ kind })) return violationAt(`${path}.kind`, violation('not_change_kind'));
  if ('nonce' in fields) return violationAt(`${path}.nonce`, violation('not_omitted'));
  const operation = parseOperation({ ...value, nonce: 1 }, path);
  return isRefusal(operation) ? operation : undefined;
}

const steps: Check = (value) =>
  Array.isArray(value) &&
  value.length >= 2 &&
  value.length <= STEPS_MAX &&
  value.every((step) => typeof step === 'object' && step !== null)
    ? undefined
    : violation('not_step_list', { max: STEPS_MAX });

/** Validates the fields of a table change. The refusal starts with the path of the invalid field, such as `.node_id`. */
export function tableChangeRefusal(value: Readonly<Record<string, unknown>>): Violation | undefined {
  const { kind, ...fields } = value;
  if (kind !== 'together') return stepRefusal('', value);
  const malformed = shapeRefusal('', fields, { changes: steps });
  if (malformed !== undefined) return malformed;
  for (const [index, step] of (fields['changes'] as readonly Record<string, unknown>[]).entries()) {
    const refusal = stepRefusal(`.changes[${String(index)}]`, step);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}
