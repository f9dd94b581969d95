import {
  committeeOf,
  isRejection,
  OBSERVER,
  type Authentic,
  type Epochs,
  type MemberIndex,
  type Millis,
  type Rejection,
  type Verified,
} from '@concordat/protocol';
import type { HostConfig } from './config';
import type { HostStoppedError } from './halt';
import type { EpochRuntime, HostObserver, Lane, Sized } from './ports';
import { FairQueue, Fifo } from './queues';

/** Called once for a submitted envelope: with nothing when it is in the pool, else with the reason, or with an error where that is not known. */
export type Answer = (outcome?: Rejection | HostStoppedError) => void;

/** An envelope of this member's own gateway. */
export interface SubmittedEnvelope {
  readonly kind: 'submit';
  readonly at: Millis;
  readonly envelope: Authentic;
  readonly answer: Answer;
}

/** What waits for its step. `at`: when it arrived, by the clock that never goes back. */
export type Arrival<Packet> =
  /** Sealed here, and durable unless it is a proposal. */
  | { readonly kind: 'own'; readonly message: Verified }
  | { readonly kind: 'packet'; readonly at: Millis; readonly from: MemberIndex; readonly packet: Packet }
  | SubmittedEnvelope;

/**
 * What arrived in one epoch and was not stepped yet, bounded per member. First this member's own votes, then consensus, then
 * requests; while both wait, one of the client lane follows so many of the consensus lane, so that neither starves.
 */
export class Inbox<Packet extends Sized> {
  private readonly own = new Fifo<Arrival<Packet>>();
  private readonly lanes: Readonly<Record<Lane, FairQueue<Arrival<Packet>>>>;
  private consensusInRow = 0;

  constructor(
    private readonly runtime: EpochRuntime<Packet>,
    private readonly epochs: Epochs,
    private readonly config: HostConfig,
    private readonly observer: HostObserver,
  ) {
    const ofMember = { itemsMax: config.inboxPerMemberMessagesMax, bytesMax: config.inboxPerMemberBytesMax };
    const ofGateway = { itemsMax: config.submitsMax, bytesMax: config.submitBytesMax };
    this.lanes = {
      consensus: new FairQueue(() => ofMember),
      client: new FairQueue((member) => (member === runtime.self ? ofGateway : ofMember)),
    };
  }

  get size(): number {
    return this.own.size + this.lanes.consensus.size + this.lanes.client.size;
  }

  /** True while a message that this member sealed itself waits. */
  get hasOwn(): boolean {
    return this.own.size > 0;
  }

  /** Bounded by what the replica voted and the disk has taken. */
  pushOwn(message: Verified): void {
    this.own.push({ kind: 'own', message });
  }

  /** Judges a packet by its header alone, which costs no signature check. The newest is dropped when its sender's share is full. */
  pushPacket(packet: Packet, via: MemberIndex | undefined, at: Millis): void {
    const { runtime, observer } = this;
    const statement = runtime.headerOf(packet);
    if (isRejection(statement)) {
      observer.rejected?.(statement, via);
      return;
    }
    const { kind, epoch, sender } = statement;
    const isOfThisEpoch = epoch === runtime.committee.epoch;
    // The replica has each of its own messages since it was durable. A block alone leaves before that: a leader that crashed in
    // between gets it from the others, and without it could neither vote for the blocks on it nor execute it.
    if (isOfThisEpoch && sender === runtime.self && kind !== 'proposal') return;
    observer.received?.(kind, packet.length);
    const judge = committeeOf(this.epochs, runtime.committee, statement);
    if (isRejection(judge)) {
      observer.rejected?.(judge, sender);
      return;
    }
    const from = via ?? (isOfThisEpoch ? sender : OBSERVER);
    const lane = kind === 'requests' ? 'client' : 'consensus';
    if (!this.lanes[lane].push(from, { kind: 'packet', at, from, packet }, packet.length))
      observer.overflowed?.(lane, from);
  }

  /** False when as much waits of this member's own gateway as may. */
  pushSubmission(submission: SubmittedEnvelope): boolean {
    return this.lanes.client.push(this.runtime.self, submission, submission.envelope.bytes.length);
  }

  /** The next one; undefined when nothing waits. */
  take(): Arrival<Packet> | undefined {
    const own = this.own.shift();
    if (own !== undefined) return own;
    const { consensus, client } = this.lanes;
    const clientsTurn = client.size > 0 && this.consensusInRow >= this.config.consensusPerClient;
    if (consensus.size === 0 || clientsTurn) {
      this.consensusInRow = 0;
      return client.take();
    }
    this.consensusInRow++;
    return consensus.take();
  }

  /** Drops all messages, and gives back the envelopes whose clients wait for an answer, in their order. */
  clear(): SubmittedEnvelope[] {
    const submissions: SubmittedEnvelope[] = [];
    for (let arrival = this.take(); arrival !== undefined; arrival = this.take())
      if (arrival.kind === 'submit') submissions.push(arrival);
    return submissions;
  }
}
