import { DEFAULT_REPLICA_CONFIG, type CommittedBlock } from '@concordat/consensus';
import {
  asciiBytes,
  type Authentic,
  type Digest,
  type EngineName,
  type MemberIndex,
  type Millis,
  type Priority,
  type Signed,
} from '@concordat/protocol';
import { Cluster, quickHash, Random, START } from '../index';
import { stubKey } from '../keys/stub-keys';
import type { Checker } from '../watch';
import { STEADY } from './steady-load';

/** The swarm of a burst. */
export interface BurstSwarm {
  readonly engine: EngineName;
  /** The bandwidth of each member's link, in Mbit/s. */
  readonly megabits: readonly number[];
  readonly roundTripMs?: number;
}

/** The envelopes of one client. By default, each has four values of 60 kB, which is how the client packs them. */
export interface BurstLoad {
  readonly envelopes?: number;
  readonly values?: number;
  readonly valueBytes?: number;
  readonly priority?: Priority;
}

const BYTES_PER_MS_AND_MEGABIT = 125;
const RETRY_MS = 500;
const DEADLINE_MS = 60_000;

/** A test fixture: clients that submit many large envelopes at once, to members with limited links. */
export class Burst implements Checker {
  readonly cluster: Cluster;
  /** The number of times that a member has given up on a view. */
  viewsLeft = 0;
  /** The bytes that the other members have sent to each member. */
  private readonly bytesTo: number[];
  /** The member of each undecided envelope. */
  private readonly open = new Map<Digest, number>();
  private readonly random = new Random(1);
  private payloadBytes = 0;

  constructor({ engine, megabits, roundTripMs = 2 }: BurstSwarm) {
    this.bytesTo = megabits.map(() => 0);
    const options = {
      ...STEADY,
      engine,
      members: megabits.length,
      f: Math.floor((megabits.length - 1) / 3),
      roundTripMs,
      distancesMs: megabits.map(() => roundTripMs),
      // A constant latency keeps the packets of a link in order.
      network: { ...STEADY.network, latencyMinMs: roundTripMs / 2, latencyMaxMs: roundTripMs / 2 },
      replica: DEFAULT_REPLICA_CONFIG,
      waitMaxMs: Infinity,
    };
    this.cluster = new Cluster(1, options, quickHash, [this]);
    this.limit(megabits);
    this.cluster.start();
    this.run(1_000);
  }

  /** The most bytes that any member was sent, relative to the payload. */
  get amplification(): number {
    return Math.max(...this.bytesTo) / this.payloadBytes;
  }

  /** Sets the bandwidth of each member's link, in Mbit/s. */
  limit(megabits: readonly number[]): void {
    for (const [member, each] of megabits.entries())
      this.cluster.network.brokerLinks.limit(member, each * BYTES_PER_MS_AND_MEGABIT);
  }

  /** Submits the envelopes of a new client to a member, and returns their ids. */
  submit(member: number, load: BurstLoad = {}): Digest[] {
    const { envelopes = 1, values = 4, valueBytes = 60_000, priority = 'normal' } = load;
    const { signatures, elapsedMs } = this.cluster;
    const signer = { kind: 'client', publicKey: signatures.addClient(stubKey(quickHash, this.random)) } as const;
    const request = {
      expiresAt: (START + Math.floor(elapsedMs) + DEADLINE_MS) as Millis,
      category: 'general',
      priority,
      proposer: '',
      value: asciiBytes(JSON.stringify('x'.repeat(valueBytes))),
      metadata: new Uint8Array(0),
    } as const;
    const requests = Array.from({ length: values }, () => request);
    this.payloadBytes += envelopes * values * valueBytes;
    return Array.from({ length: envelopes }, (_, index) => {
      const envelope = signatures.signEnvelope({ signer, firstNonce: BigInt(index * values + 1), requests });
      this.open.set(envelope.id, member);
      this.cluster.submit(member, envelope);
      return envelope.id;
    });
  }

  run(forMs: number): void {
    this.cluster.runUntil(this.cluster.elapsedMs + forMs);
  }

  /** Runs until these envelopes, or all, are decided at their members. Returns the time that this took. */
  finish(ids?: readonly Digest[]): number {
    const { cluster, open } = this;
    const startMs = cluster.elapsedMs;
    cluster.runUntil(startMs + DEADLINE_MS, () => ids?.every((id) => !open.has(id)) ?? open.size === 0);
    expect(cluster.violations).toEqual([]);
    return cluster.elapsedMs - startMs;
  }

  sent(_from: MemberIndex, to: MemberIndex, message: Signed): void {
    this.bytesTo[to] = (this.bytesTo[to] ?? 0) + this.cluster.messageVerifier.packetOf(message).length;
  }

  signed(_member: MemberIndex, { kind }: Signed): void {
    if (kind === 'viewChange' || kind === 'timeout') this.viewsLeft++;
  }

  /** A client retries if the member's pool is full. */
  turnedAway(member: MemberIndex, envelope: Authentic): void {
    this.cluster.submit(member, envelope, RETRY_MS);
  }

  acknowledged(member: MemberIndex, { batch }: CommittedBlock): void {
    for (const { id } of batch?.envelopes ?? []) if (this.open.get(id) === member) this.open.delete(id);
  }
}
