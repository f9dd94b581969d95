import type { ProtectionLevel, Threat, ThreatKind } from '@concordat/guards';
import { DAY_MS, Epochs } from '@concordat/protocol';
import { ThreatWatch } from '@concordat/threat-detection';
import { quickHash } from '../keys/quick-hash';
import { BEGINS_MS, recordTrace, TRACE_MS, type Scenario, type SwarmShape, type Trace } from './scenario';

/** The interval at which the detectors are evaluated. */
const EVALUATE_EVERY_MS = 250;

/** A threat report, with its time in milliseconds after the scenario began. */
export interface TimedReport {
  readonly afterMs: number;
  readonly threat: Threat;
}

/** The threat reports for one trace. */
export interface Outcome {
  readonly scenario: Scenario;
  readonly strength: number;
  readonly seed: number;
  readonly trace: Pick<Trace, 'members' | 'liars' | 'violations'>;
  readonly reports: readonly TimedReport[];
}

/** Replays a trace to the threat detectors, and returns their reports. */
export function watchTrace(trace: Trace, protection: ProtectionLevel = 'standard'): readonly TimedReport[] {
  const [first = trace.epochs.newest] = trace.epochs.all;
  const epochs = new Epochs(quickHash, first.table);
  const watch = new ThreatWatch(epochs);
  watch.protection = protection;
  const reports: TimedReport[] = [];
  let next = 0;
  for (let atMs = EVALUATE_EVERY_MS; atMs <= TRACE_MS; atMs += EVALUATE_EVERY_MS) {
    for (; (trace.observations[next]?.atMs ?? Infinity) <= atMs; next++) {
      const observation = trace.observations[next];
      // Like a real monitor, learn of an epoch from its first message.
      if (observation?.kind === 'heard' && observation.message.epoch > epochs.newest.epoch)
        for (const change of trace.epochs.changesUpTo(observation.message.epoch)) epochs.add(change);
      if (observation !== undefined) watch.notice(observation);
    }
    for (const threat of watch.look(atMs)) reports.push({ afterMs: atMs - BEGINS_MS, threat });
  }
  return reports;
}

/** Records one trace of a scenario and runs the detectors on it. */
export function tryOut(
  scenario: Scenario,
  strength: number,
  seed: number,
  { protection, ...shape }: SwarmShape & { readonly protection?: ProtectionLevel } = {},
): Outcome {
  const trace = recordTrace(scenario, strength, seed, shape);
  const { liars, violations } = trace;
  const about = { members: trace.members, liars, violations };
  return { scenario, strength, seed, trace: about, reports: watchTrace(trace, protection) };
}

/** Returns the time at which a kind of threat was first reported, or undefined if it never was. */
const firstOf = ({ reports }: Outcome, kind: ThreatKind): number | undefined =>
  reports.find(({ threat }) => threat.kind === kind)?.afterMs;

const isTrue = ({ scenario: { truth, also } }: Outcome, kind: ThreatKind): boolean =>
  truth === kind || also.includes(kind);

/** Returns the reported threats that accuse an honest member. */
export const framedBy = ({ trace, reports }: Outcome): readonly Threat[] =>
  reports.flatMap(({ threat }) => (threat.members.some((name) => !trace.liars.includes(name)) ? [threat] : []));

/** Returns the reported threats above the level low, except those that describe the scenario's attack. */
export const falseAlarmsIn = (outcome: Outcome): readonly Threat[] =>
  outcome.reports
    .map(({ threat }) => threat)
    .filter(({ level, kind }) => level !== 'low' && (outcome.scenario.truth === undefined || !isTrue(outcome, kind)));

/** The detection quality for one attack. */
export interface AttackFigures {
  readonly name: string;
  readonly kind: ThreatKind;
  readonly runs: number;
  /** The fraction of the attack's runs in which it was reported. */
  readonly recall: number;
  /** Among all runs in which this kind of threat was reported, the fraction in which the report was correct. */
  readonly precision: number;
  readonly detectP50Ms: number;
  readonly detectP95Ms: number;
  /** The lowest strength at which at least 95 % of the runs are detected, or undefined if there is none. */
  readonly weakest: number | undefined;
  readonly unit: string;
}

const quantile = (sorted: readonly number[], share: number): number =>
  sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))] ?? Infinity;

const FOUND_SHARE = 0.95;

/** Computes the detection quality of each attack, over a corpus that also contains benign faults. */
export function attackFigures(corpus: readonly Outcome[]): readonly AttackFigures[] {
  const attacks = [...new Set(corpus.map(({ scenario }) => scenario))];
  return attacks.flatMap((scenario): AttackFigures[] => {
    const { name, truth: kind, unit } = scenario;
    if (kind === undefined) return [];
    const runs = corpus.filter((outcome) => outcome.scenario === scenario);
    const recallOf = (some: readonly Outcome[]): number =>
      some.filter((outcome) => firstOf(outcome, kind) !== undefined).length / some.length;
    const reported = corpus.filter((outcome) => firstOf(outcome, kind) !== undefined);
    const times = runs.flatMap((outcome) => firstOf(outcome, kind) ?? []).sort((a, b) => a - b);
    const strengths = [...new Set(runs.map(({ strength }) => strength))].sort((a, b) => a - b);
    return [
      {
        ...{ name, kind, unit, runs: runs.length },
        recall: recallOf(runs),
        precision:
          reported.length === 0 ? 0 : reported.filter((outcome) => isTrue(outcome, kind)).length / reported.length,
        detectP50Ms: quantile(times, 0.5),
        detectP95Ms: quantile(times, 0.95),
        weakest: strengths.find((least) => recallOf(runs.filter(({ strength }) => strength === least)) >= FOUND_SHARE),
      },
    ];
  });
}

/** The false alarms for one scenario with honest members. */
export interface HonestFigures {
  readonly name: string;
  readonly runs: number;
  readonly memberDays: number;
  /** The number of runs with any report, whether or not it names a member. */
  readonly alarms: number;
  /** The number of runs with a report above the level low that the scenario does not justify. */
  readonly aboveLow: number;
  /**
   * `accused` is the number of threats that name an honest member. `accusedHigh` counts the reports of such threats
   * with the level high or critical, and `accusedProven` counts those marked as proven.
   */
  readonly accused: number;
  readonly accusedHigh: number;
  readonly accusedProven: number;
}

/** Computes the false alarms for each benign fault, and for the honest members in attack scenarios. */
export function honestFigures(corpus: readonly Outcome[]): readonly HonestFigures[] {
  const groups = new Map<string, Outcome[]>();
  for (const outcome of corpus) {
    const name = outcome.scenario.truth === undefined ? outcome.scenario.name : 'beside attackers';
    groups.set(name, [...(groups.get(name) ?? []), outcome]);
  }
  return [...groups].map(([name, runs]) => {
    const framed = runs.flatMap((outcome) => framedBy(outcome));
    return {
      ...{ name, runs: runs.length },
      memberDays: (runs.reduce((sum, { trace }) => sum + trace.members - trace.liars.length, 0) * TRACE_MS) / DAY_MS,
      alarms: runs.filter(({ reports }) => reports.length > 0).length,
      aboveLow: runs.filter((outcome) => falseAlarmsIn(outcome).length > 0).length,
      accused: new Set(framed.map(({ id }) => id)).size,
      accusedHigh: framed.filter(({ level }) => level === 'high' || level === 'critical').length,
      accusedProven: framed.filter(({ certainty }) => certainty === 'proven').length,
    };
  });
}
