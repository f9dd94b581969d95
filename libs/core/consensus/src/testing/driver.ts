import {
  Epochs,
  NULL_DIGEST,
  portableHash,
  signMessage,
  ZERO_DIGEST,
  type Authentic,
  type Batch,
  type Committee,
  type Digest,
  type Draft,
  type LastVote,
  type MemberIndex,
  type Millis,
  type NodeId,
  type PreparedCertificate,
  type Sequence,
  type Signed,
  type Verified,
  type View,
} from '@concordat/protocol';
import { ReplayFilter } from '../member/replay-filter';
import type { Module } from '../modules/module';
import type { ReplicaOptions } from '../member/replica-options';
import { createReplica } from '../create-replica';
import { type DurableRecord, type Effect, type Moment, type Recovered, type Replica, type TimerId } from '../replica';
import { DEFAULT_REPLICA_CONFIG, type ReplicaConfig } from '../replica-config';
import { formatEffect } from './format-effect';
import {
  stubSignature,
  stubSigner,
  addStubShares,
  testExecutionVerifier,
  testCommittee,
  type EnvelopeOptions,
  batchOf,
} from './fixtures';

/** The view and sequence of a message. Defaults: view 0, sequence 1. */
type Where = Readonly<Partial<Record<'view' | 'sequence', number>>>;

/**
 * A test driver that feeds events to one replica's `step` function, and formats the returned effects as short strings.
 * The driver performs no effects on disk, network or timers. Behavior that depends on the order of effects is tested
 * with the host, in `libs/testing/simulator`.
 */
export class Driver {
  readonly replica: Replica;
  readonly committee: Committee;
  /** All messages that the replica has signed. */
  readonly signed: Signed[] = [];
  private readonly effects: Effect[] = [];
  private takenEffects = 0;
  private readonly names = new Map<Digest, string>([[NULL_DIGEST, 'null']]);
  now = 1000;
  /** How far this member's wall clock has been set ahead. */
  clockAheadMs = 0;
  private lastNumber = 0n;

  constructor(
    readonly self: number,
    options: {
      committee?: Committee;
      config?: Partial<ReplicaConfig>;
      recovered?: Recovered;
      isBusy?: boolean;
      modules?: readonly Module[];
      ports?: Pick<ReplicaOptions, 'idleMs' | 'roundTripMs' | 'shortestRoundTripMs'>;
    } = {},
  ) {
    this.committee = options.committee ?? testCommittee();
    this.replica = createReplica({
      swarmId: ZERO_DIGEST,
      epochs: new Epochs(portableHash, this.committee.table),
      committee: this.committee,
      self: self as MemberIndex,
      nodeId: `node-${String(self)}` as NodeId,
      hash: portableHash,
      executionVerifier: testExecutionVerifier,
      modules: options.modules ?? [],
      replayFilter: new ReplayFilter(1n),
      addShares: addStubShares,
      isBusy: () => options.isBusy === true,
      ...options.ports,
      // Allow two sequences in flight, so that a test can start one while another is pending.
      config: { ...DEFAULT_REPLICA_CONFIG, eagerDepth: 2, ...options.config },
      ...(options.recovered === undefined ? {} : { recovered: options.recovered }),
    });
  }

  /** All records that the replica has asked to persist, other than its votes. */
  get records(): DurableRecord[] {
    return this.effects.flatMap((effect) => (effect.kind === 'persist' ? effect.record : []));
  }

  /** Returns the batch with the given short name. The name `null` is reserved for the null digest. */
  batch(name: string, options?: EnvelopeOptions): Batch {
    const batch = batchOf(name, options);
    this.names.set(batch.digest, name);
    return batch;
  }

  digest(name: string): Digest {
    return name === 'null' ? NULL_DIGEST : this.batch(name).digest;
  }

  /** Registers a short name for a digest, for use in formatted effects. */
  call(digest: Digest, name: string): void {
    this.names.set(digest, name);
  }

  /**
   * The current time on the member's monotonic clock and on its wall clock. The two are equal unless a test sets
   * `clockAheadMs`.
   */
  get moment(): Moment {
    return { at: this.now as Millis, clock: (this.now + this.clockAheadMs) as Millis };
  }

  start(): this {
    return this.feed({ kind: 'start', ...this.moment });
  }

  drained(): this {
    return this.feed({ kind: 'drained', ...this.moment });
  }

  timer(timer: TimerId): this {
    return this.feed({ kind: 'timer', ...this.moment, timer });
  }

  submit(envelope: Authentic): this {
    return this.feed({ kind: 'submit', ...this.moment, envelope });
  }

  /** Submits an envelope that the leader ignores, and waits until this member has relayed it to all members. */
  submitIgnored(envelope: Authentic): this {
    this.submit(envelope).drained();
    this.now += 100;
    return this.timer('relay');
  }

  /** Returns a message from `sender` with a stub signature. */
  signAs(sender: number, draft: Draft): Signed {
    return signMessage(
      stubSigner(this.committee, sender, () => ++this.lastNumber),
      draft,
    );
  }

  from(sender: number, draft: Draft): this {
    return this.receive(this.signAs(sender, draft));
  }

  receive(message: Signed): this {
    return this.feed({ kind: 'message', ...this.moment, message: message as Verified });
  }

  prePrepare(name: string, { from, ...where }: Where & { from?: number } = {}): this {
    const slot = this.slotOf(name, where);
    const batch = name === 'null' ? undefined : this.batch(name);
    return this.from(from ?? this.committee.leaderOf(slot.view), { kind: 'prePrepare', ...slot, batch });
  }

  prepare(sender: number, name: string, where?: Where): this {
    return this.from(sender, { kind: 'prepare', ...this.slotOf(name, where) });
  }

  commit(sender: number, name: string, where?: Where): this {
    return this.from(sender, { kind: 'commit', ...this.slotOf(name, where) });
  }

  /** Returns the view, sequence and digest of a vote for the named batch. */
  slotOf(name: string, { view = 0, sequence = 1 }: Where = {}): { view: View; sequence: Sequence; digest: Digest } {
    return { view: view as View, sequence: sequence as Sequence, digest: this.digest(name) };
  }

  /** Returns a prepared certificate signed by the leader of `view` and enough other members. */
  certificate(name: string, where?: Where): PreparedCertificate {
    const slot = this.slotOf(name, where);
    const leader = this.committee.leaderOf(slot.view);
    const others = this.committee.indexesInOrder
      .filter((member) => member !== leader)
      .slice(0, this.committee.quorumWeight - 1);
    return {
      ...slot,
      leaderSignature: stubSignature(leader),
      signatures: others.map((sender) => ({ sender, signature: stubSignature(sender) })),
    };
  }

  /** Returns a VIEW-CHANGE from `sender` with the given prepared certificates and last votes. */
  viewChange(
    sender: number,
    view: number,
    prepared: readonly PreparedCertificate[] = [],
    votes: readonly LastVote[] = [],
  ): Signed {
    return this.signAs(sender, {
      kind: 'viewChange',
      view: view as View,
      sequence: 0 as Sequence,
      stable: undefined,
      prepared,
      ...(votes.length > 0 ? { votes } : {}),
    });
  }

  /** Returns a NEW-VIEW from the leader of `view`, with the given VIEW-CHANGEs and entries. */
  newView(view: number, viewChanges: readonly Signed[], entries: readonly string[], first = 1): Signed {
    return this.signAs(this.committee.leaderOf(view as View), {
      kind: 'newView',
      view: view as View,
      sequence: 0 as Sequence,
      viewChanges: viewChanges.map(({ sender, digest }) => ({ sender, digest })).sort((a, b) => a.sender - b.sender),
      entries: entries.map((name, index) => ({ sequence: (first + index) as Sequence, digest: this.digest(name) })),
    });
  }

  /**
   * Returns the effects since the last call as short strings. Timer, status and pool effects are omitted unless listed
   * in `also`.
   */
  takeEffects(also: readonly string[] = []): string[] {
    const effects = this.effects.slice(this.takenEffects);
    this.takenEffects = this.effects.length;
    return effects
      .map((effect) => formatEffect(effect, (digest) => this.names.get(digest) ?? digest.slice(0, 6)))
      .filter((text) => !QUIET.some((word) => text.startsWith(word) && !also.includes(word)));
  }

  /**
   * Passes an event to the replica. Each vote that the replica emits is signed and delivered back to the replica, so
   * that tests need not do that.
   */
  private feed(event: Parameters<Replica['step']>[0]): this {
    for (const effect of this.replica.step(event)) {
      this.effects.push(effect);
      if (effect.kind !== 'vote') continue;
      const message = this.signAs(this.self, effect.draft);
      this.signed.push(message);
      this.receive(message);
    }
    return this;
  }
}

const QUIET = ['start ', 'cancel ', 'broadcast status', 'admit'];
