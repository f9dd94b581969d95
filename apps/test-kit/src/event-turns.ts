import { MessageChannel } from 'node:worker_threads';

/** A call takes fewer than 20 turns, so every call that was in progress has ended after this many. */
const SETTLING_TURNS_MAX = 40;

/**
 * Runs callbacks in later turns of the event loop. Test frameworks replace `setImmediate`, `process.nextTick` and
 * `queueMicrotask`, and a chain of promises would starve the test's timers, so a message channel triggers each turn.
 */
export class EventTurns {
  private queued: (() => void)[] = [];
  /** The number of callbacks so far, without those of `settle`. */
  private count = 0;

  readonly next = (callback: () => void): void => {
    this.count++;
    this.enqueue(callback);
  };

  /** Resolves when the calls in progress have ended or wait for a change. A client may have begun further calls. */
  async settle(): Promise<void> {
    const turn = (): Promise<void> => new Promise((resolve) => this.enqueue(resolve));
    await turn();
    for (let turns = 0, before = -1; turns < SETTLING_TURNS_MAX && before !== this.count; turns += 2) {
      before = this.count;
      // The promises that a turn's callbacks resolve may continue after this function does.
      await turn();
      await turn();
    }
  }

  private enqueue(callback: () => void): void {
    if (this.queued.push(callback) > 1) return;
    // Node.js delivers up to 1,000 messages of one channel before it runs timers, so each turn has its own channel.
    const { port1, port2 } = new MessageChannel();
    port1.once('message', () => {
      port1.close();
      const callbacks = this.queued;
      this.queued = [];
      for (const each of callbacks) each();
    });
    port2.postMessage(undefined);
  }
}
