import { type CommittedBlock } from '@concordat/consensus';
import { decidedFrame, frameBytes, type LiveEvent, type LiveFrame } from './frames';

/** Who is told of events. Must not throw, nor take long: the member that tells waits for it. */
export interface LiveListener {
  readonly events: ReadonlySet<LiveEvent>;
  /** `bytes` are the same for all: nobody may change them. `sequence` is that of an executed batch. */
  onEvent(event: LiveEvent, bytes: Uint8Array, sequence?: number): void;
}

/** Tells what happens at this member, as it happens. Costs nothing while nobody listens, and each event is written down once for all. */
export class LiveEvents {
  private readonly listeners = new Set<LiveListener>();
  private readonly waiters = new Set<() => void>();

  /** True when somebody wants to be told of it. */
  wants(event: LiveEvent): boolean {
    for (const { events } of this.listeners) if (events.has(event)) return true;
    return false;
  }

  /** The result ends it. */
  listen(listener: LiveListener): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  /** `frame` is only made when somebody wants it. */
  tell(event: LiveEvent, frame: () => LiveFrame, sequence?: number): void {
    if (!this.wants(event)) return;
    const bytes = frameBytes(frame());
    for (const listener of this.listeners) if (listener.events.has(event)) listener.onEvent(event, bytes, sequence);
  }

  /** Resolves when the next batch is executed, or after that time. */
  async executed(withinMs: number): Promise<void> {
    await new Promise<void>((resolved) => {
      const wake = (): void => {
        clearTimeout(timer);
        this.waiters.delete(wake);
        resolved();
      };
      const timer = setTimeout(wake, withinMs);
      this.waiters.add(wake);
    });
  }

  /** Resolves all that wait for the next batch. */
  wake(): void {
    for (const wake of this.waiters) wake();
  }

  /** A batch was executed. */
  onExecuted(block: CommittedBlock): void {
    this.wake();
    this.tell('decided', () => decidedFrame(block), block.sequence);
  }
}
