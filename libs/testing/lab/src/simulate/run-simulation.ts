import { type EngineName } from '@concordat/protocol';
import {
  cryptographyOf,
  runCanary,
  shrinkSchedule,
  type Clients,
  type ScheduleOptions,
  type ScheduleResult,
  type SweepResult,
} from '@concordat/simulator';
import { cliMain, type Progress } from '@concordat/tooling';
import { realCryptography } from './real-cryptography';
import { reportOf, type SimulateReport } from './report';
import { sweepAll, sweepHere, sweepIn, type Portion, type Sweeper } from './sweepers';

/** The number of schedules that a worker process runs before it reports its results. */
const PORTION = 50;
const MS_PER_MINUTE = 60_000;

/** The schedules to run. */
export interface SimulationPlan {
  readonly engine: EngineName;
  readonly clients: Clients;
  readonly firstSeed: number;
  readonly count: number;
  /** If set, the simulation ends after this time or at the first violation, even if schedules remain. */
  readonly minutes: number | undefined;
  /** The maximum number of worker processes. */
  readonly jobs: number;
}

type Warn = (message: string) => void;

/** Runs the schedules of a plan, and reduces the first one that fails. Rejects with a CliError if a worker exits. */
export async function runSimulation(plan: SimulationPlan, progress: Progress, warn: Warn): Promise<SimulateReport> {
  const { engine, clients, firstSeed, count, minutes } = plan;
  const canary = count === 1 ? undefined : runCanary(firstSeed, engine);
  const jobs = Math.min(plan.jobs, Math.ceil(count / PORTION));
  const sweepers = jobs === 1 ? [sweepHere()] : Array.from({ length: jobs }, () => sweepIn(cliMain));
  const startedMs = performance.now();
  try {
    const until = minutes === undefined ? Infinity : startedMs + minutes * MS_PER_MINUTE;
    const swept = await sweep(sweepers, { engine, first: firstSeed, count, clients }, until, progress);
    const elapsedMs = performance.now() - startedMs;
    progress.stop();
    const shrunk = shrunkOf(swept, { engine, ...clients }, warn);
    return reportOf({ engine, clients, firstSeed, swept, elapsedMs, jobs, canary, shrunk });
  } finally {
    for (const sweeper of sweepers) sweeper.stop();
  }
}

function sweep(sweepers: readonly Sweeper[], all: Portion, untilMs: number, progress: Progress): Promise<SweepResult> {
  const end = all.first + all.count;
  let first = all.first;
  let failed = false;
  const next = (): Portion | undefined => {
    const isOver = Number.isFinite(untilMs) && (failed || performance.now() > untilMs);
    if (first >= end || isOver) return undefined;
    const portion = { ...all, first, count: Math.min(PORTION, end - first) };
    first += portion.count;
    return portion;
  };
  return sweepAll(sweepers, next, ({ figures, failures }) => {
    failed = failures.length > 0;
    progress.update(`${figures.schedules} schedules, ${failures.length} violations`);
  });
}

/** Reduces the first failing schedule to a minimal one that still fails. Returns undefined if no schedule failed. */
function shrunkOf({ failures }: SweepResult, asked: Partial<ScheduleOptions>, warn: Warn): ScheduleResult | undefined {
  const [first] = failures;
  if (first === undefined) return undefined;
  warn(`seed ${first.seed} violates ${first.rule}: ${first.text}. Reducing its schedule can take several minutes.`);
  return shrinkSchedule(first.seed, asked, cryptographyOf(first.seed, realCryptography()));
}
