import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type NatsServer, startNatsServer } from '@concordat/nats';
import type { Sample } from '../../../e2e/src/testing/endurance/levels';
import { natsServerBinary, ROOT, type Swarm } from '../../../e2e/src/testing/swarm';
import { type ConnectClient, withSwarm } from '../swarm/measured-swarm';
import { Disruptions, PERMANENT_MEMBER } from './disruptions';
import { GuardEvents } from './guard-events';
import { plot } from './plot';
import { report } from './report';
import { measureResources, pathsIn } from './resources';
import { MINUTE_MS, Run } from './run';
import { Workload } from './workload';

/** The number of samples is fixed, so that the memory of the benchmark itself does not depend on its duration. */
const SAMPLES = 360;
const SAMPLE_INTERVAL_MIN_MS = 5_000;
const MINUTES_MAX = 7 * 24 * 60;

const LIVE_HEAP = join(ROOT, 'tools/bench/endurance/live-heap.cjs');
/** The memory options of a deployment, as far as the environment can set them. */
const MEMORY = {
  NODE_OPTIONS: `--max-semi-space-size=8 --require ${JSON.stringify(LIVE_HEAP)}`,
  MALLOC_MMAP_THRESHOLD_: '65536',
  MALLOC_TRIM_THRESHOLD_: '131072',
};
const MEMBER_LIMITS = { RETAIN_MEBIBYTES: '32', DECISION_STREAM_BYTES: String(2 * 1024 * 1024) };
const LOGGER_LIMITS = { LOG_MEBIBYTES_MAX: '4' };

interface Setup {
  readonly durationMs: number;
  readonly disruptionIntervalMs: number;
  readonly broker: NatsServer;
  /** The temporary directory for the broker's streams and the measured heap sizes. */
  readonly storeDir: string;
}

function numberUpTo(most: number, name: string, argument: string): number {
  const value = Number(argument);
  if (!(value >= 1 && value <= most)) throw new Error(`${name} is "${argument}". Pass a number from 1 to ${most}.`);
  return value;
}

function createResultFolder(engine: string): string {
  const parent = join(ROOT, 'endurance-runs');
  mkdirSync(parent, { recursive: true });
  return mkdtempSync(join(parent, `${engine}-`));
}

async function endure(swarm: Swarm, connectClient: ConnectClient, setup: Setup): Promise<boolean> {
  const orchestrator = await swarm.startGuard('orchestrator');
  const services = [
    ...swarm.members,
    orchestrator,
    await swarm.startValidator(),
    await swarm.startGuard('security-monitor'),
    await swarm.startGuard('memory-logger', LOGGER_LIMITS),
  ];
  const workload = await Workload.prepare(swarm, connectClient, swarm.member(PERMANENT_MEMBER).url);
  const run = new Run(setup.durationMs, createResultFolder(swarm.genesis.table.engine));
  const disruptions = new Disruptions(swarm, run);
  const guardEvents = new GuardEvents(orchestrator, disruptions.outages, run);
  const samples: Sample[] = [];
  const takeSample = async (): Promise<void> => {
    const resources = measureResources(
      [...services, { name: 'broker', pid: setup.broker.pid }, { name: 'clients', pid: process.pid }],
      [
        ...services.map(
          ({ name }) => [name, join(swarm.folder, name, name === 'validator' ? 'proofs' : 'data')] as const,
        ),
        ...pathsIn(join(setup.storeDir, 'jetstream/$G/streams')).map(
          ([name, path]) => [`stream ${name}`, path] as const,
        ),
      ],
      setup.storeDir,
    );
    const sample: Sample = { atMs: run.elapsedMs, ...resources, latency: workload.takeLatencies() };
    samples.push(sample);
    appendFileSync(join(run.folder, 'samples.jsonl'), `${JSON.stringify(sample)}\n`);
    writeFileSync(join(run.folder, 'plot.svg'), plot(samples, run));
    for (const { name, unexpectedExits } of services)
      for (const exit of unexpectedExits.splice(0)) run.record('unexpected exit', `${name}: ${exit}`);
    await guardEvents.poll();
  };

  console.log(`The plot and the samples in ${run.folder} are updated during the run.`);
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => run.end());
  await Promise.all([
    workload.perform(run),
    run.repeat('disruption', setup.disruptionIntervalMs, 'failed restart or epoch change', (round) =>
      disruptions.perform(round),
    ),
    run.repeat('sample', Math.max(SAMPLE_INTERVAL_MIN_MS, run.durationMs / SAMPLES), 'failed sample', takeSample),
  ]);
  await takeSample().catch((error: unknown) => run.record('failed sample', String(error)));

  const { text, passed } = report(samples, run);
  console.log(text);
  writeFileSync(join(run.folder, 'report.txt'), `${text}\n`);
  for (const service of services) writeFileSync(join(run.folder, `${service.name}.log`), service.log());
  return passed;
}

/**
 * Runs a swarm with guards under a mixed workload. `seconds` is the interval between restarts and epoch changes. One
 * member, the guards and the broker never restart, because that would hide a leak. Results go to `endurance-runs/`.
 * Caches and files fill for 20 minutes, so a run below 40 minutes can report growth. One hour detects a leak of about
 * 15 MiB per hour. The last quarter of the run may exceed the two before it by 5% for heap, disk and open files, 10% for
 * resident memory, and 50% for latency. A failed call or a lost lock also fails the run.
 */
export async function main(minutes = '60', engine = 'pbft', seconds = '60'): Promise<void> {
  const durationMs = MINUTE_MS * numberUpTo(MINUTES_MAX, 'MINUTES', minutes);
  const disruptionIntervalMs = 1_000 * numberUpTo(60 * MINUTES_MAX, 'SECONDS', seconds);
  if (engine !== 'pbft' && engine !== 'hotstuff')
    throw new Error(`there is no engine "${engine}". Pass pbft or hotstuff.`);
  if (process.platform !== 'linux') throw new Error('this benchmark reads /proc. Run it on Linux.');
  const storeDir = mkdtempSync(join(tmpdir(), 'concordat-endurance-'));
  // Members and guards inherit the environment. The clients run in this process.
  Object.assign(process.env, MEMORY, { LIVE_HEAP_DIR: storeDir });
  createRequire(LIVE_HEAP)(LIVE_HEAP);
  try {
    const broker = await startNatsServer({ binary: natsServerBinary(), storeDir });
    const passed = await withSwarm({ engine, broker, environment: MEMBER_LIMITS }, (swarm, connectClient) =>
      endure(swarm, connectClient, { durationMs, disruptionIntervalMs, broker, storeDir }),
    );
    process.exitCode = passed ? 0 : 1;
  } finally {
    rmSync(storeDir, { recursive: true, force: true });
  }
}
