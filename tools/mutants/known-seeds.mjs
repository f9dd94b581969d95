/** @import { Killer, Mutant, SeedKiller } from './types' */

/**
 * The file that stores, for each simulator killer, a seed whose schedule detects the mutant. The path is
 * relative to the repository's root.
 */
export const KNOWN_SEEDS = 'tools/mutants/known-seeds.json';

/**
 * Returns the simulator killers of the mutants, each with its key in the file.
 *
 * @param {readonly Mutant[]} mutants
 * @returns {{ readonly key: string, readonly killer: SeedKiller }[]}
 */
export const seedKillersOf = (mutants) =>
  mutants.flatMap(({ name, killers }) =>
    killers
      .filter((killer) => killer.kind === 'seeds')
      .map((killer, index) => ({ key: index === 0 ? name : `${name}#${index + 1}`, killer })),
  );

/**
 * Returns the simulator killers whose stored schedules the gate must run: one for each bug that no spec file of the gate
 * detects. Mutants with equal patches are the same bug.
 *
 * @param {readonly Mutant[]} mutants
 */
export function gateSeedKillersOf(mutants) {
  const bugOf = (/** @type {Mutant} */ { patches }) => JSON.stringify(patches);
  const detected = new Set(mutants.filter(({ killers }) => killers.some(isGateTest)).map(bugOf));
  return mutants.flatMap((mutant) => {
    const [first] = seedKillersOf([mutant]);
    if (first === undefined || detected.has(bugOf(mutant))) return [];
    detected.add(bugOf(mutant));
    return [first];
  });
}

/** @param {Killer} killer */
const isGateTest = (killer) => killer.kind === 'test' && !killer.file.endsWith('.full.spec.ts');
