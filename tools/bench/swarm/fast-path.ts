import { join, resolve } from 'node:path';
import { startNatsServer } from '@concordat/nats';
import { subjectsOf } from '@concordat/protocol';
import { connect } from 'nats';
import { RELEASES, rootOf } from '../../../e2e/released/builds';
import { Link } from '../../../e2e/src/testing/link';
import { metric } from '../../../e2e/src/testing/metrics';
import { natsServerBinary, Swarm, type SwarmOptions } from '../../../e2e/src/testing/swarm';
import { quantile } from './quantile';

const ROUNDS = 7;
const DECISIONS = 200;
const WARM_UP_DECISIONS = 2000;
const REQUEST = JSON.stringify({ value: 'x'.repeat(198), wait: true });

/** The benchmark cases, each with a different fault of the last member. */
const CASES: readonly { readonly name: string; readonly lateMs?: number; readonly isDead?: boolean }[] = [
  { name: 'all well' },
  { name: 'one 20 ms late', lateMs: 20 },
  { name: 'one 3 ms late', lateMs: 3 },
  { name: 'one dead', isDead: true },
];

/**
 * The results of one round. `p50` and `p99` are latencies, and `cpu` is the members' CPU time per decision, all in
 * milliseconds. `fast` is the fraction of decisions that took the fast path.
 */
interface Round {
  readonly p50: number;
  readonly p99: number;
  readonly cpu: number;
  readonly fast: number;
}

/** Starts four members for a case. The returned `measure` function decides a number of requests sequentially. */
async function startSwarm({ lateMs, isDead }: (typeof CASES)[number], options: SwarmOptions) {
  const broker = await startNatsServer({ binary: natsServerBinary() });
  const link = await Link.open(Number(new URL(broker.url).port));
  const natsUrls = [broker.url, broker.url, broker.url, lateMs === undefined ? broker.url : link.url];
  const swarm = await Swarm.start({ timeouts: 'production', ...options, broker, natsUrls });
  link.delayMs = lateMs ?? 0;
  if (isDead === true) await swarm.member(3).end('SIGKILL');
  const running = swarm.members.slice(0, isDead === true ? 3 : 4);
  const asked = lateMs === undefined ? running : running.slice(0, 3);
  const client = await connect({ servers: broker.url, noAsyncTraces: true });
  const cpuMs = async (): Promise<number> => {
    const each = await Promise.all(running.map((member) => metric(member, 'process_cpu_seconds_total')));
    return 1000 * each.reduce((sum, seconds) => sum + seconds, 0);
  };
  const measure = async (decisions: number): Promise<Round> => {
    const [times, before]: [number[], number] = [[], await cpuMs()];
    let fast = 0;
    while (times.length < decisions) {
      const startMs = performance.now();
      const subject = subjectsOf(swarm.genesis.swarm).api('propose', asked[times.length % asked.length]?.name);
      const { certificate } = (await client.request(subject, REQUEST, { timeout: 10_000 })).json<{
        certificate: object;
      }>();
      times.push(performance.now() - startMs);
      if ('prepares' in certificate) fast++;
    }
    const cpu = ((await cpuMs()) - before) / decisions;
    return { p50: quantile(times, 0.5), p99: quantile(times, 0.99), cpu, fast: fast / decisions };
  };
  const stop = async (): Promise<void> => {
    await client.close();
    await swarm.stop();
    await link.close();
  };
  return { measure, stop };
}

/**
 * Compares the decision latency of the current protocol with that of protocol 1. The protocol 1 swarm runs release 0.1.0,
 * or the build in the directory `checkout`. Requests are sent over NATS one at a time, rotating among the members that
 * are neither delayed nor killed. `only` selects one case by name.
 */
export async function main(checkout?: string, only?: string): Promise<void> {
  const [root = ''] = checkout === undefined ? RELEASES.slice(0, 1).map(rootOf) : [resolve(checkout)];
  const program = join(root, 'dist/apps/consensus-node/main.cjs');
  const rows = [];
  for (const each of CASES.filter(({ name }) => name === (only ?? name))) {
    const [before, now] = [await startSwarm(each, { protocol: 1, program }), await startSwarm(each, {})];
    const rounds: (readonly [Round, Round])[] = [];
    try {
      for (const swarm of [before, now]) await swarm.measure(WARM_UP_DECISIONS);
      while (rounds.length < ROUNDS) rounds.push([await before.measure(DECISIONS), await now.measure(DECISIONS)]);
    } finally {
      for (const swarm of [before, now]) await swarm.stop();
    }
    const median = (of: (round: readonly [Round, Round]) => number): string => quantile(rounds.map(of), 0.5).toFixed(2);
    const formatted = (figure: keyof Round): string =>
      `${median(([a]) => a[figure])} to ${median(([, b]) => b[figure])}: ${median(([a, b]) => b[figure] / a[figure])}`;
    rows.push({
      case: each.name,
      p50: formatted('p50'),
      p99: formatted('p99'),
      cpu: formatted('cpu'),
      fast: median(([, b]) => b.fast),
    });
  }
  console.table(rows);
}
