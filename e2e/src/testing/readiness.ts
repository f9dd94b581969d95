import { setTimeout as pause } from 'node:timers/promises';
import { until } from '@concordat/until';
import type { MemberProcess } from './swarm';
import { REQUEST_TIMEOUT_MS } from './timeouts';

const LOOK_EVERY_MS = 15;

/** Returns why a process is not ready, or undefined if it is ready. A process that does not respond is not ready. */
const unreadyBecause = (member: MemberProcess): Promise<string | undefined> =>
  fetch(`${member.url}/readyz`, { signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) }).then(
    async (response) => {
      const { ready, reasons = [] } = (await response.json()) as Readiness;
      return ready ? undefined : reasons.join(', ');
    },
    (error: unknown) => `no answer: ${String((error as Error).cause ?? error)}`,
  );

interface Readiness {
  readonly ready: boolean;
  readonly reasons?: readonly string[];
}

/** Waits until the process is ready. */
export const ready = (member: MemberProcess, deadlineMs?: number): Promise<true> =>
  until(
    `${member.name} ready`,
    async () => {
      const reasons = await unreadyBecause(member);
      if (reasons !== undefined) throw new Error(reasons);
      return true as const;
    },
    deadlineMs,
  );

/** Polls the readiness of all members until it is stopped. */
export class ReadinessWatch {
  /** The largest set of members that were not ready at the same time, with their reasons. */
  worst: readonly string[] = [];
  looks = 0;
  private running = true;
  private readonly watching: Promise<void>;

  constructor(private readonly members: readonly MemberProcess[]) {
    this.watching = this.watch();
  }

  async stop(): Promise<void> {
    this.running = false;
    await this.watching;
  }

  /**
   * Polls the members in a loop. Members respond to a poll at slightly different times, so one poll cannot show that
   * two members were unready simultaneously. A member therefore counts as unready only if two consecutive polls report
   * it.
   */
  private async watch(): Promise<void> {
    let before = new Set<MemberProcess>();
    while (this.running) {
      const answers = await Promise.all(this.members.map(unreadyBecause));
      const unready = this.members.filter((_, index) => answers[index] !== undefined);
      const throughout = unready.filter((member) => before.has(member));
      if (throughout.length > this.worst.length)
        this.worst = throughout.map((member) => `${member.name}: ${String(answers[this.members.indexOf(member)])}`);
      before = new Set(unready);
      this.looks++;
      await pause(LOOK_EVERY_MS);
    }
  }
}
