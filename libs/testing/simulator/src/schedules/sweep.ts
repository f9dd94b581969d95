import type { EngineName } from '@concordat/protocol';
import type { Reached } from '../workloads/assemble';
import { countReached, MIXED_EVENTS, type MixedEvent } from '../workloads/reach';
import { WORKLOADS, type Clients, type WorkloadCounts, type WorkloadEntry } from '../workloads/table';
import { FaultCoverage } from './fault-coverage';
import { STUBS, type Cryptography } from '../keys/key-scheme';
import { runSchedule, type ScheduleResult } from './run-schedule';
import type { Profile } from './schedule';

/** One in this many schedules uses real hashes and signatures. */
const REAL_INTERVAL = 200;

/** Statistics summed over many schedules. */
export interface SweepFigures {
  schedules: number;
  events: number;
  messages: number;
  /** The number of decided sequences. */
  sequences: number;
  /** The number of decided requests. */
  decided: number;
  /** The sum of each schedule's highest view. */
  views: number;
  faults: number;
  liars: number;
  accused: number;
  /** The sum of each schedule's highest epoch. */
  epochs: number;
  /** The number of snapshots that members installed. */
  takeovers: number;
  /**
   * The number of schedules in which a NEW-VIEW preserved a decided batch without a prepared certificate, using only
   * the votes that the VIEW-CHANGEs reported.
   */
  rescued: number;
  /** The number of schedules with real signatures. */
  real: number;
}

/** A schedule that violated a rule. */
export interface SweepFailure {
  readonly seed: number;
  readonly rule: string;
  readonly member: number;
  readonly atMs: number;
  readonly text: string;
  readonly traceHash: string;
  readonly report: string;
}

/** The combined result of many schedules. It is plain data, so that it can be sent between processes. */
export interface SweepResult extends WorkloadCounts {
  readonly figures: SweepFigures;
  /** For each interaction between workloads, the number of schedules that reached it. */
  readonly mixed: Readonly<Record<MixedEvent, number>>;
  readonly profiles: Record<Profile, number>;
  readonly failures: SweepFailure[];
  /** The cell counts of a FaultCoverage. */
  readonly coverage: readonly number[];
  /** The XOR of all trace hashes. It is the same for the same seeds, however they were split among processes. */
  readonly traceHash: string;
}

const NO_FIGURES: SweepFigures = {
  schedules: 0,
  events: 0,
  messages: 0,
  sequences: 0,
  decided: 0,
  views: 0,
  faults: 0,
  liars: 0,
  accused: 0,
  epochs: 0,
  takeovers: 0,
  rescued: 0,
  real: 0,
};

/** Builds the counts of all workloads from those of each one. */
const byWorkload = (countsOf: (name: keyof WorkloadCounts, entry: WorkloadEntry) => object): WorkloadCounts =>
  Object.fromEntries(WORKLOADS.map((entry) => [entry.name, countsOf(entry.name, entry)])) as WorkloadCounts;

const countsOf = (reached: Reached): WorkloadCounts & Pick<SweepResult, 'mixed'> => ({
  ...byWorkload((name, entry) => entry.count(reached[name])),
  mixed: countReached(MIXED_EVENTS, reached.mixed),
});

/** Returns the result of a sweep with no schedules. */
export const nothingSwept = (): SweepResult => ({
  figures: { ...NO_FIGURES },
  ...countsOf({}),
  profiles: { quick: 0, standard: 0, harsh: 0, epochs: 0 },
  failures: [],
  coverage: new FaultCoverage().counts,
  traceHash: '0'.repeat(16),
});

/**
 * Runs one seed exactly as a sweep does. It uses real cryptography if `real` is given and the seed is a multiple of
 * REAL_INTERVAL. The run depends only on these arguments.
 */
function runSeed(
  seed: number,
  engine: EngineName = 'pbft',
  real?: Cryptography,
  clients: Clients = {},
): ScheduleResult {
  const { hash, keys } = cryptographyOf(seed, real);
  return runSchedule(seed, { engine, ...clients }, hash, keys);
}

/** Returns the hash function and signature scheme for a seed. */
export const cryptographyOf = (seed: number, real?: Cryptography): Cryptography =>
  isReal(seed) && real !== undefined ? real : STUBS;

const isReal = (seed: number): boolean => seed % REAL_INTERVAL === 0;

/** Runs `count` consecutive seeds, starting at `first`. */
export function runSweep(
  first: number,
  count: number,
  engine: EngineName = 'pbft',
  real?: Cryptography,
  clients: Clients = {},
): SweepResult {
  let swept = nothingSwept();
  for (let seed = first; seed < first + count; seed++)
    swept = addSwept(swept, sweptOf(runSeed(seed, engine, real, clients), real));
  return swept;
}

function sweptOf(result: ScheduleResult, real?: Cryptography): SweepResult {
  const { seed, options, stats, violations, coverage, traceHash, report } = result;
  const [first] = violations;
  return {
    figures: {
      schedules: 1,
      events: stats.events,
      messages: stats.messages,
      sequences: stats.sequences,
      decided: stats.decided,
      views: stats.view,
      faults: options.faults.length,
      liars: options.liars.length,
      accused: stats.accused,
      epochs: stats.epochs,
      takeovers: stats.takeovers,
      rescued: stats.rescues > 0 ? 1 : 0,
      real: isReal(seed) && real !== undefined ? 1 : 0,
    },
    ...countsOf(result),
    profiles: { quick: 0, standard: 0, harsh: 0, epochs: 0, [options.profile]: 1 },
    failures: first === undefined ? [] : [{ seed, ...first, traceHash, report }],
    coverage: coverage.counts,
    traceHash,
  };
}

const sum = (a: Readonly<Record<string, number>>, b: Readonly<Record<string, number>>): Record<string, number> =>
  Object.fromEntries(Object.keys(a).map((key) => [key, (a[key] ?? 0) + (b[key] ?? 0)]));

function xor(a: string, b: string): string {
  let result = '';
  for (let at = 0; at < a.length; at += 4) {
    const word = parseInt(a.slice(at, at + 4), 16) ^ parseInt(b.slice(at, at + 4), 16);
    result += word.toString(16).padStart(4, '0');
  }
  return result;
}

/** Merges the results of two sweeps. */
export function addSwept(a: SweepResult, b: SweepResult): SweepResult {
  const coverage = new FaultCoverage(a.coverage);
  coverage.add(new FaultCoverage(b.coverage));
  return {
    figures: sum({ ...a.figures }, { ...b.figures }) as unknown as SweepFigures,
    ...byWorkload((name) => sum({ ...a[name] }, { ...b[name] })),
    mixed: sum(a.mixed, b.mixed) as SweepResult['mixed'],
    profiles: sum(a.profiles, b.profiles),
    failures: [...a.failures, ...b.failures].sort((one, other) => one.seed - other.seed),
    coverage: coverage.counts,
    traceHash: xor(a.traceHash, b.traceHash),
  };
}
