import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { patched } from '../patch.cjs';
import { MUTANTS } from '../table/index.mjs';
import { MIGRATION_RULES } from '../table/migration.mjs';
import { SLOW_LEADERS } from '../table/slow-leaders.mjs';
import { SPLIT_STATES } from '../table/split-states.mjs';
import { TRANSIT } from '../table/transit.mjs';

const ROOT = resolve(__dirname, '../../..');
const read = (file: string): string => readFileSync(resolve(ROOT, file), 'utf8');

/** The sections of the specification that have rules for the engines, storage and catch-up. */
const SECTIONS = ['1', '2', '3', '4', '5', '6', '7', '8', '9', '10', '11', '12'];

/**
 * The specification sections that simulated runs rarely test: signatures, evidence, portable certificates, guards'
 * notes, snapshot files and successions, the check before a change, the API and the broker, stored keys, tickets, operators' changes and clients,
 * and client programs. The assertions of 6.6 fail only after another bug.
 */
const BESIDE_SCHEDULES = [
  '0',
  '6.6',
  '7.11',
  '7.12',
  '7.13',
  '7.14',
  '8',
  '9',
  '12',
  '13',
  '14',
  '15',
  '16',
  '17',
  '18',
  '19',
  '20',
];

describe('a source patch', () => {
  const patch = { file: 'a.ts', find: 'one', replace: 'two' };

  it('changes only the file that it names', () => {
    expect(patched('a.ts', 'one and more', [patch])).toBe('two and more');
    expect(patched('b.ts', 'one and more', [patch])).toBe('one and more');
  });

  it.each(['none', 'one one'])('is rejected unless its search text occurs exactly once: %s', (text) => {
    expect(() => patched('a.ts', text.replace('none', 'nothing'), [patch])).toThrow(/times instead of once/);
  });

  it('inserts its replacement literally', () => {
    expect(patched('a.ts', 'one', [{ ...patch, replace: '$& $1' }])).toBe('$& $1');
  });
});

describe('the table of mutants (deliberate bugs)', () => {
  it('gives each mutant a unique name, a detecting test and a real change', () => {
    expect(new Set(MUTANTS.map(({ name }) => name)).size).toBe(MUTANTS.length);
    for (const { killers, patches } of MUTANTS) {
      expect(killers.length).toBeGreaterThan(0);
      expect(patches.length).toBeGreaterThan(0);
      for (const { find, replace } of patches) expect(replace).not.toBe(find);
    }
  });

  it.each(SECTIONS)('has a mutant for section %s of the specification', (section) => {
    expect(MUTANTS.filter((mutant) => mutant.section === section).length).toBeGreaterThan(0);
  });

  it('has the simulator detect most mutants of the engines, membership and catch-up', () => {
    // A random schedule has no bound on throughput, and all its members run one build.
    const undetectable = new Set<unknown>([...SLOW_LEADERS, ...TRANSIT, ...SPLIT_STATES, ...MIGRATION_RULES]);
    const scheduled = MUTANTS.filter(
      (mutant) =>
        !undetectable.has(mutant) && !BESIDE_SCHEDULES.some((each) => `${mutant.section}.`.startsWith(`${each}.`)),
    );
    const simulated = scheduled.filter(({ killers }) =>
      killers.some((killer) => killer.kind === 'seeds' || /simulator|attack/.test(killer.file)),
    );
    expect(simulated.length).toBeGreaterThan(scheduled.length / 2);
  });

  it('names a test in the gate for every mutant of libs/core and libs/features', () => {
    const required = MUTANTS.filter(({ patches }) => patches.some(({ file }) => /^libs\/(core|features)\//.test(file)));
    // known-schedules.gate.spec.ts runs the schedules of the simulator killers.
    const outside = required.filter(({ killers }) =>
      killers.every((killer) => killer.kind === 'test' && killer.file.endsWith('.full.spec.ts')),
    );
    expect(required).not.toEqual([]);
    expect(outside.map(({ name }) => name)).toEqual([]);
  });

  it('names only spec files that exist', () => {
    const tests = MUTANTS.flatMap(({ killers }) => killers).filter((killer) => killer.kind === 'test');
    expect(tests.filter(({ file }) => !existsSync(resolve(ROOT, file)))).toEqual([]);
  });

  it.each(MUTANTS)('has patches for $name that apply to the current sources', ({ patches }) => {
    for (const file of new Set(patches.map((change) => change.file)))
      expect(patched(file, read(file), patches)).not.toBe(read(file));
  });
});
