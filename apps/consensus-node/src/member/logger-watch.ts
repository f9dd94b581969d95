import { type ProblemCode } from '@concordat/api';
import { parseLogName } from '@concordat/audit-log';
import { type Ask } from '@concordat/client';
import { clipped } from '@concordat/guards';
import { type EpochTable } from '@concordat/protocol';
import { type Problem } from '@concordat/service';
import { z } from 'zod';

/** What a LoggerWatch reads from its member. */
export interface WatchedSwarm {
  /** The member tables of all known epochs, oldest first. */
  readonly tables: () => readonly Pick<EpochTable, 'guards'>[];
  readonly heads: () => readonly { readonly log: string; readonly sequence: number }[];
  /** Without a quorum, nothing is decided, and a silent or lagging logger is only a symptom. */
  readonly hasQuorum: () => boolean;
  readonly monotonicMs: () => number;
}

/** The pause between two requests to a logger. A swarm may list a logger that it never runs, which is asked rarely. */
const INTERVAL_MS = { witnessed: 3_000, other: 30_000 };
/** A logger that has not responded for this long is reported. That tolerates an ordinary restart. */
const SILENCE_MAX_MS = 15_000;
const REASON_MAX = 512;
const LOGGER_CODES: readonly ProblemCode[] = ['log_not_written', 'log_damaged'];

/** Returns false for a problem of a memory logger, which only readers may see. */
export const isPublicProblem = ({ code }: Problem): boolean => !LOGGER_CODES.includes(code);

const statusSchema = z.object({ damage: z.string().nullable(), not_logging_because: z.string().nullable() });

interface Watched {
  /** True if the logger's silence is a problem. */
  isExpected: boolean;
  askedMs: number;
  heardMs: number;
  status?: z.output<typeof statusSchema>;
}

const loggersIn = ({ guards = [] }: Pick<EpochTable, 'guards'>): string[] =>
  guards.filter(({ role }) => role === 'memory-logger').map(({ nodeId }) => nodeId);

/**
 * Asks the swarm's memory loggers whether they log (Spec §12.11). The responses are not signed, so they are used only in
 * messages for the operator.
 */
export class LoggerWatch {
  private loggers = new Map<string, Watched>();
  private listedMs = -Infinity;

  constructor(
    private readonly swarm: WatchedSwarm,
    private readonly ask: Ask,
  ) {}

  /** Sends the requests that are due. Call this periodically. */
  check(): void {
    const nowMs = this.swarm.monotonicMs();
    if (nowMs - this.listedMs < INTERVAL_MS.witnessed) return;
    // The time without a quorum, or in which this process did not run, does not count as silence.
    const isExcused = !this.swarm.hasQuorum() || nowMs - this.listedMs > 2 * INTERVAL_MS.witnessed;
    this.listedMs = nowMs;
    const known = this.loggers;
    this.loggers = new Map();
    for (const [node, isExpected] of this.currentLoggers()) {
      const logger = known.get(node) ?? { isExpected, askedMs: nowMs, heardMs: nowMs };
      if (isExcused || isExpected !== logger.isExpected) logger.heardMs = nowMs;
      logger.isExpected = isExpected;
      this.loggers.set(node, logger);
      if (isExpected || nowMs - logger.askedMs >= INTERVAL_MS.other) void this.request(node, logger);
    }
  }

  problems(): readonly Problem[] {
    if (!this.swarm.hasQuorum()) return [];
    return [...this.loggers].flatMap(([node, logger]) => this.problemOf(node, logger) ?? []);
  }

  private problemOf(node: string, { isExpected, heardMs, status }: Watched): Problem | undefined {
    const notWritten = (reason: string): Problem => ({
      code: 'log_not_written',
      message: `the memory logger ${node} does not log: ${reason}`,
    });
    if (isExpected && this.listedMs - heardMs >= SILENCE_MAX_MS)
      return notWritten('it does not respond. Start it, or dismiss it if it is no longer used');
    if (status === undefined) return undefined;
    const { damage, not_logging_because: stoppage } = status;
    const advice = stoppage === damage || stoppage === null ? '. Stop it, and run `concordat audit log import`' : '';
    if (stoppage !== null) return notWritten(`${clipped(stoppage, REASON_MAX)}${advice}`);
    if (damage === null) return undefined;
    const message = `the audit log of ${node} is damaged: ${clipped(damage, REASON_MAX)}. It still logs${advice}`;
    return { code: 'log_damaged', message };
  }

  /**
   * Returns the loggers to ask, and whether each must respond. That is so once the members have witnessed its log. Of
   * the loggers with a signed appointment, whose end the members do not store, only the last witnessed one must.
   */
  private currentLoggers(): Map<string, boolean> {
    const tables = this.swarm.tables();
    const listed = loggersIn(tables.at(-1) ?? {});
    const everListed = new Set(tables.flatMap(loggersIn));
    const loggers = new Map(listed.map((node) => [node, false]));
    const newestFirst = this.swarm.heads().toSorted((a, b) => b.sequence - a.sequence);
    for (const [at, { log }] of newestFirst.entries()) {
      const { logger } = parseLogName(log);
      if (listed.includes(logger)) loggers.set(logger, true);
      else if (!everListed.has(logger) && !loggers.has(logger)) loggers.set(logger, at === 0);
    }
    return loggers;
  }

  private async request(node: string, logger: Watched): Promise<void> {
    logger.askedMs = this.swarm.monotonicMs();
    try {
      logger.status = statusSchema.parse(await this.ask('log.status', {}, { node, timeoutMs: INTERVAL_MS.witnessed }));
      logger.heardMs = this.swarm.monotonicMs();
    } catch {
      // An expected logger keeps its last problem until its silence is reported.
      if (!logger.isExpected) delete logger.status;
    }
  }
}
