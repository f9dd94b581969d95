import { sharedStateModule } from '@concordat/modules';
import { toBase64Url, type Committee, type Hash } from '@concordat/protocol';
import {
  createReadGate,
  statementBytes,
  statementContent,
  type OwnStatement,
  type ReadBasis,
  type ReadQuestion,
  type ReadStatement,
} from '@concordat/shared-state';
import type { Random } from '../random';
import type { Cluster } from '../world/cluster';
import { nodeName } from '../world/epoch-history';
import type { SimulatedMember } from '../world/member';
import { noReads, type ReadCounts } from './reach';

/** A member checks its barrier every `POLL_MS`, for at most `BARRIER_WAIT_MS`. */
const POLL_MS = 2;
const BARRIER_WAIT_MS = 30;

/** What all parties of unordered reads share: links, timers, signatures, and a correct member's way to answer. */
export class ReadStage {
  readonly counts: ReadCounts = noReads();
  readonly liars: readonly SimulatedMember[];

  constructor(
    readonly cluster: Cluster,
    readonly random: Random,
    readonly hash: Hash,
  ) {
    this.liars = cluster.options.liars.map(({ member }) => cluster.member(member));
  }

  basisOf(committee: Committee): ReadBasis {
    return { ...this.cluster.signatures.basis, committee };
  }

  /** Runs a callback in a member's current process. A pause delays the callback, and a crash cancels it. */
  later({ index, life, isUp }: SimulatedMember, delayMs: number, run: () => void): void {
    if (isUp) this.cluster.queue.schedule(delayMs, { kind: 'timer', member: index, life, run });
  }

  /** Sends a message over the faulty network. */
  send(from: SimulatedMember, to: SimulatedMember, onArrival: () => void): void {
    const delayMs = this.cluster.network.delayOfCall(from.index, to.index, this.random);
    if (delayMs !== 'lost') this.later(to, delayMs, onArrival);
  }

  /** Answers questions by the production rules. Passes undefined to `done` if the member cannot answer. */
  answer(
    member: SimulatedMember,
    questions: readonly ReadQuestion[],
    done: (own: OwnStatement | undefined) => void,
  ): void {
    const { runtime } = member;
    if (runtime === undefined) return;
    const { replica, committee } = runtime;
    this.afterBarrier(member, (isReached) => {
      if (!isReached) {
        done(undefined);
        return;
      }
      const view = replica.moduleView(sharedStateModule);
      const evaluations = view.evaluate(questions);
      const statement = this.sign(member, committee, questions, view.revision, evaluations);
      done(statement && { statement, evaluations });
    });
  }

  /** Waits for a member's read barrier. Passes false to `done` if the member must not respond. */
  afterBarrier(member: SimulatedMember, done: (isReached: boolean) => void): void {
    const { counts } = this;
    const replica = member.runtime?.replica;
    if (replica === undefined) return;
    const gate = createReadGate(() => member.engine ?? replica);
    const poll = (waitedMs: number): void => {
      const verdict = gate();
      if (verdict === 'answer') {
        if (waitedMs > 0) counts.signed_after_waiting++;
        if (member.life > 1) counts.signed_after_restart++;
        done(true);
      } else if (verdict === 'wait' && waitedMs < BARRIER_WAIT_MS) {
        this.later(member, POLL_MS, () => poll(waitedMs + POLL_MS));
      } else {
        if (verdict === 'wait') counts.barrier_not_reached++;
        else if (replica.state().boundary > 0) counts.refused_at_boundary++;
        done(false);
      }
    };
    poll(0);
  }

  /** Signs a statement. Returns undefined if the node has no key in the committee. */
  sign(
    { index }: SimulatedMember,
    committee: Committee,
    questions: readonly ReadQuestion[],
    revision: number,
    evaluations: OwnStatement['evaluations'],
  ): ReadStatement | undefined {
    const { keys, signatures } = this.cluster;
    const key = keys[index]?.in(committee);
    if (key === undefined) return undefined;
    const content = statementContent(this.hash, questions, revision, evaluations);
    const signature = signatures.signBytes(key, statementBytes(this.basisOf(committee), content));
    return { ...content, node_id: nodeName(index), signature: toBase64Url(signature) };
  }
}
