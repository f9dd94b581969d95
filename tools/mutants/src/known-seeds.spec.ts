import { gateSeedKillersOf } from '../known-seeds.mjs';
import type { Killer, Mutant } from '../types';

const SEEDS: Killer = { kind: 'seeds', options: {}, max: 1, rules: ['agreement'] };
const GATE_TEST: Killer = { kind: 'test', file: 'a.gate.spec.ts' };
const FULL_TEST: Killer = { kind: 'test', file: 'a.full.spec.ts' };

const mutant = (name: string, replace: string, ...killers: Killer[]): Mutant => ({
  name,
  section: '1',
  rule: 'a rule',
  patches: [{ file: 'a.ts', find: 'a', replace }],
  killers,
});

describe('the stored schedules of the gate', () => {
  it.each<[string, Mutant[], string[]]>([
    ['include one for each different patch', [mutant('a', 'x', SEEDS), mutant('b', 'y', SEEDS)], ['a', 'b']],
    ['include only the first for equal patches', [mutant('a', 'x', SEEDS, SEEDS), mutant('b', 'x', SEEDS)], ['a']],
    ['omit a patch that a test of the gate detects', [mutant('a', 'x', SEEDS), mutant('b', 'x', GATE_TEST)], []],
    ['include a patch whose test is outside the gate', [mutant('a', 'x', FULL_TEST, SEEDS)], ['a']],
  ])('%s', (_, mutants, keys) => {
    expect(gateSeedKillersOf(mutants).map(({ key }) => key)).toEqual(keys);
  });
});
