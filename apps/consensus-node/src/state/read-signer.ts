import { nativeHash } from '@concordat/crypto';
import type { Committee, Digest } from '@concordat/protocol';
import {
  type Attestation,
  createReadGate,
  type OwnStatement,
  type ReadingReplica,
  type ReadQuestion,
  statementBytes,
  statementContent,
  type StateView,
} from '@concordat/shared-state';
import { isOfMember, type Job } from '../load/call-queue';
import { type MemberLoad } from '../load/member-load';

/** The dependencies of a ReadSigner. */
export interface ReadSignerPorts {
  readonly swarmId: Digest;
  readonly load: MemberLoad;
  readonly committee: () => Committee;
  readonly replica: () => ReadingReplica;
  /** Returns false before the host has started, and after it has stopped or halted. */
  readonly isRunning: () => boolean;
  readonly view: () => Pick<StateView, 'revision' | 'evaluate'>;
  readonly sign: (bytes: Uint8Array) => Attestation | undefined;
  /** Orders a request that changes nothing, unless other requests wait to be ordered. Never rejects. */
  readonly fillSequence: () => Promise<unknown>;
}

/** How long a read waits until the member has executed the batches for which it has voted. */
export const BARRIER_WAIT_MS = 500;
/** The maximum number of rounds that wait for execution. Beyond it, only the rounds of members may wait. */
export const BARRIER_WAITERS_MAX = 4_096;

/** Signs this member's answers to unordered reads (Spec §14.10). It writes nothing to disk. */
export class ReadSigner {
  private readonly waiters = new Set<() => void>();
  private filling: Promise<unknown> | undefined;

  constructor(private readonly ports: ReadSignerPorts) {}

  /** Waits for the read barrier, and answers the questions. Resolves with undefined if this member cannot answer. */
  async answer(
    epoch: number,
    questions: readonly ReadQuestion[],
    job: Job = this.ports.load.job,
  ): Promise<OwnStatement | undefined> {
    const { swarmId, sign } = this.ports;
    const committee = this.ports.committee();
    if (committee.epoch !== epoch) return undefined;
    return this.afterBarrier(() => {
      this.ports.load.code.checkRound(
        questions.flatMap(({ reads }) => reads),
        job,
      );
      const view = this.ports.view();
      const evaluations = view.evaluate(questions);
      const content = statementContent(nativeHash, questions, view.revision, evaluations);
      const attestation = sign(statementBytes({ hash: nativeHash, swarmId, committee }, content));
      return attestation && { statement: { ...content, ...attestation }, evaluations };
    }, job);
  }

  /** Waits for the read barrier, and calls `respond` in a step of `job`. Resolves with undefined if it must not. */
  async afterBarrier<T>(respond: () => T, job = this.ports.load.job, waitMs = BARRIER_WAIT_MS): Promise<T | undefined> {
    const { replica, isRunning } = this.ports;
    const gate = createReadGate(replica);
    const mayWait = isOfMember(job) || this.waiters.size < BARRIER_WAITERS_MAX;
    for (let waitedMs = 0; mayWait && waitedMs < waitMs && gate() === 'wait'; waitedMs += BARRIER_WAIT_MS)
      await this.until(() => gate() !== 'wait');
    await this.ports.load.thread.resume(job);
    // No `await` may separate this check from the signature.
    if (gate() !== 'answer' || !isRunning()) return undefined;
    return respond();
  }

  /** Call this after the member has executed a batch or installed a state. */
  onProgress(): void {
    for (const check of this.waiters) check();
  }

  private until(condition: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        clearTimeout(timer);
        this.waiters.delete(check);
        resolve();
      };
      const check = (): void => (condition() ? end() : undefined);
      const timer = setTimeout(() => {
        end();
        // A view change may have abandoned the vote (Spec §14.11). Callers can mistake the delay for an overload, and
        // then order nothing that would fill its sequence.
        this.filling ??= this.ports.fillSequence().finally(() => (this.filling = undefined));
      }, BARRIER_WAIT_MS);
      this.waiters.add(check);
    });
  }
}
