import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { EngineName } from '@concordat/protocol';
import { ROOT, type Swarm } from '../../../e2e/src/testing/swarm';
import { type ConnectClient, enginesOf, VALUE, withSwarm } from './measured-swarm';
import { quantile } from './quantile';

const AGENTS = 64;
const WARM_UP_MS = 20_000;
const MEASURED_MS = 100_000;
/** The calls around a change are compared with those in the rest of the term. */
const AROUND_MS = { before: 250, after: 1_250 };
const TERM_MS = 5_000;
const HOST = {
  program: join(ROOT, 'tools/bench/swarm/attacked/faulty-member.cjs'),
  environment: { BENCH_FAULTS: JSON.stringify({ findsLeadersSlow: true }) },
};

const nowMs = (): number => performance.timeOrigin + performance.now();

/** Returns the times at which a member logged the end of a term. With HotStuff, it logs only every second one. */
const termEndsIn = (log: string): number[] =>
  log
    .split('\n')
    .filter((line) => line.includes('"reason":"term"'))
    .map((line) => Date.parse((JSON.parse(line) as { time: string }).time));

async function measure(swarm: Swarm, connectClient: ConnectClient, isOneDown: boolean): Promise<object> {
  if (isOneDown) await swarm.member(3).end('SIGKILL');
  const clients = await Promise.all(
    Array.from({ length: AGENTS }, (_, index) => connectClient({ servers: swarm.member(index % 3).url })),
  );
  const completedAt: number[] = [];
  let isOver = false;
  const agents = clients.map(async ({ state }, index) => {
    while (!isOver) await state.put(`agent/${index}`, VALUE).then(() => completedAt.push(nowMs()));
  });
  const fromMs = nowMs() + WARM_UP_MS;
  await Promise.race([pause(WARM_UP_MS + MEASURED_MS), ...agents]).finally(() => (isOver = true));
  await Promise.all(agents);

  const countIn = (startMs: number, endMs: number): number =>
    completedAt.filter((at) => at >= startMs && at < endMs).length;
  const { before, after } = AROUND_MS;
  const ends = termEndsIn(swarm.member(1).log()).filter((at) => at > fromMs && at + TERM_MS < fromMs + MEASURED_MS);
  const lostMs = ends.map((at) => {
    const sideMs = (TERM_MS - before - after) / 2;
    const aside = countIn(at - before - sideMs, at - before) + countIn(at + after, at + after + sideMs);
    return before + after - (countIn(at - before, at + after) * 2 * sideMs) / aside;
  });
  const [lower, median = NaN, upper] = [0.25, 0.5, 0.75].map((share) => Math.round(quantile(lostMs, share)));
  return {
    'puts/s': Math.round((1_000 * countIn(fromMs, fromMs + MEASURED_MS)) / MEASURED_MS),
    changes: ends.length,
    'lost ms': `${median} (${lower} to ${upper})`,
    'of a term': (median / TERM_MS).toFixed(3),
  };
}

const measureOn = (engine: EngineName, isOneDown: boolean): Promise<object> =>
  withSwarm({ engine, hosts: [HOST, HOST, HOST, HOST] }, (...swarm) => measure(...swarm, isOneDown));

/**
 * Measures what a planned change of the leader costs 64 independent agents that write. All members find every leader
 * slow, so each term ends. The lost time is the time that the swarm needs for the calls that are missing around a
 * change, at the rate of the 1.75 s on both sides. The table has the median and the quartiles of 100 s.
 */
export async function main(engines?: string): Promise<void> {
  const rows: Record<string, object> = {};
  for (const engine of enginesOf(engines)) {
    rows[engine] = await measureOn(engine, false);
    rows[`${engine}, a member down`] = await measureOn(engine, true);
  }
  console.table(rows);
}
