import type { Version } from '@concordat/page-tree';
import type {
  Category,
  Committee,
  Digest,
  Envelope,
  Epochs,
  Hash,
  Millis,
  Reader,
  Refusal,
  Request,
  Sequence,
  TableAccess,
  Writer,
} from '@concordat/protocol';

/**
 * An application of the engine: a part of the replicated state, with the requests that change it (Spec §9.12). The
 * engine orders requests, removes duplicates, and passes each request to the module that claims its category.
 * docs/extending.md has a complete example.
 *
 * All members must run the same modules in the same order, from the genesis on. The list is not recorded in the state.
 * A member with another list cannot restore the other members' state, or stops at the first checkpoint that differs.
 *
 * A module object has no state of its own, so any number of replicas can share it.
 *
 * @typeParam View the read-only access that `Replica.moduleView` returns
 * @typeParam Result the result of one request, which `resultsOf` returns
 */
export interface Module<View = unknown, Result = unknown> {
  /** The name in error messages. It must be unique in the list. */
  readonly name: string;
  /**
   * The categories of the requests that the module executes. The engine rejects a list in which two modules claim the
   * same category. The category `system` belongs to the engine.
   */
  readonly categories: readonly Exclude<Category, 'system'>[];
  /** Returns a new state machine in its initial state. The engine calls this at the genesis and before each restore. */
  create(context: ModuleContext): StateMachine<View, Result>;
}

/** The inputs that a state machine may use besides its requests. */
export interface ModuleContext {
  readonly hash: Hash;
  readonly swarmId: Digest;
  /** The committee of the state machine's epoch. */
  readonly committee: Committee;
  /** The known epochs. Read only those up to `committee.epoch`: members learn of later epochs at different times. */
  readonly epochs: Epochs;
  /** Returns true if the signature over the bytes is valid for the public key, in the swarm's signature scheme. */
  readonly verify: (publicKey: Uint8Array, bytes: Uint8Array, signature: Uint8Array) => boolean;
  /** Reads and changes the member table (Spec §16). Use it only in `execute` and in views. */
  readonly tableAccess: TableAccess;
}

/**
 * One member's copy of a module's state.
 *
 * Every method must be deterministic: no I/O, clock, randomness or locale. It runs on the member's event loop, so its
 * work must be bounded. It must have no effect outside the state machine, because a member executes requests again
 * after a restart, and skips requests in a state transfer.
 *
 * Only `restore` may throw. Any other exception stops the member, and since all members execute the same requests, it
 * stops the swarm.
 */
export interface StateMachine<View = unknown, Result = unknown> {
  /**
   * Executes one request. The engine passes only authentic requests with a fresh nonce and an unexpired deadline, in
   * log order. The value is arbitrary bytes from a possibly faulty signer.
   */
  execute(ordered: OrderedRequest): RequestOutcome<Result>;
  /**
   * Appends the state. Equal states must produce equal bytes, and `restore` must be able to find their end, because the
   * next module's bytes follow directly.
   */
  encode(writer: Writer): void;
  /**
   * Reads exactly the bytes that `encode` wrote. The engine calls this at most once, directly after `Module.create`,
   * whose context is that of the epoch in which the state was written. Throws a LayoutError on malformed input; the
   * engine then discards the state machine, so a partial restore does no harm.
   *
   * @param pages the tree that `pages` returned with these bytes; undefined for a state machine without pages
   */
  restore(reader: Reader, pages: ModulePages | undefined): void;
  /**
   * Converts the final state of an epoch into the initial state of the next one, whose context is passed. The engine
   * calls this directly after `restore`.
   */
  beginEpoch(context: ModuleContext): void;
  /** Returns read-only access to the current state. */
  view(): View;
  /** Called after each sequence, also if the batch had no request for this module or was the null batch. */
  endBatch?(): void;
  /** Returns the ids of the clients whose records stay in the client table even if they are idle (Spec §9.5). */
  retainedClients?(): Iterable<string>;
  /**
   * Returns false to give a signer's requests the outcome `invalid`. It applies to all categories except `system` and
   * this module's own. The engine uses this method and `recordGroups` of the first module that has it.
   */
  permits?(envelope: Envelope, time: Millis): boolean;
  /**
   * Returns the groups in which a new record of the client table counts, or a refusal if a group is full. `sizeOf` counts
   * the records of a group, or those without one. The names have no spaces, and at most 200 ASCII characters together.
   * The method must change nothing, because a member also calls it before it admits an envelope.
   */
  recordGroups?(envelope: Envelope, sizeOf: (group?: string) => number): readonly string[] | Refusal;
  /**
   * Returns the page tree of a state that is too large to encode at every checkpoint. The engine stores and transfers
   * only the pages that changed. At most one module of a list may have this method.
   *
   * Returns undefined only while the state is the initial one. The engine then calls neither `encode` nor `restore`.
   */
  pages?(): ModulePages | undefined;
}

/** A request at its position in the log. */
export interface OrderedRequest {
  readonly request: Request;
  /** The envelope that contains the request, with its signer. */
  readonly envelope: Envelope;
  /** The index of the request in the envelope. */
  readonly index: number;
  readonly sequence: Sequence;
  /** The log time, which is the only clock that a state machine may use (Spec §6.3). */
  readonly time: Millis;
}

/** A state machine's response to one request. */
export interface RequestOutcome<Result = unknown> {
  /**
   * The outcome that the log records (Spec §9.4). With `invalid`, the proposal's status is `rejected`. Either outcome
   * uses up the request's nonce.
   */
  readonly outcome: 'decided' | 'invalid';
  /** A value that the member's process receives with the committed block. It is neither stored nor hashed. */
  readonly result?: Result;
}

/** The part of a module's state that is stored in a page tree. The state digest covers its root and its revision. */
export interface ModulePages {
  readonly version: Version;
  /** A counter that increases with each change of the state. */
  readonly revision: number;
}
