import { nativeHash } from '@concordat/crypto';
import { type Committee, type Digest } from '@concordat/protocol';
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

/** The dependencies of a ReadSigner. */
export interface ReadSignerPorts {
  readonly swarmId: Digest;
  readonly committee: () => Committee;
  readonly replica: () => ReadingReplica;
  /** Returns false before the host has started, and after it has stopped or halted. */
  readonly isRunning: () => boolean;
  readonly view: () => Pick<StateView, 'revision' | 'evaluate'>;
  readonly sign: (bytes: Uint8Array) => Attestation | undefined;
}

/** How long a member waits to execute the batches for which it has voted. */
export const BARRIER_WAIT_MS = 500;
/** The maximum number of rounds that wait for execution. The member refuses further rounds that would have to wait. */
export const BARRIER_WAITERS_MAX = 4_096;

/** Signs this member's answers to unordered reads (Spec §14.10). It writes nothing to disk. */
export class ReadSigner {
  private readonly waiters = new Set<() => void>();

  constructor(private readonly ports: ReadSignerPorts) {}

  /** Waits for the read barrier, and answers the questions. Resolves with undefined if this member cannot answer. */
  async answer(epoch: number, questions: readonly ReadQuestion[]): Promise<OwnStatement | undefined> {
    const { swarmId, sign } = this.ports;
    const committee = this.ports.committee();
    if (committee.epoch !== epoch) return undefined;
    return this.afterBarrier(() => {
      const view = this.ports.view();
      const evaluations = view.evaluate(questions);
      const content = statementContent(nativeHash, questions, view.revision, evaluations);
      const attestation = sign(statementBytes({ hash: nativeHash, swarmId, committee }, content));
      return attestation && { statement: { ...content, ...attestation }, evaluations };
    });
  }

  /** Waits for the read barrier, and then calls `respond`. Resolves with undefined if this member must not respond. */
  async afterBarrier<T>(respond: () => T): Promise<T | undefined> {
    const { replica, isRunning } = this.ports;
    const gate = createReadGate(replica);
    if (gate() === 'wait' && this.waiters.size < BARRIER_WAITERS_MAX) await this.until(() => gate() !== 'wait');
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
      const timer = setTimeout(end, BARRIER_WAIT_MS);
      this.waiters.add(check);
    });
  }
}
