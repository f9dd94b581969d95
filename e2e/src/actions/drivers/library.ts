import type { Installation, Runtime } from '../installation';
import { type Call, type Driver, refusal, type Reply, WAIT_MS } from './driver';
import type { Program } from './program';

/** The output of programs/caller.mjs and programs/caller.py. */
interface Report {
  /** The state of an agent's paused run. Another report follows. */
  readonly saved?: string;
  readonly text: string;
  /** The code of the error that the program received. */
  readonly code?: string;
  /** True if `text` is the tool message that the model received. */
  readonly isForModel?: boolean;
}

/** Calls a protected function, or runs an agent with a protected tool. A retry resumes the agent from its pause. */
export class LibraryDriver implements Driver {
  private readonly replicas = new Map<number, { readonly program: Program; readonly release: () => void }>();
  /** An application keeps paused runs in its database, so they outlive processes and disks. */
  private readonly pausedRuns = new Map<string, string>();

  constructor(
    private readonly runtime: Runtime,
    private readonly args: readonly string[],
  ) {}

  async call(call: Call, installation: Installation): Promise<Reply> {
    const replica = this.replicas.get(call.replica) ?? installation.borrow(this.runtime, this.args);
    this.replicas.set(call.replica, replica);
    const run = JSON.stringify([call.session, call.callId, call.value]);
    if (call.startsOver) this.pausedRuns.delete(run);
    replica.program.send({ ...call, waitMs: call.waits ? WAIT_MS : 0, saved: this.pausedRuns.get(run) });
    for (;;) {
      const { saved, text, code, isForModel } = (await replica.program.receive()) as Report;
      if (saved !== undefined) this.pausedRuns.set(run, saved);
      else if (text.includes('but its result is unavailable')) return { status: 'success', text };
      else if (code !== undefined) return refusal(text, code);
      else if (isForModel && !/^(receipt|This action has already run)/.test(text)) return refusal(text);
      else return { status: 'success', text };
    }
  }

  log(): string {
    return [...this.replicas.values()].map(({ program }) => program.log).join('');
  }

  async kill(): Promise<void> {
    for (const { program } of this.replicas.values()) await program.kill();
    this.replicas.clear();
  }

  release(): Promise<void> {
    for (const { release } of this.replicas.values()) release();
    this.replicas.clear();
    return Promise.resolve();
  }
}
