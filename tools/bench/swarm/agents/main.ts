import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { EngineName } from '@concordat/protocol';
import { ROOT } from '../../../../e2e/src/testing/swarm';
import { enginesOf } from '../measured-swarm';
import { quantile } from '../quantile';
import { BuildSwarm, type Transport } from '../releases/build-swarm';
import type { Caller } from '../releases/scenarios';
import { runCallers, runTurn, type Turn } from '../releases/turn';
import { startEtcd } from '../stores/etcd';
import { rounded } from '../timing';
import { verdict } from '../verdict';
import { AGENT_CALLS, allowTickets, connectAgents } from './agents';
import { countingEnv, countPerCall } from './call-counts';
import { type EtcdCallers, etcdCallers } from './etcd-agents';
import { measureWatchLag } from './watch-lag';

type CallName = keyof typeof AGENT_CALLS;

/** One group of agents. */
interface Load {
  readonly engine: EngineName;
  readonly count: number;
  readonly transport: Transport;
  readonly calls: readonly CallName[];
  readonly hasGuards: boolean;
  readonly etcd: EtcdCallers;
}

/** A new process needs half a minute to reach its full speed. The later calls share most of their code with the first. */
const WARM_UP_TURNS = { first: 20, later: 5 };
const ROUNDS = 7;
const TURN_MS = 1_500;
const ETCD_SHARE_MIN = 1 / 3;
const GUARDED_SHARE_MIN = 0.9;

const medianOf = (turns: readonly Turn[], figure: keyof Turn): number =>
  rounded(
    quantile(
      turns.map((turn) => turn[figure]),
      0.5,
    ),
  );

/** Returns the median of the ratios of each round, and whether it meets its target. */
function describeRatio(own: readonly number[], base: readonly number[], least: number): string {
  const ratio = quantile(
    own.map((rate, round) => rate / (base[round] ?? NaN)),
    0.5,
  );
  return verdict(ratio.toFixed(2), ratio >= least);
}

async function rateOf(callers: readonly Caller[]): Promise<number> {
  const startMs = performance.now();
  const { requests } = await runCallers(callers, TURN_MS);
  return (1_000 * requests) / (performance.now() - startMs);
}

/** Measures one call on the swarms and on etcd, in turns. The first swarm has no guards. */
async function measureCall(
  sides: readonly { readonly swarm: BuildSwarm; readonly callers: readonly Caller[] }[],
  etcd: readonly Caller[] | undefined,
  warmUpTurns: number,
): Promise<Record<string, unknown>> {
  for (const { swarm, callers } of sides) await swarm.run(() => runCallers(callers, warmUpTurns * TURN_MS));
  if (etcd !== undefined) await rateOf(etcd);
  const turns = sides.map((): Turn[] => []);
  const etcdRates: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    for (const [side, { swarm, callers }] of sides.entries()) turns[side]?.push(await runTurn(swarm, callers, TURN_MS));
    if (etcd !== undefined) etcdRates.push(await rateOf(etcd));
  }
  const [own = [], guarded] = turns;
  const ratesOf = (each: readonly Turn[]): number[] => each.map(({ throughput }) => throughput);
  return {
    'calls/s': medianOf(own, 'throughput'),
    'p50 ms': medianOf(own, 'latency'),
    ...(etcd && {
      'etcd/s': rounded(quantile(etcdRates, 0.5)),
      '/ etcd': describeRatio(ratesOf(own), etcdRates, ETCD_SHARE_MIN),
    }),
    ...(guarded && { 'with guards': describeRatio(ratesOf(guarded), ratesOf(own), GUARDED_SHARE_MIN) }),
    'members, µs': medianOf(own, 'membersCpu'),
    'clients, µs': medianOf(own, 'clientsCpu'),
  };
}

async function measureLoad({ engine, count, transport, calls, hasGuards, etcd }: Load): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-bench-'));
  const swarms: BuildSwarm[] = [];
  const times: Record<string, object> = {};
  const watches: Record<string, object> = {};
  const counts: Record<string, object> = {};
  try {
    const groups = [];
    for (const guards of hasGuards ? [false, true] : [false]) {
      const swarm = await BuildSwarm.start({ name: 'main', root: ROOT, engineFlag: '--engine' }, engine, {
        guards,
        env: countingEnv(folder),
      });
      swarms.push(swarm);
      await swarm.run(() => allowTickets(swarm));
      groups.push({ swarm, clients: await swarm.run(() => connectAgents(swarm, count, transport)) });
    }
    for (const name of calls) {
      const sides = groups.map(({ swarm, clients }) => ({
        swarm,
        callers: clients.map((client, index) => () => AGENT_CALLS[name](client, index).then(() => 1)),
      }));
      const { swarm, callers } = sides[0] as (typeof sides)[number];
      const { viewTimeouts } = swarm;
      const row = await measureCall(sides, etcd[name], WARM_UP_TURNS[name === calls[0] ? 'first' : 'later']);
      const timeouts = swarm.viewTimeouts - viewTimeouts;
      times[name] = { ...row, 'view timeouts': verdict(timeouts, timeouts === 0) };
      const work = async (): Promise<number> => (await runCallers(callers, TURN_MS)).requests;
      const perCall = await swarm.run(() => countPerCall(swarm, folder, work));
      for (const [side, figures] of Object.entries(perCall) as [string, Record<string, number>][])
        counts[`${name}, ${side}`] = Object.fromEntries(Object.entries(figures).map(([key, n]) => [key, rounded(n)]));
      watches[`watch during ${name}`] = await swarm.run(() => measureWatchLag(swarm, callers, transport));
    }
  } finally {
    await Promise.all(swarms.map((swarm) => swarm.stop()));
    rmSync(folder, { recursive: true, force: true });
    console.log(`${engine}, ${count} agents over ${transport}. CPU times and counts are for one call.`);
    console.table(times);
    console.table(counts);
    console.table(watches);
  }
}

function chosen<Name extends string>(argument: string, known: readonly Name[], what: string): readonly Name[] {
  const names = ['all', 'both'].includes(argument) ? known : argument.split(',');
  const unknown = names.find((name) => !known.includes(name as Name));
  if (unknown !== undefined) throw new Error(`there is no ${what} "${unknown}". Pass some of ${known.join(',')}.`);
  return names as readonly Name[];
}

/**
 * Measures agents that each have their own client and one call in flight, in turns with as many callers of etcd's JSON
 * gateway. Each group of agents gets a new `concordat up`, which is suspended during the other turns. `guards` adds a
 * second swarm with guards. Figures are medians of seven rounds, after a warm-up. A further turn counts signatures and
 * messages, and a last one measures the lag of a verified watch. The exit code is 1 if a target is missed.
 */
export async function main(
  etcdBinary = 'none',
  callNames = 'all',
  agents = '64,1000',
  transports = 'both',
  engines = 'both',
  guards = 'no-guards',
): Promise<void> {
  const calls = chosen(callNames, Object.keys(AGENT_CALLS) as CallName[], 'call');
  const over = chosen<Transport>(transports, ['http', 'nats'], 'transport');
  const hasGuards = chosen(guards, ['guards', 'no-guards'], 'option').includes('guards');
  if (!/^[1-9]\d*(,[1-9]\d*)*$/.test(agents))
    throw new Error(`the numbers of agents are "${agents}". Pass whole numbers, such as 64,1000.`);
  const all = enginesOf(engines);
  const store = etcdBinary === 'none' ? undefined : await startEtcd(etcdBinary);
  try {
    for (const count of agents.split(',').map(Number)) {
      const etcd = store === undefined ? {} : await etcdCallers(store.urls, count);
      for (const engine of all)
        for (const transport of over) await measureLoad({ engine, count, transport, calls, hasGuards, etcd });
    }
  } finally {
    await store?.stop();
  }
}
