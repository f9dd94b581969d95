import { type SwarmClient } from '@concordat/client';
import { sumOf } from '@concordat/protocol';
import { type Policy } from '@concordat/shared-state';
import { type AuditLogFiles } from '@concordat/storage';
import { firstDecisionTime, type OpenGap, timeProvenBefore } from '../log/logged-losses';

/** The dependencies of GapBounds. */
export interface GapBoundsOptions {
  readonly files: AuditLogFiles;
  /** It verifies the members' signatures on everything that it returns. */
  readonly client: {
    readonly tickets: Pick<SwarmClient['tickets'], 'list' | 'policies' | 'policy'>;
    readonly clients: Pick<SwarmClient['clients'], 'quotas'>;
  };
  readonly isSuccessor: boolean;
  /** The logger's clock, or the log time if that is later. */
  readonly now: () => number;
}

/** What determines whether the members have deleted tickets. */
export interface MembersRetention {
  /** Every version of every policy. */
  readonly policies: readonly Policy[];
  /** The number of tickets that had run at `revision`, whole or shrunk. It is 0 if no policy shrinks tickets early. */
  readonly runs: number;
  readonly revision: number;
}

/** Every change after `revision` was made after `time`. */
interface Mark {
  readonly revision: number;
  readonly time: number;
}

const CALL = { timeoutMs: 10_000 };
const BOOKMARK = 'tickets-mark';
const MARK_INTERVAL_MS = 3_600_000;
/** Log time may differ from a correct clock by twice `log_time_bound_ms`, whose default is 10 s. */
const CLOCK_MARGIN_MS = 60_000;

/**
 * Determines which tickets of a gap the members cannot have deleted (Spec §12.6). A deleted ticket leaves nothing that
 * the logger could list, so the proof is that the gap is younger than the time for which tickets are kept.
 */
export class GapBounds {
  private readonly versions = new Map<string, Policy>();
  private pending: Mark | undefined;
  private markedAt = -Infinity;

  constructor(private readonly options: GapBoundsOptions) {}

  /** Stores hourly when the log was up to date, which dates a later gap. Rejects if the members do not respond. */
  async mark(logged: number): Promise<void> {
    const { client, files, now } = this.options;
    const time = now();
    if (Math.abs(time - this.markedAt) >= MARK_INTERVAL_MS) {
      this.pending = { time, revision: (await client.tickets.list({ state: 'open', limit: 1 }, CALL)).revision };
      this.markedAt = time;
    }
    if (this.pending === undefined || this.pending.revision > logged) return;
    await files.setBookmark(JSON.stringify(this.pending), BOOKMARK);
    this.pending = undefined;
  }

  /** Rejects if the members do not respond. */
  async readRetention(): Promise<MembersRetention> {
    const { tickets, clients } = this.options.client;
    for (const { name, version: newest } of await tickets.policies(CALL))
      for (let version = 1; version <= newest; version++)
        if (!this.versions.has(`${name} ${version}`))
          this.versions.set(`${name} ${version}`, await tickets.policy(name, { ...CALL, version }));
    const policies = [...this.versions.values()];
    if (!policies.some((policy) => policy.shrink_early === true)) return { policies, runs: 0, revision: 0 };
    const { quotas, revision } = await clients.quotas({}, CALL);
    return { policies, runs: sumOf(quotas.map(({ forecast }) => forecast?.remembered_keys ?? 0)), revision };
  }

  /**
   * Returns the time from which the members still had all tickets that ended in a gap, or 0 if they had all. `wholeRuns`
   * is the number of the retention's `runs` that they have just listed. Returns undefined if the log lacks its first
   * decision so far. Rejects with a StorageFailure.
   */
  async completeFrom(gap: OpenGap, retention: MembersRetention, wholeRuns: number): Promise<number | undefined> {
    const { files, isSuccessor, now } = this.options;
    // A successor's first gap is the old swarm's history, whose end the snapshot may lack.
    if (wholeRuns < retention.runs || (isSuccessor && gap.from === 1)) return gap.at + 1;
    const keepMs = retention.policies.reduce((shortest, policy) => Math.min(shortest, policy.keep_ms), Infinity);
    const keptFrom = now() + CLOCK_MARGIN_MS - keepMs;
    if (keptFrom > gap.at) return gap.at + 1;
    const mark = JSON.parse((await files.bookmark(BOOKMARK)) ?? 'null') as Mark | null;
    if (mark !== null && mark.revision < gap.from && mark.time >= keptFrom) return 0;
    if ((await timeProvenBefore(files, gap.index)) >= keptFrom) return 0;
    const birth = isSuccessor ? 0 : await firstDecisionTime(files);
    if (birth === undefined) return undefined;
    return birth >= keptFrom ? 0 : keptFrom;
  }
}
