import type { ReplicaConfig, ReplicaState } from '@concordat/consensus';
import { evidenceEpoch, type Equivocation, type Evidence } from '@concordat/evidence';
import {
  contradict,
  type Committee,
  type EngineName,
  type MemberIndex,
  type StatementVerifier,
} from '@concordat/protocol';
import type { EpochHistory } from '../world/epoch-history';
import type { Blame, Checker, Seat } from '../watch';

/**
 * The number of slots that an engine may keep in memory in addition to its window. HotStuff needs extra slots for
 * blocks that it may still use: blocks on the branches of failed views, and blocks whose parent is unknown.
 */
const BRANCHES_MAX: Readonly<Record<EngineName, number>> = { pbft: 0, hotstuff: 128 };

/**
 * Checks that evidence is valid and accuses only Byzantine members, that memory stays within its bounds, and that views
 * never decrease.
 */
export class ConductChecker implements Checker {
  private readonly views = new Map<MemberIndex, number>();
  private readonly committees = new Map<MemberIndex, Committee>();
  /** The newest proof that any correct member has against each accused node. */
  readonly proofs = new Map<MemberIndex, Evidence>();

  constructor(
    private readonly blame: Blame,
    private readonly isCorrect: (member: MemberIndex) => boolean,
    private readonly verify: StatementVerifier,
    private readonly history: EpochHistory,
    private readonly limits?: Pick<ReplicaConfig, 'poolEnvelopesMax' | 'poolBytesMax' | 'batchSize'>,
  ) {}

  accused(member: MemberIndex, evidence: Evidence): void {
    const { accused } = evidence;
    const node = this.history.nodeAt(evidenceEpoch(evidence), accused);
    if (node !== undefined) this.proofs.set(node, evidence);
    if (node === undefined || this.isCorrect(node))
      this.blame('framing', member, `accuses member ${String(accused)}, which is correct`);
    if (evidence.kind === 'equivocation' && !this.proves(evidence)) {
      this.blame('evidence', member, `its proof against member ${String(accused)} proves nothing`);
    }
  }

  /** The nodes against which some correct member has a proof. */
  get accusedMembers(): ReadonlySet<MemberIndex> {
    return new Set(this.proofs.keys());
  }

  began(member: MemberIndex, { committee }: Seat): void {
    this.views.delete(member);
    this.committees.set(member, committee);
  }

  inspected(member: MemberIndex, state: ReplicaState): void {
    const { windowSize, members, engine } = (this.committees.get(member) ?? this.history.epochs.newest).table;
    if (state.slots > 3 * windowSize + BRANCHES_MAX[engine]) {
      this.blame('bounds', member, `${String(state.slots)} slots with a window of ${String(windowSize)}`);
    }
    this.checkPool(member, state, windowSize);
    if (state.peers.length > members.length)
      this.blame('bounds', member, `remembers ${String(state.peers.length)} peers`);
    if (state.promisedView < state.view) {
      this.blame('views', member, `is in view ${String(state.view)} and promised only ${String(state.promisedView)}`);
    }
    const before = this.views.get(member) ?? 0;
    if (state.promisedView < before) {
      this.blame('views', member, `promised view ${String(before)} before, now ${String(state.promisedView)}`);
    }
    this.views.set(member, state.promisedView);
  }

  private checkPool(member: MemberIndex, { poolEnvelopes, poolBytes }: ReplicaState, windowSize: number): void {
    if (this.limits === undefined) return;
    const { poolEnvelopesMax, poolBytesMax, batchSize } = this.limits;
    // A lagging member also holds the proposals of one window on each side of its stable checkpoint (Spec §3.6).
    if (poolEnvelopes > poolEnvelopesMax + 2 * windowSize * batchSize || poolBytes > poolBytesMax)
      this.blame('bounds', member, `${String(poolEnvelopes)} envelopes of ${String(poolBytes)} bytes in its pool`);
  }

  private proves({ accused, first, second }: Equivocation): boolean {
    const [a, b] = [first.statement, second.statement];
    return (
      contradict(a, b) && a.sender === accused && this.verify(a, first.signature) && this.verify(b, second.signature)
    );
  }
}
