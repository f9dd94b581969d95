import type { CommittedBlock, RequestedChange } from '@concordat/consensus';
import type { Digest, Envelope, Millis, ProposalKey, View } from '@concordat/protocol';
import { DURATION_UNKNOWN } from '@concordat/records';

/** An envelope that this member has decided and executed. */
export interface ExecutedEnvelope {
  readonly block: Pick<CommittedBlock, 'sequence' | 'logTime' | 'batch' | 'certificate'>;
  /** The index of the envelope in the block's batch. */
  readonly envelopeIndex: number;
  /** One OUTCOMES code per request of the envelope. */
  readonly outcomes: Uint8Array;
  /**
   * Milliseconds from the envelope's arrival at this member to the decision. Undefined if the member first saw the
   * envelope in the decision.
   */
  readonly durationMs: number | undefined;
  /**
   * The results of the envelope's system requests, each with the request's index in the envelope. Absent if the
   * envelope was read from the store.
   */
  readonly changes?: readonly RequestedChange[];
}

/** An envelope that was submitted at this member. */
export interface Submission {
  readonly envelope: Envelope;
  /** Set once the envelope is executed. */
  readonly executed: ExecutedEnvelope | undefined;
}

/** A summary of an envelope that may be waiting in this member's pool. */
export interface SeenEnvelope {
  readonly id: Digest;
  readonly firstNonce: bigint;
  readonly count: number;
  readonly acceptedView: View | undefined;
  /** The proposer of each request, or a single string if all requests have the same proposer. */
  readonly proposers: string | readonly string[];
}

/** The limits of the proposal registry. */
export interface ProposalsLimits {
  /** The maximum number of tracked envelopes that may still be waiting in the pool. The oldest are evicted first. */
  readonly seenMax: number;
  /** The maximum number of callers that may wait for a decision. */
  readonly waitersMax: number;
}

interface Waiter {
  readonly untilMs: number;
  readonly settle: (executed: ExecutedEnvelope | undefined) => void;
}

class OpenSubmission implements Submission {
  executed: ExecutedEnvelope | undefined;
  readonly waiters = new Set<Waiter>();
  readonly listeners: ((isExecuted: boolean) => void)[] = [];
  readonly expiresAt: Millis;

  constructor(readonly envelope: Envelope) {
    this.expiresAt = envelope.summary.latestDeadline;
  }
}

/** The weight of the latest block in the moving average of the time to decide. */
const NEWEST_SHARE = 0.2;

const proposersOf = (envelope: Envelope): string | string[] =>
  envelope.summary.proposer ?? envelope.decodeRequests().map(({ proposer }) => proposer);

/**
 * Tracks the undecided proposals that this member has seen, and the callers that wait for them. The numbers of
 * proposals and of callers are limited. A proposal that is evicted cannot be looked up until it is decided. A caller
 * beyond the limit cannot wait.
 */
export class Proposals {
  private readonly submissions = new Map<Digest, OpenSubmission>();
  /** The tracked envelopes, in order of arrival. */
  private readonly seen = new Map<Digest, SeenEnvelope & { readonly signerKey: string }>();
  private readonly bySigner = new Map<string, Map<Digest, SeenEnvelope>>();
  private waiting = 0;
  private estimate: number | undefined;

  constructor(private readonly limits: ProposalsLimits) {}

  /** The moving average of the milliseconds from arrival to decision. Undefined before the first decision. */
  get estimatedMs(): number | undefined {
    return this.estimate;
  }

  /** The number of callers that are waiting. */
  get waiters(): number {
    return this.waiting;
  }

  /** The number of envelopes that were submitted at this member and are not executed yet. */
  get submitted(): number {
    return this.submissions.size;
  }

  /** The number of tracked envelopes that may still be waiting in the pool. */
  get size(): number {
    return this.seen.size;
  }

  /**
   * Tracks an envelope that arrived from a client, from another member, or in a leader's proposal. Being tracked does
   * not mean that the envelope is waiting, because it may already have been executed. Only the replica's pool shows
   * that.
   */
  track(envelope: Envelope): void {
    const { id, signerKey, signer, firstNonce, summary } = envelope;
    if (this.seen.has(id)) return;
    const acceptedView = signer.kind === 'gateway' ? signer.acceptedView : undefined;
    const entry = { id, signerKey, firstNonce, count: summary.count, acceptedView, proposers: proposersOf(envelope) };
    this.seen.set(id, entry);
    const ofSigner = this.bySigner.get(signerKey);
    if (ofSigner === undefined) this.bySigner.set(signerKey, new Map([[id, entry]]));
    else ofSigner.set(id, entry);
    if (this.seen.size > this.limits.seenMax) {
      const [oldest] = this.seen.keys();
      if (oldest !== undefined) this.forget(oldest);
    }
  }

  /**
   * Registers an envelope that is about to be submitted at this member. Submitting the same envelope twice returns the
   * same submission.
   */
  open(envelope: Envelope): Submission {
    this.track(envelope);
    return this.submissions.getOrInsertComputed(envelope.id, () => new OpenSubmission(envelope));
  }

  /** Forgets a rejected envelope, and resolves its waiters with undefined. */
  drop(id: Digest): void {
    this.forget(id);
    const submission = this.submissions.get(id);
    this.submissions.delete(id);
    if (submission !== undefined) this.settle(submission, undefined);
  }

  /**
   * Calls the listener once, when the submission ends. The listener receives true only if the envelope is executed after
   * this call. It does not count as a waiting caller.
   */
  onEnded({ envelope }: Submission, listener: (isExecuted: boolean) => void): void {
    const open = this.submissions.get(envelope.id);
    if (open === undefined) listener(false);
    else open.listeners.push(listener);
  }

  /** False if the limit of waiting callers is reached. */
  get hasRoomForWaiter(): boolean {
    return this.waiting < this.limits.waitersMax;
  }

  /**
   * Resolves when the submission is executed. Resolves with undefined if the submission is dropped, or if the monotonic
   * clock passes `untilMs` first (see `sweep`).
   */
  executionOf(submission: Submission, untilMs: number): Promise<ExecutedEnvelope | undefined> {
    const open = this.submissions.get(submission.envelope.id);
    if (submission.executed !== undefined || open === undefined || !this.hasRoomForWaiter)
      return Promise.resolve(submission.executed);
    return new Promise((settle) => {
      open.waiters.add({ untilMs, settle });
      this.waiting++;
    });
  }

  /**
   * Resolves the waiters of the envelopes in an executed block. `durationsMs` contains the duration of each envelope,
   * or DURATION_UNKNOWN.
   */
  onCommitted(block: CommittedBlock, durationsMs: readonly number[]): void {
    let start = 0;
    let sum = 0;
    let known = 0;
    for (const [envelopeIndex, { id, summary }] of (block.batch?.envelopes ?? []).entries()) {
      const end = start + summary.count;
      const duration = durationsMs[envelopeIndex] ?? DURATION_UNKNOWN;
      const durationMs = duration === DURATION_UNKNOWN ? undefined : duration;
      if (durationMs !== undefined) {
        sum += durationMs;
        known++;
      }
      this.forget(id);
      const submission = this.submissions.get(id);
      if (submission !== undefined) {
        const from = start;
        const changes = block.changes
          .filter(({ request }) => request >= from && request < end)
          .map((change) => ({ ...change, request: change.request - from }));
        const outcomes = block.outcomes.subarray(start, end);
        submission.executed = { block, envelopeIndex, outcomes, durationMs, changes };
        this.submissions.delete(id);
        this.settle(submission, submission.executed);
      }
      start = end;
    }
    if (known > 0) this.estimate = average(this.estimate, sum / known);
  }

  /**
   * Resolves each timed-out waiter with undefined. Also removes expired submissions that have no waiters, because such
   * a submission may never be executed. Call this periodically; that is cheaper than one timer per waiter.
   *
   * `nowMs` is the monotonic time, for the waiters' timeouts. `time` is the current time, for the requests' deadlines.
   */
  sweep(nowMs: number, time: Millis): void {
    for (const [id, submission] of this.submissions) {
      for (const waiter of submission.waiters) {
        if (waiter.untilMs > nowMs) continue;
        submission.waiters.delete(waiter);
        this.waiting--;
        waiter.settle(undefined);
      }
      if (submission.waiters.size > 0 || submission.expiresAt >= time) continue;
      this.submissions.delete(id);
      this.settle(submission, undefined);
    }
  }

  /** Resolves every waiter with undefined. Called when the member stops. */
  close(): void {
    for (const submission of this.submissions.values()) this.settle(submission, undefined);
  }

  /** Returns the tracked envelopes, oldest first. Some of them may no longer be in the pool. */
  oldest(): Iterable<SeenEnvelope & { readonly signerKey: string }> {
    return this.seen.values();
  }

  /** Returns the signer's envelopes that contain the nonce, in order of arrival. */
  find({ signerKey, nonce, acceptedView }: ProposalKey): SeenEnvelope[] {
    const found: SeenEnvelope[] = [];
    for (const entry of this.bySigner.get(signerKey)?.values() ?? []) {
      const inside = nonce >= entry.firstNonce && nonce < entry.firstNonce + BigInt(entry.count);
      if (inside && entry.acceptedView === acceptedView) found.push(entry);
    }
    return found;
  }

  private settle(submission: OpenSubmission, executed: ExecutedEnvelope | undefined): void {
    this.waiting -= submission.waiters.size;
    for (const waiter of submission.waiters) waiter.settle(executed);
    submission.waiters.clear();
    for (const listener of submission.listeners.splice(0)) listener(executed !== undefined);
  }

  private forget(id: Digest): void {
    const entry = this.seen.get(id);
    if (entry === undefined) return;
    this.seen.delete(id);
    const ofSigner = this.bySigner.get(entry.signerKey);
    ofSigner?.delete(id);
    if (ofSigner?.size === 0) this.bySigner.delete(entry.signerKey);
  }
}

const average = (before: number | undefined, newest: number): number =>
  before === undefined ? newest : before + (newest - before) * NEWEST_SHARE;
