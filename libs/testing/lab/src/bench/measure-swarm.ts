import { EXIT, type ExitCode, type Progress, type Reporter } from '@concordat/tooling';
import { type BenchOptions } from './bench-options';
import { type BenchSwarm } from './bench-swarm';
import { CALLERS, clientEntries, clientScenarios, describeClients, type ClientRun } from './client-bench';
import { isOnDisk } from './machine';
import { measureScenario } from './measure-scenario';
import { describeBench, type BenchEntry } from './report';
import { SCENARIOS, type Scenario } from './scenarios';
import { describeMinute, describeSoak, soakReport, type SoakMinute } from './soak';
import { Watchers } from './watchers';

const MS = 1_000;
const MINUTE_MS = 60_000;

/** A running swarm, and what to measure on it. */
export interface Measuring {
  readonly swarm: BenchSwarm;
  readonly options: BenchOptions;
  readonly output: Reporter;
  readonly progress: Progress;
  readonly signal: AbortSignal;
}

function chosen({ scenario, clients }: BenchOptions, fallback: readonly Scenario[]): Scenario[] {
  const scenarios = scenario === undefined ? fallback : SCENARIOS.filter(({ name }) => scenario.includes(name));
  return scenarios.map((one) => (clients === undefined ? one : { ...one, clients }));
}

/** Runs the measurement that the options select, reports its results, and returns the exit code. */
export function measure(measuring: Measuring): Promise<ExitCode> {
  if (measuring.options.client === true) return measureClient(measuring);
  return measuring.options.soak === undefined ? measureSpeed(measuring) : soak(measuring, measuring.options.soak);
}

async function measureSpeed({ swarm, options, output, progress, signal }: Measuring): Promise<ExitCode> {
  const { nodes, engine = 'pbft', runs, durationS, warmUpS, dir } = options;
  const entries: BenchEntry[] = [];
  const baseline = options.baseline ? await swarm.startBaseline(signal) : undefined;
  const watchers = options.watchers === undefined ? undefined : await Watchers.open(swarm.urls(), options.watchers);
  const plan = { nodes, protocol: engine, runs, durationS, warmUpS, durable: isOnDisk(dir) };
  for (const scenario of chosen(options, SCENARIOS))
    entries.push(await measureScenario(scenario, plan, { swarm, baseline, watchers, progress }));
  watchers?.close();
  progress.stop();
  output.result(entries, () => describeBench(entries));
  return entries.every(({ decisions_per_s }) => decisions_per_s > 0) ? EXIT.done : EXIT.no;
}

/**
 * Measures the TypeScript client. The scenarios alternate in each round, so that other load on the machine affects all
 * of them equally.
 */
async function measureClient({ swarm, options, output, progress }: Measuring): Promise<ExitCode> {
  const measured = [];
  for (const scenario of clientScenarios(options.clients ?? CALLERS)) {
    progress.update(`${scenario.title}: warming up`);
    const load = await swarm.loadFor(scenario);
    await load.run(options.warmUpS * MS);
    measured.push({ scenario, load, runs: new Array<ClientRun>() });
  }
  for (let round = 1; round <= options.runs; round++) {
    for (const { scenario, load, runs } of measured) {
      progress.update(`${scenario.title}: run ${round} of ${options.runs}`);
      runs.push({ ...(await load.run(options.durationS * MS)), memoryMb: Object.values(swarm.memory()) });
    }
  }
  progress.stop();
  const entries = clientEntries(measured);
  output.result(entries, () => describeClients(entries));
  return entries.every(({ decisions_per_s }) => decisions_per_s > 0) ? EXIT.done : EXIT.no;
}

async function soak({ swarm, options, output, progress }: Measuring, minutes: number): Promise<ExitCode> {
  const [scenario] = chosen(
    options,
    SCENARIOS.filter(({ name }) => name === 'signed-clients'),
  );
  if (scenario === undefined) return EXIT.usage;
  const load = await swarm.loadFor(scenario);
  const seen: SoakMinute[] = [];
  for (let minute = 1; minute <= minutes; minute++) {
    progress.update(`${scenario.title}: minute ${minute} of ${minutes}`);
    const { decided, elapsedMs } = await load.run(MINUTE_MS);
    const now = { minute, decisions_per_s: Math.round((decided * MS) / elapsedMs), member_rss_mb: swarm.memory() };
    seen.push(now);
    output.event(now, describeMinute(now));
  }
  progress.stop();
  const report = soakReport(scenario.name, options.engine ?? 'pbft', seen);
  output.result(report, () => describeSoak(report));
  return report.holds ? EXIT.done : EXIT.no;
}
