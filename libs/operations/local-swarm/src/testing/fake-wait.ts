import { setImmediate as nextTurn } from 'node:timers/promises';
import { StartWait } from '../start/start-wait';

/** A StartWait whose pauses take no real time, with the clock and the notices that it uses. */
export class FakeWait {
  seconds = 0;
  readonly notices: string[] = [];
  readonly stop = new AbortController();
  readonly wait: StartWait;

  constructor(env: NodeJS.ProcessEnv = {}) {
    const output = { event: (_: unknown, human: string) => void this.notices.push(human) };
    this.wait = new StartWait(
      { signal: this.stop.signal, output },
      {
        nowMs: () => this.seconds * 1_000,
        // Each pause counts as a second, to keep the number of rounds small.
        pause: async (_, signal) => {
          await nextTurn(undefined, { signal });
          this.seconds += 1;
        },
        env,
      },
    );
  }
}
