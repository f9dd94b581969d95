import { DEFAULT_REPLICA_CONFIG, type CommittedBlock } from '@concordat/consensus';
import {
  asciiBytes,
  type Authentic,
  type Digest,
  type EngineName,
  type MemberIndex,
  type MessageKind,
  type Millis,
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

/** A client packs four such values into one envelope. */
const VALUE_BYTES = 60_000;
const VALUES_PER_ENVELOPE = 4;
const BYTES_PER_MS_AND_MEGABIT = 125;
const RETRY_MS = 500;
const DEADLINE_MS = 60_000;

/** A test fixture: clients that submit many large envelopes at once, to members with limited links. */
export class Burst implements Checker {
  readonly cluster: Cluster;
  /** The bytes that the other members have sent to each member, by message kind. */
  readonly bytesTo: Map<MessageKind, number>[];
  /** The number of times that each member has given up on a view. */
  readonly viewsLeft: number[];
  /** The time that each decided envelope took. */
  readonly latenciesMs = new Map<Digest, number>();
  private readonly open = new Map<Digest, { readonly member: number; readonly sinceMs: number }>();
  private readonly random = new Random(1);
  private payloadBytes = 0;

  constructor({ engine, megabits, roundTripMs = 2 }: BurstSwarm) {
    this.bytesTo = megabits.map(() => new Map<MessageKind, number>());
    this.viewsLeft = megabits.map(() => 0);
    // A constant latency keeps the packets of a link in order.
    const network = { ...STEADY.network, latencyMinMs: roundTripMs / 2, latencyMaxMs: roundTripMs / 2 };
    const distances = { roundTripMs, distancesMs: megabits.map(() => roundTripMs) };
    const options = { ...STEADY, ...distances, engine, network, replica: DEFAULT_REPLICA_CONFIG, waitMaxMs: Infinity };
    this.cluster = new Cluster(1, options, quickHash, [this]);
    for (const [member, each] of megabits.entries())
      this.cluster.network.brokerLinks.limit(member, each * BYTES_PER_MS_AND_MEGABIT);
    this.cluster.start();
    this.cluster.runUntil(1_000);
  }

  /** The most bytes that any member was sent, relative to the payload. */
  get amplification(): number {
    const totals = this.bytesTo.map((kinds) => [...kinds.values()].reduce((sum, bytes) => sum + bytes, 0));
    return Math.max(...totals) / this.payloadBytes;
  }

  /** Submits the envelopes of a new client to a member, and returns their ids. */
  submit(member: number, count: number, valueBytes = VALUE_BYTES): Digest[] {
    const { cluster } = this;
    const signer = {
      kind: 'client',
      publicKey: cluster.signatures.addClient(stubKey(quickHash, this.random)),
    } as const;
    const request = {
      expiresAt: (START + Math.floor(cluster.elapsedMs) + DEADLINE_MS) as Millis,
      category: 'general',
      priority: 'normal',
      proposer: '',
      value: asciiBytes(JSON.stringify('x'.repeat(valueBytes))),
      metadata: new Uint8Array(0),
    } as const;
    this.payloadBytes += count * VALUES_PER_ENVELOPE * valueBytes;
    const requests = Array.from({ length: VALUES_PER_ENVELOPE }, () => request);
    return Array.from({ length: count }, (_, index) => {
      const envelope = cluster.signatures.signEnvelope({
        signer,
        firstNonce: BigInt(index * requests.length + 1),
        requests,
      });
      this.open.set(envelope.id, { member, sinceMs: cluster.elapsedMs });
      cluster.submit(member, envelope);
      return envelope.id;
    });
  }

  /** Runs until every envelope is decided at its member, and returns the time that this took. */
  finish(): number {
    const { cluster } = this;
    const startMs = cluster.elapsedMs;
    cluster.runUntil(startMs + DEADLINE_MS, () => this.open.size === 0);
    expect(cluster.violations).toEqual([]);
    return cluster.elapsedMs - startMs;
  }

  sent(_from: MemberIndex, to: MemberIndex, message: Signed): void {
    const kinds = this.bytesTo[to];
    kinds?.set(message.kind, (kinds.get(message.kind) ?? 0) + this.cluster.messageVerifier.packetOf(message).length);
  }

  signed(member: MemberIndex, { kind }: Signed): void {
    if (kind === 'viewChange' || kind === 'timeout') this.viewsLeft[member] = (this.viewsLeft[member] ?? 0) + 1;
  }

  /** A client retries if the member's pool is full. */
  turnedAway(member: MemberIndex, envelope: Authentic): void {
    this.cluster.submit(member, envelope, RETRY_MS);
  }

  acknowledged(member: MemberIndex, { batch }: CommittedBlock): void {
    for (const { id } of batch?.envelopes ?? []) {
      const open = this.open.get(id);
      if (open?.member !== member) continue;
      this.open.delete(id);
      this.latenciesMs.set(id, this.cluster.elapsedMs - open.sinceMs);
    }
  }
}
