import { expectedSeconds, runInLanes } from '../lanes.mjs';
import { PART_SECONDS, partsOf, stepsOf, timesOf, totalSeconds } from '../parts.mjs';
import type { Part } from '../types';
import { suiteCheck } from './testing/checks';

const suites = (count: number, group = 'processes') =>
  Array.from({ length: count }, (_, index) => suiteCheck(`e2e/src/${group}-${index}.spec.ts`, group));

describe('the parts of the full run', () => {
  it('have about equal times, not equal numbers of suites, and contain each suite once', () => {
    const checks = suites(11);
    const times = Object.fromEntries(checks.map(({ name }, index) => [name, index === 0 ? 250 : 25]));
    const parts = partsOf(checks, times);
    expect(parts.map(({ name, checks: own }) => [name, own.length, totalSeconds(own, times)])).toEqual([
      ['processes-1', 1, 250],
      ['processes-2', 10, 250],
    ]);
    expect(parts.flatMap((part) => part.checks)).toEqual(checks);
  });

  it('keep the suites of the Kubernetes cluster in one step', () => {
    const checks = suites(3, 'kubernetes');
    const parts = partsOf(checks, Object.fromEntries(checks.map(({ name }) => [name, PART_SECONDS])));
    expect(parts.flatMap(stepsOf).map(({ step }) => step.specs)).toEqual([checks.map(({ spec }) => spec)]);
  });

  it('take their times from the latest passes, and keep the stored time of a check without one', () => {
    const checks = ['e2e/src/new', 'e2e/src/old', 'libs/a/b/src/short', 'libs/a/b/src/long'].map((name) =>
      suiteCheck(name),
    );
    const wallMs: Record<string, number> = {
      'e2e/src/new': 1_500,
      'libs/a/b/src/short': 900,
      'libs/a/b/src/long': 9_000,
    };
    const latest = ({ name }: { name: string }) => (name in wallMs ? { wallMs: wallMs[name]! } : undefined);
    expect(timesOf(checks, { latest }, { 'e2e/src/new': 9, 'e2e/src/old': 7, 'e2e/src/deleted': 5 })).toEqual({
      'e2e/src/new': 2,
      'e2e/src/old': 7,
      'libs/a/b/src/long': 9,
    });
  });
});

describe('the lanes of the full run', () => {
  const GROUPS = ['gate', 'units', 'mutants', 'processes', 'acceptance', 'packages', 'kubernetes'];

  /** Returns the parts that were running at each start of a part. */
  async function overlaps(isSerial: boolean, groups = GROUPS): Promise<string[]> {
    const running = new Set<string>();
    const seen: string[] = [];
    const run = async ({ name }: Part) => {
      seen.push([...running.add(name)].sort().join('+'));
      await new Promise(setImmediate);
      running.delete(name);
    };
    await runInLanes(
      groups.map((group) => ({ name: group, group, checks: [] })),
      run,
      isSerial,
    );
    return seen;
  }

  it('run two parts at a time, but never two that write packages, and none beside the gate or the cluster', async () => {
    expect(await overlaps(false)).toEqual([
      ...['gate', 'kubernetes', 'acceptance', 'acceptance+units'],
      ...['packages+units', 'mutants+packages', 'mutants+processes'],
    ]);
  });

  it('run three parts at a time only if all three mostly wait', async () => {
    const seen = await overlaps(false, ['processes', 'shared-swarm', 'current-nats', 'units', 'acceptance']);
    expect(seen.filter((names) => names.split('+').length > 2)).toEqual(['current-nats+processes+shared-swarm']);
  });

  it('run one part at a time on request', async () => {
    expect((await overlaps(true)).sort()).toEqual([...GROUPS].sort());
  });

  it('are expected to divide the time of the parts that can run together by their number', () => {
    const checks = [...suites(1, 'kubernetes'), ...suites(4, 'releases'), ...suites(6, 'processes')];
    expect(expectedSeconds(checks, Object.fromEntries(checks.map(({ name }) => [name, 100])))).toBe(100 + 200 + 200);
  });
});
