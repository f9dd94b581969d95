import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { runSchedule } from '@concordat/simulator';
import { gateSeedKillersOf, KNOWN_SEEDS } from '../known-seeds.mjs';
import { MUTANTS } from '../table/index.mjs';

const seeds = JSON.parse(readFileSync(resolve(__dirname, '../../..', KNOWN_SEEDS), 'utf8')) as Record<string, number>;

/** Many mutants share a schedule, which runs only once. */
const reports = new Map<string, string>();

describe('the simulated schedules that detect mutants', () => {
  it.each(gateSeedKillersOf(MUTANTS))('violate no rule without the mutant $key', ({ key, killer }) => {
    const seed = seeds[key];
    if (seed === undefined) throw new Error('no seed is stored: run `node tools/mutants/main.mjs --learn NAME`');
    const schedule = JSON.stringify([seed, killer.options]);
    if (!reports.has(schedule)) reports.set(schedule, runSchedule(seed, killer.options).report);
    expect(reports.get(schedule)).toBe('');
  });
});
