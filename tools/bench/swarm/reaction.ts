import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nativeHash, readKeyFile } from '@concordat/crypto';
import { GUARD_ROLES } from '@concordat/guards';
import { Committee } from '@concordat/protocol';
import { until } from '@concordat/until';
import { BrokerCluster, VOTES } from '../../../e2e/src/testing/broker-cluster';
import { Changes } from '../../../e2e/src/testing/changes';
import { concordat } from '../../../e2e/src/testing/command-line';
import { Liar } from '../../../e2e/src/testing/liar';
import { Load } from '../../../e2e/src/testing/load';
import { LocalUp, UpProcess } from '../../../e2e/src/testing/local-up';
import { metric } from '../../../e2e/src/testing/metrics';
import { untilGuardIsHealthy } from '../../../e2e/src/testing/operator-commands';
import { Shell } from '../../../e2e/src/testing/shell';
import type { MemberProcess, Swarm } from '../../../e2e/src/testing/swarm';
import { settledSequence } from '../../../e2e/src/testing/swarm-checks';
import { type ConnectClient, enginesOf, withSwarm } from './measured-swarm';
import { quantile } from './quantile';
import { timeOf } from './timing';

/** With HotStuff, every member gets a turn as leader within this time, including a killed member. */
const ROTATION_MS = 1_500;
const CHANGES = 7;
const TTL_MS = 1_500;
const ATTACKS = ['flood', 'malformed', 'replay', 'withhold', 'delay', 'partition', 'equivocate'];

/** Prints one row. `ms` is undefined if the reaction did not happen. */
function print(name: string, ms: number | undefined, targetMs: number): void {
  const verdict = ms !== undefined && ms <= targetMs ? 'met' : 'MISSED';
  console.log(
    `${name.padEnd(48)}${(ms?.toFixed(0) ?? 'none').padStart(8)}${String(targetMs).padStart(12)}  ${verdict}`,
  );
}

async function failover(swarm: Swarm): Promise<void> {
  const load = new Load(swarm.members);
  try {
    await until('the first decisions', () => load.acknowledged.length > 50);
    const leader = swarm.member(await swarm.leader());
    const killedMs = Date.now();
    await leader.end('SIGKILL');
    await until('decisions resume', () => (load.acknowledged.at(-1)?.at ?? 0) > killedMs + ROTATION_MS);
    const times = load.acknowledged.map(({ at }) => at).filter((at) => at >= killedMs);
    const pauses = times.map((at, index) => at - (times[index - 1] ?? killedMs));
    print(`pause after a killed leader, ${swarm.genesis.table.engine}`, Math.max(...pauses), 2_000);
  } finally {
    await load.stop();
  }
}

async function broker(): Promise<void> {
  for (const engine of enginesOf()) {
    const cluster = await BrokerCluster.start(engine);
    try {
      await cluster.drop({ local: VOTES });
      print(`pause after a NATS server drops votes, ${engine}`, await timeOf(() => cluster.decides()), 10_000);
    } finally {
      await cluster.swarm.stop();
    }
  }
}

async function membership(swarm: Swarm): Promise<void> {
  const changes = new Changes(swarm);
  const series = (suffix: string): Promise<number[]> =>
    Promise.all(swarm.members.map((member) => metric(member, `consensus_epoch_change_seconds_${suffix}`)));
  const times: number[] = [];
  for (let epoch = 1; epoch <= CHANGES; epoch++) {
    await settledSequence(swarm);
    const before = await series('sum');
    const change = { kind: 'reputation', node_id: 'node-1', behavior_score: epoch % 2, reason: 'benchmark' } as const;
    const { status, body } = await changes.ask(swarm.member(0), change);
    if (status !== 200) throw new Error(`the change failed: ${JSON.stringify(body)}`);
    await until(`epoch ${epoch} at all members`, async () => (await series('count')).every((count) => count === epoch));
    times.push(1_000 * Math.max(...(await series('sum')).map((sum, index) => sum - (before[index] ?? 0))));
  }
  print(`membership change effective, median of ${CHANGES}`, quantile(times, 0.5), 1_000);
}

/** The guards are polled, which adds up to 50 ms to each figure. */
async function reports(swarm: Swarm): Promise<void> {
  const validator = await swarm.startValidator();
  const monitor = await swarm.startGuard('security-monitor');
  const timeUntilListed = (guard: MemberProcess, path: string, list: string): Promise<number> =>
    timeOf(() => until(`the ${guard.name} reports`, async () => ((await guard.get(path)).body[list] as unknown[])[0]));
  await swarm.member(0).decide('before the conflicting votes');
  const next = (await settledSequence(swarm)) + 1;
  const liar = await Liar.connect(swarm, 'node-3', readKeyFile(join(swarm.folder, 'node-3/key.json')));
  liar.equivocate(new Committee(swarm.genesis.table, nativeHash), next, 1);
  const [validatorMs, monitorMs] = await Promise.all([
    timeUntilListed(validator, '/api/v1/evidence', 'evidence'),
    timeUntilListed(monitor, '/api/v1/threats', 'proven'),
  ]).finally(() => liar.close());
  print("validator's evidence of equivocation", validatorMs, 1_000);
  print("security monitor's report of equivocation", monitorMs, 5_000);
}

async function lock(swarm: Swarm, connectClient: ConnectClient): Promise<void> {
  const next = await connectClient();
  const options = ['--genesis', join(swarm.folder, 'genesis.json'), '--ttl', `${TTL_MS}ms`];
  const env = { CONCORDAT_URL: swarm.member(0).url, XDG_CONFIG_HOME: join(swarm.folder, 'config') };
  const holder = new Shell(['lock', 'job', ...options, '--', 'sh', '-c', 'echo running; exec sleep 60'], env);
  await holder.prints(/running/).finally(() => holder.child.kill('SIGKILL'));
  print(`lock takeover with a TTL of ${TTL_MS} ms`, await timeOf(() => next.state.lock('job')), TTL_MS + 1_000);
}

async function attacks(): Promise<void> {
  const up = await LocalUp.start();
  try {
    for (const role of GUARD_ROLES) await untilGuardIsHealthy(up.urlOf(role));
    const where = ['--genesis', join(up.folder, 'genesis.json'), '--orchestrator', up.urlOf('orchestrator')];
    await until(
      'maximum protection',
      async () => (await concordat('guard', 'override', 'level', 'maximum', ...where)).exitCode === 0,
    );
    for (const kind of ATTACKS) {
      const { body } = await concordat(
        'lab',
        'attack',
        kind,
        '--data',
        up.folder,
        '--duration',
        '30',
        '--until-answered',
      );
      if ('error' in body) throw new Error(`the ${kind} attack failed: ${JSON.stringify(body)}`);
      const { detected, answered } = body as Record<string, { readonly after_ms: number } | null>;
      const ms = detected && answered ? answered.after_ms - detected.after_ms : undefined;
      print(`response to the ${kind} attack`, ms, 1_000);
    }
  } finally {
    await up.stop();
  }
}

async function restart(): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-reaction-'));
  const start = (): Promise<UpProcess> => UpProcess.start(join(folder, 'swarm'));
  let up = await start();
  try {
    await up.ready();
    await up.cutPower();
    up = await start();
    print('restart after kill -9 of all processes', await timeOf(() => up.ready()), 20_000);
  } finally {
    await up.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

const PARTS = new Map(
  Object.entries({
    failover: async () => {
      for (const engine of enginesOf()) await withSwarm({ engine }, failover);
    },
    broker,
    membership: () => withSwarm({}, membership),
    reports: () => withSwarm({}, reports),
    lock: () => withSwarm({}, lock),
    attacks,
    restart,
  }),
);

/**
 * Measures the parts in a comma-separated list, each on a new swarm with the default timeouts. The targets are for an
 * idle machine. The tests check that each reaction happens, but not how fast.
 */
export async function main(names = [...PARTS.keys()].join()): Promise<void> {
  const parts = names.split(',').map((name) => {
    const part = PARTS.get(name);
    if (part === undefined) throw new Error(`there is no part "${name}". Choose from ${[...PARTS.keys()].join(', ')}.`);
    return part;
  });
  console.log(`${'ms'.padStart(56)}${'target ms'.padStart(12)}`);
  for (const part of parts) await part();
}
