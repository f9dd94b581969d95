import {
  Committee,
  decodeEpochTable,
  encodeEpochTable,
  equalBytes,
  invariant,
  isRefusal,
  LayoutError,
  operationBytes,
  parseSystemRequest,
  refuse,
  hadFeature,
  type Operation,
  type Refusal,
  type TableChange,
  type Violation,
  type Writer,
  type Epoch,
  type EpochTable,
  type Reader,
  type Sequence,
} from '@concordat/protocol';
import { Authorities } from './authorities';
import { ChangeRules, type Changed, type MembershipOptions } from './change-rules';
import { KnownKeys } from './known-keys';

/**
 * The reason why a system request was rejected: it is malformed, lacks the required approvals, has a used nonce, or
 * breaks the membership rules. A request uses up its nonce only if an operator or a quorum of members has signed it.
 */
export type RefusalKind = 'unreadable' | 'unauthorised' | 'nonce-used' | 'forbidden';

/** The result of one system request, which is returned to the client. It is the same on every member. */
export interface ChangeResult {
  readonly accepted: boolean;
  /** The kind of the operation; empty if the request is malformed. */
  readonly kind: string;
  /** The node that the operation affects; empty if the request is malformed. */
  readonly nodeId: string;
  /** The reason for the rejection; empty if the change is accepted. */
  readonly reason: string;
  /** The category of the rejection; undefined if the change is accepted. */
  readonly refusal: RefusalKind | undefined;
  /** The rule that the change breaks, if the category is `forbidden`. */
  readonly violation?: Violation;
  /** The last sequence before the change takes effect; 0 if the change is rejected. */
  readonly boundary: Sequence;
  /** The epoch in which the change takes effect; the current epoch if the change is rejected. */
  readonly epoch: Epoch;
}

/** The checks that take long, and so run only for a fully approved change. */
type SlowChecks = Pick<MembershipOptions, 'possesses' | 'proves'>;
const SKIP_SLOW_CHECKS: SlowChecks = { possesses: () => true, proves: () => true };

const nodeOf = (change: TableChange | undefined): string =>
  change !== undefined && 'node_id' in change ? change.node_id : '';

const LAYOUT = 1;
const TABLE_BYTES_MAX = 1 << 21;

/**
 * The replicated membership state (Spec §7). System requests change the member table of the next epoch, which starts
 * after the boundary. Every member validates them independently and gets the same result.
 */
export class Membership {
  private readonly authorities: Authorities;
  private knownKeys: KnownKeys;
  private pending: EpochTable | undefined;

  constructor(private readonly options: MembershipOptions) {
    const { hash, table, verify } = options;
    this.authorities = new Authorities(new Committee(table, hash), verify);
    this.knownKeys = new KnownKeys(hash);
    for (const { publicKey } of table.members) this.knownKeys.add(publicKey);
  }

  /** The last sequence of this epoch, or 0 if no change is pending. */
  get boundary(): Sequence {
    return this.pending?.baseSequence ?? (0 as Sequence);
  }

  /** The member table of the next epoch with the changes decided so far, or undefined if no change is pending. */
  get next(): EpochTable | undefined {
    return this.pending;
  }

  /** The member table with all changes that are decided so far. */
  get newest(): EpochTable {
    return this.pending ?? this.options.table;
  }

  /** The highest nonce that a quorum of the members has used. */
  get membersNonce(): number {
    return this.authorities.membersNonce;
  }

  /** Executes one system request at `sequence`. */
  execute(sequence: Sequence, value: Uint8Array): ChangeResult {
    const { table } = this.options;
    invariant(
      sequence > table.baseSequence && (this.pending === undefined || sequence <= this.boundary),
      `sequence ${String(sequence)} must belong to epoch ${String(table.epoch)}`,
    );
    const request = parseSystemRequest(value);
    if (isRefusal(request)) return this.refused(undefined, 'unreadable', request);
    const { operation, approvals } = request;
    const authority = this.authorities.of(approvals, operationBytes(this.options.swarmId, operation));
    if (authority === undefined) {
      const reason = refuse('approved neither by one operator nor by a quorum of the members');
      return this.refused(operation, 'unauthorised', reason);
    }
    // Consume the nonce first. A lone operator's request could otherwise be replayed once the threshold is 1.
    const used = this.authorities.use(authority, operation.nonce);
    const alone = this.authorities.loneOperatorRefusal(authority, this.newest);
    if (alone !== undefined) return this.refused(operation, 'unauthorised', alone);
    if (used !== undefined) return this.refused(operation, 'nonce-used', used);
    // The nonce is consumed even if the rules reject the change. Otherwise the request could be replayed later, when
    // the rules would allow it.
    return this.apply(sequence, operation);
  }

  /** Returns the result of a system request that is beyond the limits on signatures. */
  unverified(): ChangeResult {
    const reason = refuse(
      'earlier requests used up the limit on signatures: send the change in an envelope of its own',
    );
    return this.refused(undefined, 'unauthorised', reason);
  }

  /** Returns the reason why `apply` would reject a change now, without the slow checks. */
  check(sequence: Sequence, change: TableChange): Violation | undefined {
    const changed = this.validate(sequence, change, SKIP_SLOW_CHECKS);
    return isRefusal(changed) ? changed : undefined;
  }

  /** Applies an authorized change at `sequence`. */
  apply(sequence: Sequence, operation: TableChange | Operation): ChangeResult {
    const changed = this.validate(sequence, operation, this.options);
    if (isRefusal(changed)) return { ...this.refused(operation, 'forbidden', changed), violation: changed };
    this.pending = changed.table;
    for (const key of changed.keys) this.knownKeys.add(key);
    return {
      accepted: true,
      kind: operation.kind,
      nodeId: nodeOf(operation),
      reason: '',
      refusal: undefined,
      boundary: this.boundary,
      epoch: changed.table.epoch,
    };
  }

  /** Appends the canonical encoding of the membership state (Spec §7.6). */
  write(writer: Writer): void {
    writer.u8(LAYOUT);
    this.authorities.write(writer);
    this.knownKeys.write(writer);
    writer.long(this.pending === undefined ? new Uint8Array(0) : encodeEpochTable(this.pending));
  }

  /**
   * Restores the output of `write` into a new instance for the same epoch. Throws a LayoutError on malformed input; the
   * caller must then discard the instance.
   */
  read(reader: Reader): void {
    const layout = reader.u8();
    if (layout !== LAYOUT) throw new LayoutError(`membership layout ${String(layout)} is unknown`);
    this.authorities.read(reader);
    this.knownKeys = KnownKeys.read(this.options.hash, reader);
    const table = reader.long(TABLE_BYTES_MAX);
    this.pending = table.length === 0 ? undefined : decodeEpochTable(table);
    this.checkRead();
  }

  /**
   * Returns the membership state of the next epoch. Nonces and known keys are carried over, and no change is pending.
   */
  forNextEpoch(): Membership {
    invariant(this.pending !== undefined, 'a membership change must be pending when the next epoch starts');
    const next = new Membership({ ...this.options, table: this.pending });
    next.authorities.inherit(this.authorities, this.options.table);
    next.knownKeys = this.knownKeys.copy();
    return next;
  }

  private validate(sequence: Sequence, change: TableChange, checks: SlowChecks): Changed | Violation {
    const rules = new ChangeRules({ ...this.options, ...checks }, this.knownKeys);
    return rules.validate(sequence, this.pending ?? this.firstPending(sequence), change);
  }

  /**
   * Returns a copy of the current member table as the starting point for the next epoch's table. The epoch ends at the
   * first checkpoint that is at least one window after the change (Spec §7.5). If a member does not know of the change,
   * its stable checkpoint precedes the change. Its window therefore ends before the epoch does, and it cannot vote past
   * the end of the epoch.
   */
  private firstPending(sequence: Sequence): EpochTable {
    const { table } = this.options;
    const { checkpointInterval, windowSize } = table;
    const boundary = Math.ceil((sequence + windowSize) / checkpointInterval) * checkpointInterval;
    return { ...table, epoch: (table.epoch + 1) as Epoch, baseSequence: boundary as Sequence };
  }

  private refused(operation: TableChange | undefined, refusal: RefusalKind, { refused }: Refusal): ChangeResult {
    return {
      accepted: false,
      kind: operation?.kind ?? '',
      nodeId: nodeOf(operation),
      reason: refused,
      refusal,
      boundary: 0 as Sequence,
      epoch: this.options.table.epoch,
    };
  }

  private checkRead(): void {
    const { table } = this.options;
    const { pending } = this;
    for (const { publicKey } of [...table.members, ...(pending?.members ?? [])])
      if (!this.knownKeys.has(publicKey)) throw new LayoutError("a member's key is missing from the known keys");
    if (pending === undefined) return;
    if (pending.epoch !== table.epoch + 1 || pending.baseSequence <= table.baseSequence)
      throw new LayoutError('the pending table does not follow the current one');
    const { epoch, baseSequence, f, members, operators, operatorThreshold, operatorNames, guards } = table;
    const ofOperators = hadFeature(table, 'operatorChanges')
      ? { operators, operatorThreshold, operatorNames, guards }
      : {};
    const reverted = { ...pending, epoch, baseSequence, f, members, ...ofOperators };
    if (!equalBytes(encodeEpochTable(reverted), encodeEpochTable(table)))
      throw new LayoutError('the pending member table changes a setting that must be the same in all epochs');
  }
}
