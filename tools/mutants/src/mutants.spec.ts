import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { patched } from '../patch.cjs';
import { MUTANTS } from '../table/index.mjs';

const ROOT = resolve(__dirname, '../../..');
const read = (file: string): string => readFileSync(resolve(ROOT, file), 'utf8');

/** The sections of the specification that have rules for the engines, storage and catch-up. */
const SECTIONS = ['1', '2', '3', '4', '5', '6', '7', '8', '9', '10', '11', '12'];

/**
 * The specification sections that simulated runs rarely test: signatures, evidence, portable certificates, guards'
 * notes, snapshot files and successions, the API and the broker, stored keys, tickets and operators' changes.
 */
const BESIDE_SCHEDULES = ['0', '7.11', '7.12', '7.13', '8', '9', '12', '13', '14', '15', '16'];

describe('patches', () => {
  const patch = { file: 'a.ts', find: 'one', replace: 'two' };

  it('change their file, and no other', () => {
    expect(patched('a.ts', 'one and more', [patch])).toBe('two and more');
    expect(patched('b.ts', 'one and more', [patch])).toBe('one and more');
  });

  it.each(['none', 'one one'])('are refused where their text does not stand exactly once: %s', (text) => {
    expect(() => patched('a.ts', text.replace('none', 'nothing'), [patch])).toThrow(/times instead of once/);
  });

  it('take their replacement as it is', () => {
    expect(patched('a.ts', 'one', [{ ...patch, replace: '$& $1' }])).toBe('$& $1');
  });
});

describe('mutants', () => {
  it('have names of their own, a killer each, and change something', () => {
    expect(new Set(MUTANTS.map(({ name }) => name)).size).toBe(MUTANTS.length);
    for (const { killers, patches } of MUTANTS) {
      expect(killers.length).toBeGreaterThan(0);
      expect(patches.length).toBeGreaterThan(0);
      for (const { find, replace } of patches) expect(replace).not.toBe(find);
    }
  });

  it.each(SECTIONS)('break a rule of section %s', (section) => {
    expect(MUTANTS.filter((mutant) => mutant.section === section).length).toBeGreaterThan(0);
  });

  it('of engines, membership and catching up are killed by the simulator in most cases, not only by the test beside the rule', () => {
    const scheduled = MUTANTS.filter(
      ({ section }) => !BESIDE_SCHEDULES.some((each) => `${section}.`.startsWith(`${each}.`)),
    );
    const simulated = scheduled.filter(({ killers }) =>
      killers.some((killer) => killer.kind === 'seeds' || /simulator|attack/.test(killer.file)),
    );
    expect(simulated.length).toBeGreaterThan(scheduled.length / 2);
  });

  it.each(MUTANTS)('$name fits the sources', ({ patches }) => {
    for (const file of new Set(patches.map((change) => change.file)))
      expect(patched(file, read(file), patches)).not.toBe(read(file));
  });
});
