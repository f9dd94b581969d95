import { setTimeout as pause } from 'node:timers/promises';
import { until } from '@concordat/until';
import type { ChaosLoad } from './chaos-load';
import { chaosPlan, MEMBER_FAULTS, stepText, type MemberFault, type Step } from './chaos-plan';
import type { ChaosSwarm, Recovery } from './chaos-swarm';

/** The result of one step. */
export interface StepReport extends Recovery {
  readonly step: string;
  readonly kind: Step['kind'];
  /**
   * The time from the injection of the fault until the other members decided a new proposal. Undefined if the step left
   * the swarm without a quorum.
   */
  readonly duringMs: number | undefined;
}

/** The result of a run. */
export interface ChaosReport {
  readonly steps: readonly StepReport[];
  /** How often each kind of fault and each kind of step occurred. */
  readonly counts: Readonly<Record<MemberFault | Step['kind'], number>>;
}

/** Formats a run as one readable line, with the median and maximum recovery times. */
export function reportText({ steps, counts }: ChaosReport): string {
  const spread = (times: readonly number[]): string => {
    const sorted = [...times].sort((a, b) => a - b);
    return `${String(sorted[Math.floor(sorted.length / 2)])} / ${String(sorted.at(-1))}`;
  };
  const slowest = [...steps].sort((a, b) => b.allMs - a.allMs)[0];
  const during = steps.flatMap(({ duringMs }) => (duringMs === undefined ? [] : [duringMs]));
  return [
    `${String(steps.length)} steps (${MEMBER_FAULTS.map((fault) => `${fault} ${String(counts[fault])}`).join(', ')}, broker ${String(counts.broker)})`,
    `first decision after healing ${spread(steps.map(({ firstMs }) => firstMs))} ms`,
    `every member's ${spread(steps.map(({ allMs }) => allMs))} ms`,
    `next decision while f are faulty ${spread(during)} ms`,
    `slowest: ${slowest?.step ?? 'none'}`,
  ].join('; ');
}

/** Runs the seed's steps in order for `durationMs`, and at least until every kind of fault has occurred. */
export async function runChaos(
  chaos: ChaosSwarm,
  load: ChaosLoad,
  seed: number,
  durationMs: number,
): Promise<ChaosReport> {
  const steps: StepReport[] = [];
  const counts = {
    ...Object.fromEntries(MEMBER_FAULTS.map((fault) => [fault, 0])),
    minority: 0,
    broker: 0,
    majority: 0,
  } as Record<MemberFault | Step['kind'], number>;
  const end = performance.now() + durationMs;
  for (const step of chaosPlan(seed)) {
    if (performance.now() > end && Object.values(counts).every((count) => count > 0)) break;
    try {
      steps.push(await perform(chaos, load, step));
    } catch (error) {
      const before = steps.map((report) => `  ${report.step}`).join('\n');
      throw new Error(`step ${String(steps.length + 1)}, ${stepText(step)}; before it:\n${before}`, { cause: error });
    }
    counts[step.kind] += 1;
    for (const { fault } of step.faults) counts[fault] += 1;
    await pause(step.restMs);
  }
  return { steps, counts };
}

async function perform(chaos: ChaosSwarm, load: ChaosLoad, step: Step): Promise<StepReport> {
  const struckAt = performance.now();
  const heal = await chaos.inject(step);
  await pause(step.holdMs);
  const duringMs = step.kind === 'minority' ? await progressSince(load, struckAt) : undefined;
  await heal();
  const recovery = await chaos.recovered();
  return { step: stepText(step), kind: step.kind, duringMs, ...recovery };
}

/**
 * Returns the milliseconds until the first decision of a proposal sent after `since`. Up to f faulty members must not
 * block the others.
 */
async function progressSince(load: ChaosLoad, since: number): Promise<number> {
  const fresh = await until('a decision in spite of the fault', () => load.firstAskedAfter(since));
  return Math.round(fresh.at - since);
}
