import { DEFAULT_REPLICA_CONFIG, type CommittedBlock } from '@concordat/consensus';
import { PROTOCOL_VERSION, type Digest, type MemberIndex, type Signed } from '@concordat/protocol';
import { CALM, Cluster, quickHash, Random, START, Workload, type ScheduleOptions } from '../index';
import type { Checker } from '../watch';

/** A swarm with the default timeouts, on a network that is slow enough to keep the runs short. */
export const STEADY: ScheduleOptions = {
  ...CALM,
  protocol: PROTOCOL_VERSION,
  checkpointInterval: 32,
  windowSize: 64,
  network: { ...CALM.network, latencyMinMs: 3, latencyMaxMs: 7 },
  // A member takes the shortest of three round trips.
  roundTripMs: 8,
  disk: { ...CALM.disk, segmentRecordsMax: 10_000 },
  replica: { ...DEFAULT_REPLICA_CONFIG, batchSize: 40 },
};

/** A test fixture: clients that each send their next request as soon as their member has decided the previous one. */
export class SteadyLoad implements Checker {
  readonly cluster: Cluster;
  /** The number of times that a correct member has given up on a view. */
  viewsLeft = 0;
  private readonly workload: Workload;
  private readonly open = new Map<Digest, number>();
  private decided = 0;

  /** `clients` lists the member of each client. */
  constructor(options: Partial<ScheduleOptions>, clients: readonly number[], seed = 1) {
    this.cluster = new Cluster(seed, { ...STEADY, ...options }, quickHash, [this]);
    this.workload = new Workload(quickHash, new Random(seed), this.cluster.signatures, START, STEADY.workload);
    this.cluster.start();
    for (const member of clients) this.open.set(this.submit(member), member);
  }

  /** Submits one request, which no other request follows. */
  submit(member: number): Digest {
    const envelope = this.workload.ofClient(this.cluster.elapsedMs, { text: 'steady' });
    this.cluster.submit(member, envelope, 1);
    return envelope.id;
  }

  /** Returns the number of requests that the clients complete in this time. */
  run(forMs: number): number {
    this.decided = 0;
    this.cluster.runUntil(this.cluster.elapsedMs + forMs);
    expect(this.cluster.violations).toEqual([]);
    return this.decided;
  }

  signed(_member: MemberIndex, { kind }: Signed): void {
    if (kind === 'viewChange' || kind === 'timeout') this.viewsLeft++;
  }

  acknowledged(member: MemberIndex, { batch }: CommittedBlock): void {
    for (const { id } of batch?.envelopes ?? []) {
      if (this.open.get(id) !== member) continue;
      this.open.delete(id);
      this.decided++;
      this.open.set(this.submit(member), member);
    }
  }
}

/** Returns the throughput from 5 s after the attack begins, relative to that with the attackers down. */
export function shareKept(
  options: Partial<ScheduleOptions>,
  clients: number[],
  attack?: (load: SteadyLoad) => void,
): number {
  const attacked = new SteadyLoad({ ...options, waitMaxMs: 2_000 }, clients);
  attack?.(attacked);
  attacked.run(5_000);
  attacked.cluster.waits.onStable();
  const down = new SteadyLoad({ ...options, liars: [], extendsTimeouts: false }, clients);
  for (const { member } of options.liars ?? [{ member: 0 }]) down.cluster.crash(member, 'for-good');
  down.run(2_000);
  const share = attacked.run(2_000) / down.run(2_000);
  expect(attacked.cluster.members.every(({ isUp }) => isUp)).toBe(true);
  return share;
}
