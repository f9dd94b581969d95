import { setTimeout as sleep } from 'node:timers/promises';
import { type Ask, type SwarmClient } from '@concordat/client';
import { type Committee, errorMessage } from '@concordat/protocol';
import { z } from 'zod';

/** The dependencies of a TicketCoverage. */
export interface TicketCoverageOptions {
  readonly ask: Ask;
  readonly committee: () => Pick<Committee, 'table' | 'f'>;
  /** It verifies the members' signatures on everything that it returns. */
  readonly tickets: Pick<SwarmClient['tickets'], 'list'>;
  /** Returns true if the changes of tickets up to this revision are on disk. */
  readonly hasLogged: (revision: number) => boolean;
  readonly wakeFeed: () => void;
  readonly onFailed: (reason: string) => void;
}

/** The members' time before which the log has all changes of tickets, apart from its gaps. */
export interface Coverage {
  readonly until: number;
  /** False if the logger could not catch up, so that `until` is from an earlier call, or 0. */
  readonly isCurrent: boolean;
}

/** How long a list waits for the logger to catch up. */
export const CATCH_UP_MS = 5_000;
const CLOCK_TIMEOUT_MS = 1_000;
const POLL_MS = 50;
const clockSchema = z.looseObject({ clock: z.number().int().min(0) });

/**
 * Establishes up to which time the log is complete (Spec §12.8). An empty page of the history proves nothing, because
 * its signatures do not show that it is recent. A read does, so the log is complete once it has that read's revision.
 */
export class TicketCoverage {
  private until = 0;

  constructor(private readonly options: TicketCoverageOptions) {}

  /** Waits until the log has all changes from before this call, for at most `waitMs`. Never rejects. */
  async catchUp(waitMs = CATCH_UP_MS): Promise<Coverage> {
    try {
      const signal = AbortSignal.timeout(waitMs);
      const time = await this.membersTime();
      await this.awaitCurrentRevision(signal);
      this.until = time;
      return { until: time, isCurrent: true };
    } catch (error) {
      this.options.onFailed(errorMessage(error));
      return { until: this.until, isCurrent: false };
    }
  }

  private async awaitCurrentRevision(signal: AbortSignal): Promise<void> {
    const { tickets, hasLogged, wakeFeed } = this.options;
    const { revision } = await tickets.list({ state: 'open', limit: 1 }, { signal });
    while (!hasLogged(revision)) {
      wakeFeed();
      await sleep(POLL_MS, undefined, { signal });
    }
  }

  /** Tickets have the members' times, and the logger's own clock may be ahead. An honest member has reached this time. */
  private async membersTime(): Promise<number> {
    const { ask, committee } = this.options;
    const { table, f } = committee();
    const answers = await Promise.allSettled(
      table.members.map(({ nodeId: node }) => ask('health', {}, { node, timeoutMs: CLOCK_TIMEOUT_MS })),
    );
    const clocks = answers.flatMap((answer) =>
      answer.status === 'fulfilled' ? (clockSchema.safeParse(answer.value).data?.clock ?? []) : [],
    );
    const time = clocks.sort((a, b) => b - a)[f];
    if (time === undefined) throw new Error(`only ${clocks.length} members returned their time`);
    return time;
  }
}
