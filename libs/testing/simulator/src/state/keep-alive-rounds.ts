import { sharedStateModule } from '@concordat/modules';
import { toBase64Url, type Committee } from '@concordat/protocol';
import {
  acknowledgementBytes,
  isAcknowledged,
  signKeepAlive,
  verifyKeepAlive,
  type Acknowledgement,
  type VerifiedKeepAlive,
} from '@concordat/shared-state';
import type { StateChecker } from '../checkers/shared-state';
import type { SimulatedKey } from '../keys/key-scheme';
import type { ReadStage } from '../reads/read-stage';
import { nodeName } from '../world/epoch-history';
import type { SimulatedMember } from '../world/member';
import { isProlonged, type LeaseCounters } from './lease-counters';
import type { Acting } from './state-handler';

const TIMEOUT_MS = 60;
const DEADLINE_MS = 10_000;
/** The interval at which a withheld keep-alive is delivered. It is a little shorter than every ttl. */
const DELIVER_MS = 400;

/** The keep-alives for one lease that a Byzantine member has not yet delivered to its victim. */
interface Withheld {
  readonly keepAlives: VerifiedKeepAlive[];
  dueMs: number;
}

/**
 * Carries the holders' keep-alives to the members. Byzantine members acknowledge all of them. As the asking member, they
 * omit one correct member, which then either votes too early, or receives the keep-alives much later.
 */
export class KeepAliveRounds {
  /** The numbers of keep-alives that a quorum acknowledged, and of withheld ones that were delivered. */
  readonly counts = { keptAlive: 0, withheld: 0 };
  private readonly withheld = new Map<number, Withheld>();
  private counter = 0;

  constructor(
    private readonly stage: ReadStage,
    private readonly counters: LeaseCounters,
    private readonly checker: StateChecker,
  ) {}

  /** Sends one keep-alive. Returns false if the renewal has to be ordered. */
  *renew(key: SimulatedKey, lease: number, ttlMs: number): Acting<boolean> {
    const { stage } = this;
    const { cluster, random, liars } = stage;
    const askedMs = cluster.elapsedMs;
    const asker = liars.find(({ isUp }) => isUp && random.chance(0.9)) ?? random.pick(cluster.members);
    // The holder accepts the asking member's epoch, even if it has ended, so only the members' rules protect it.
    const committee = asker.runtime?.committee;
    if (committee === undefined) return false;
    const basis = stage.basisOf(committee);
    const signer = { ...key, sign: (bytes: Uint8Array) => cluster.signatures.signBytes(key, bytes) };
    const terms = { leases: [lease], counter: ++this.counter, expires_at: Math.floor(askedMs) + DEADLINE_MS };
    const verified = verifyKeepAlive(basis, signKeepAlive(basis, signer, terms)) as VerifiedKeepAlive;
    const victim = liars.includes(asker) ? this.withhold(lease, verified) : undefined;
    const received: Acknowledgement[] = [];
    for (const member of cluster.members.filter((each) => each !== victim))
      stage.send(asker, member, () =>
        this.acknowledge(member, committee, verified, (own) => stage.send(member, asker, () => received.push(own))),
      );
    while (!isAcknowledged(basis, verified.keepAlive, received)) {
      if (cluster.elapsedMs >= askedMs + TIMEOUT_MS) return false;
      yield;
    }
    this.counts.keptAlive++;
    this.checker.keptAlive(lease, askedMs + ttlMs);
    return true;
  }

  /** Delivers the withheld keep-alives that are due. */
  tick(): void {
    const { stage } = this;
    const nowMs = stage.cluster.elapsedMs;
    for (const [lease, withheld] of this.withheld) {
      const victim = this.victimOf(lease);
      const committee = victim.runtime?.committee;
      const keepAlive = nowMs < withheld.dueMs ? undefined : withheld.keepAlives.shift();
      if (keepAlive === undefined || committee === undefined) continue;
      withheld.dueMs = nowMs + DELIVER_MS;
      this.counts.withheld++;
      stage.later(victim, 0, () => this.acknowledge(victim, committee, keepAlive, () => undefined));
    }
  }

  private withhold(lease: number, keepAlive: VerifiedKeepAlive): SimulatedMember {
    const withheld = this.withheld.get(lease) ?? { keepAlives: [], dueMs: 0 };
    withheld.keepAlives.push(keepAlive);
    if (isProlonged(lease)) this.withheld.set(lease, withheld);
    return this.victimOf(lease);
  }

  private victimOf(lease: number): SimulatedMember {
    const { correctMembers } = this.stage.cluster;
    return correctMembers[lease % correctMembers.length] as SimulatedMember;
  }

  private acknowledge(
    member: SimulatedMember,
    committee: Committee,
    keepAlive: VerifiedKeepAlive,
    reply: (own: Acknowledgement) => void,
  ): void {
    const { stage } = this;
    const { cluster } = stage;
    const { runtime, index } = member;
    const key = cluster.keys[index]?.in(committee);
    if (key === undefined) return;
    const sign = (): void => {
      const digests = [keepAlive.digest];
      const signature = cluster.signatures.signBytes(key, acknowledgementBytes(stage.basisOf(committee), digests));
      reply({ node_id: nodeName(index), digests, signature: toBase64Url(signature) });
    };
    if (stage.liars.includes(member)) sign();
    else if (runtime?.committee.hash === committee.hash)
      stage.afterBarrier(member, (isReached) => {
        const input = { view: runtime.replica.moduleView(sharedStateModule), committee, nowMs: cluster.elapsedMs };
        if (isReached && this.counters.processOf(member).voter.accept(input, keepAlive, input.nowMs)) sign();
      });
  }
}
