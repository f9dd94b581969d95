import { quantile } from '../quantile';
import type { BuildSwarm, Transport } from '../releases/build-swarm';
import type { Caller } from '../releases/scenarios';
import { runCallers } from '../releases/turn';
import { rounded } from '../timing';
import { verdict } from '../verdict';

const LOAD_MS = 10_000;
/** A watch that keeps up has at most a few pages left when the load ends. */
const END_LAG_MAX_MS = 1_000;
const GIVE_UP_MS = 120_000;

/**
 * Follows a swarm with a verified watch while the callers run. The lag of a batch counts from its log time, so it
 * includes the ordering. The lag at the end counts from a decision that follows the load.
 */
export async function measureWatchLag(
  swarm: BuildSwarm,
  callers: readonly Caller[],
  transport: Transport,
): Promise<Record<string, unknown>> {
  const client = await swarm.client(undefined, transport === 'http' ? swarm.urlOf(0) : undefined);
  const { sequence: after } = await client.decide('start');
  const lagsMs: number[] = [];
  const follow = async (): Promise<number> => {
    for await (const batch of client.watch({ after, signal: AbortSignal.timeout(GIVE_UP_MS) })) {
      if (batch.decisions.some(({ value }) => value === 'end')) return performance.now();
      lagsMs.push(performance.timeOrigin + performance.now() - batch.log_time);
    }
    return Infinity;
  };
  const load = async (): Promise<number> => {
    await runCallers(callers, LOAD_MS);
    await client.decide('end');
    return performance.now();
  };
  const [seenMs, decidedMs] = await Promise.all([follow(), load()]);
  const endLagMs = Math.max(0, seenMs - decidedMs);
  return {
    batches: lagsMs.length,
    'lag p50 ms': rounded(quantile(lagsMs, 0.5)),
    'lag p99 ms': rounded(quantile(lagsMs, 0.99)),
    'lag at the end, ms': verdict(rounded(endLagMs), endLagMs <= END_LAG_MAX_MS),
  };
}
