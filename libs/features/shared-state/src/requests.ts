import { canonicalJson, type Delegation, utf8Bytes } from '@concordat/protocol';
import type { AppOperation } from './applications/types';
import type { ChangeOperation } from './changes/types';
import type { ClientOperation } from './clients/types';
import type { PasskeyVote } from './passkeys/types';
import type { Renewal } from './expiry';
import type { Limits } from './limits';
import type { TicketOperation } from './tickets/requests';
import { simpleCopy } from './simple-copy';

// The requests of the shared state, exactly as they are encoded in JSON (Spec §14.3).

/** Reads one key. */
interface Get {
  readonly op: 'get';
  /** The key to read. */
  readonly key: string;
}

export interface List {
  readonly op: 'list';
  readonly prefix: string;
  /** The last key of the previous result page. */
  readonly after?: string;
  readonly limit?: number;
  /** If true, the returned entries have empty values. */
  readonly keys_only?: boolean;
}

/** Writes one key. */
export interface Put {
  readonly op: 'put';
  /** The key to write. */
  readonly key: string;
  /** The new value. */
  readonly value: string;
  /** The id of a lease that the writer owns. The key is deleted when the lease ends. */
  readonly lease?: number;
  /** Writes only if the key has this revision. 0 means only if the key is absent. */
  readonly if_revision?: number;
}

/** Deletes one key. */
export interface Delete {
  readonly op: 'delete';
  /** The key to delete. */
  readonly key: string;
  /** Deletes only if the key has this revision. */
  readonly if_revision?: number;
}

export const RELATIONS = ['=', '!=', '<', '>'] as const;

/**
 * A condition of a transaction. It either compares one field of a key with a given value, or checks that a holder of a
 * lock has a given fence. For an absent key, every numeric field is 0 and every comparison of `value` is false.
 */
export type Comparison =
  | ({ readonly key: string; readonly is?: (typeof RELATIONS)[number] } & (
      | { readonly value: string }
      | { readonly revision: number }
      | { readonly created: number }
      | { readonly version: number }
      | { readonly lease: number }
    ))
  | { readonly lock: string; readonly fence: number };

/** One operation of a transaction: a get, a put or a delete. */
export type Step = Get | Omit<Put, 'if_revision'> | Omit<Delete, 'if_revision'>;

export interface Txn {
  readonly op: 'txn';
  readonly if?: readonly Comparison[];
  readonly then?: readonly Step[];
  readonly else?: readonly Step[];
}

export interface Acquire {
  readonly op: 'acquire';
  readonly name: string;
  readonly lease: number;
  /** The maximum number of concurrent holders. Default: 1. */
  readonly permits?: number;
  /** A value that the holder publishes with the lock, such as the address of an elected leader. */
  readonly value?: string;
  /** If false, the request does not wait in the queue: it acquires the lock only if the lock is free now. */
  readonly queue?: boolean;
}

/** The terms of a new lease. */
export interface LeaseTerms {
  readonly ttl_ms: number;
  /** If true, the envelope's signer can renew the lease with keep-alives (Spec §14.12). */
  readonly unordered?: boolean;
}

/**
 * A member's vote that it has seen no renewal of the listed leases for a full ttl. For an unordered lease, the vote
 * counts only in the given epoch and vote generation.
 */
export interface Expire {
  readonly op: 'expire';
  readonly leases: readonly Renewal[];
  readonly epoch?: number;
  readonly generation?: number;
}

/** A `grant` and an `acquire` in one request. */
export interface Lock extends Omit<Acquire, 'op' | 'lease'>, LeaseTerms {
  readonly op: 'lock';
  /** A unique id that the caller chooses. It identifies the lease until the caller has learned the lease's id. */
  readonly call_id: string;
}

/** Ends the lease of a `lock` request, and makes that request fail if it is executed later. */
export interface CancelLock extends Pick<Lock, 'name' | 'call_id'> {
  readonly op: 'cancel_lock';
}

export interface SetNamespace {
  readonly op: 'set_namespace';
  readonly prefix: string;
  /** Client ids. Null removes the namespace. */
  readonly writers: readonly string[] | null;
  /** The restricted clients that may read besides the writers. Default: unchanged. */
  readonly readers?: readonly string[];
}

/** Any operation on the shared state. */
export type StateOperation =
  | Get
  | List
  | Put
  | Delete
  | { readonly op: 'delete_prefix'; readonly prefix: string }
  | Txn
  | ({ readonly op: 'grant' } & LeaseTerms)
  | { readonly op: 'renew'; readonly leases: readonly number[] }
  | { readonly op: 'revoke'; readonly lease: number }
  | Acquire
  | Lock
  | CancelLock
  | { readonly op: 'release'; readonly name: string; readonly lease: number }
  | { readonly op: 'get_lock'; readonly name: string }
  | ({ readonly op: 'set_limits' } & Partial<Limits>)
  | SetNamespace
  | Expire
  /** Begins a new vote generation of the member that signed it. */
  | { readonly op: 'begin_votes'; readonly run_id: string }
  /** A no-op that only occupies a position in the log. */
  | { readonly op: 'tick' }
  | TicketOperation
  | ChangeOperation
  | ClientOperation
  | PasskeyVote
  | AppOperation;

export type OperationName = StateOperation['op'];

/** The payload of a request in the category `state`. */
export type StateRequest = StateOperation & { readonly as?: Delegation };

/**
 * Encodes a request as canonical JSON in UTF-8, omitting undefined fields. Throws a RangeError if a string contains an
 * unpaired surrogate.
 */
export const encodeStateRequest = (request: StateRequest): Uint8Array =>
  utf8Bytes(canonicalJson(simpleCopy(request) ?? JSON.parse(JSON.stringify(request))));
