import type { Check, Checks } from '@concordat/protocol/checks';
import type { OperationInChange } from '../changes/types';
import type { Shape } from '../checks';
import type { OperationName } from '../requests';

/**
 * Who may request an operation. `anybody` leaves the decision to the item's own rules, such as a namespace's writers.
 * `member` requires the signature of a member's gateway. `party` also accepts a member's key, and operator rights.
 */
type Permission = 'anybody' | 'operator' | 'party' | 'member';

interface CommonColumns {
  /** The first protocol that has the operation. */
  readonly since: number;
  /** The fields in that protocol. A function receives the check for a request inside an operators' change. */
  readonly shape: Shape | ((requestInChange: Check) => Shape);
  /** The optional fields that later protocols add or extend, by protocol. */
  readonly added?: Readonly<Record<number, Checks>>;
  readonly permission: Permission;
  /**
   * Opens the operation to restricted clients (Spec §17.7). An `open` one reveals nothing about others' items, and the
   * execution of a `filtered` one hides them. With `names`, every key or lock in the request must be in the client's
   * scope; with `prefix`, a part of the prefix, to which execution is then limited; with `self`, `client` is the caller.
   */
  readonly restricted?: 'open' | 'filtered' | 'names' | 'prefix' | 'self';
  /** The API operation through which a member signs the request for a caller without a key. */
  readonly route?: string;
  /** A small request can read or change a whole page of items, so load control charges more for it. */
  readonly bulk?: true;
  /** The operation runs an application's code, whose work is limited separately. */
  readonly runsCode?: true;
  /** Operators need the operation while the client table is full, so clients also send it with a reserved key. */
  readonly reserved?: true;
}

interface ReadColumns {
  /** A read must be `ordered` if its result depends on log time. */
  readonly read: 'unordered' | 'ordered';
  /** The API operation that returns the same result from one member's copy of the state. */
  readonly view?: string;
}

interface WriteColumns {
  /**
   * The unordered reads whose results the write can change: those of the request's `key`, of any keys, of everything
   * except keys, all of them, or none.
   */
  readonly affects: 'key' | 'keys' | 'other' | 'all' | 'none';
  /** An `idempotent` write may be sent twice. A `harmless` one may also be executed after the caller's timeout. */
  readonly repeat: 'never' | 'idempotent' | 'harmless';
  /**
   * Whether a member with a nearly full disk accepts the write from a client that is no operator. It accepts writes
   * that remove data, keep or end what has already begun, or carry an operator's signature.
   */
  readonly onFullDisk: 'accept' | 'refuse' | 'accept_without_puts';
  /** The first protocol in which an operators' change may contain the request. */
  readonly inChangeSince?: number;
  /** Required with `inChangeSince`. A `costly` check loads a module, or reads a page of keys or all open tickets. */
  readonly checkInChange?: 'cheap' | 'costly';
  /** Required for operators' writes: whether the write can change the rules for what restricted clients may read. */
  readonly changesReadRules?: boolean;
  /** The write is exempt from `WorkLimit`. */
  readonly unmetered?: true;
  /**
   * How the audit log records the write (Spec §12.6): as the `request` with its caller, as the new `terms` and their
   * caller, as the `ticket` that it changes, or as the operators' `change` that it applies. With `no`, only its batch's
   * decision is logged.
   */
  readonly audited: 'request' | 'terms' | 'ticket' | 'change' | 'no';
  /** Inside a change, the request can contain values or reasons that not every reader of the audit log may see. */
  readonly hasUserData?: true;
}

type Without<Columns> = { readonly [Name in keyof Columns]?: never };

/** Everything that members and clients need to know about a state operation, except how it is executed. */
export type OperationEntry = CommonColumns &
  ((ReadColumns & Without<WriteColumns>) | (WriteColumns & Without<ReadColumns>));

/** A gateway's signature has more rights than a caller without a key, so only operations for anybody have a route. */
type RouteRule = { readonly permission: 'anybody' } | { readonly route?: never };
type OperatorRule = { readonly permission: Exclude<Permission, 'operator'> } | { readonly changesReadRules: boolean };
type ChangeRule<Op> = Op extends OperationInChange
  ? Required<Pick<WriteColumns, 'inChangeSince' | 'checkInChange'>>
  : { readonly inChangeSince?: never };

/** One entry for each operation. */
export type OperationTable = {
  readonly [Op in OperationName]: OperationEntry & RouteRule & OperatorRule & ChangeRule<Op>;
};
