import type { OperationName, StateOperation } from '../requests';
import { APP_OPERATIONS } from './applications';
import { CHANGE_OPERATIONS } from './changes';
import { CLIENT_OPERATIONS } from './clients';
import type { OperationEntry, OperationTable } from './entry';
import { KEY_OPERATIONS } from './keys';
import { LEASE_OPERATIONS, LOCK_CALL_OPERATIONS } from './leases';
import { MAINTENANCE_OPERATIONS } from './maintenance';
import { PASSKEY_OPERATIONS } from './passkeys';
import { ARGUMENT_OPERATIONS, TICKET_OPERATIONS } from './tickets';

/**
 * The table of state operations (Spec §14.3). Keep the order of the released entries: in protocols 2 and 3, members
 * sign an error that lists the names in this order.
 */
export const STATE_OPERATIONS = {
  ...KEY_OPERATIONS,
  ...LEASE_OPERATIONS,
  ...MAINTENANCE_OPERATIONS,
  ...TICKET_OPERATIONS,
  ...CHANGE_OPERATIONS,
  ...ARGUMENT_OPERATIONS,
  ...LOCK_CALL_OPERATIONS,
  ...CLIENT_OPERATIONS,
  ...PASSKEY_OPERATIONS,
  ...APP_OPERATIONS,
} as const satisfies OperationTable;

/** The names of the operations whose entries have these columns. */
export type NameWith<Columns> = {
  [Op in OperationName]: (typeof STATE_OPERATIONS)[Op] extends Columns ? Op : never;
}[OperationName];

/** The operations whose entries have these columns. */
export type OperationWith<Columns> = Extract<StateOperation, { op: NameWith<Columns> }>;

/** The API operations that the table names. */
export type StateRoute =
  | (typeof STATE_OPERATIONS)[NameWith<{ route: string }>]['route']
  | (typeof STATE_OPERATIONS)[NameWith<{ view: string }>]['view'];

/** Returns the entry of a validated request's operation. */
export const operationEntry = (
  op: OperationName,
): OperationEntry & { readonly route?: StateRoute; readonly view?: StateRoute } => STATE_OPERATIONS[op];

/** Returns the names of the operations whose entries match, in the order of the table. */
export const operationNames = (matches: (entry: OperationEntry) => boolean): OperationName[] =>
  (Object.keys(STATE_OPERATIONS) as OperationName[]).filter((op) => matches(operationEntry(op)));

/** The operations that only a member's gateway may sign. */
export type MemberOperation = OperationWith<{ permission: 'member' }>;

export const isMemberOperation = (operation: StateOperation): operation is MemberOperation =>
  operationEntry(operation.op).permission === 'member';

/** Returns true for operations that never change the state. */
export const isRead = ({ op }: StateOperation): boolean => operationEntry(op).read !== undefined;
