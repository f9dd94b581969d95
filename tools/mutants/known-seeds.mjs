/** @import { Mutant, SeedKiller } from './types' */

/**
 * The file that stores, for each simulator killer, a seed whose schedule detects the mutant. The gate runs these
 * schedules without any mutant. The path is relative to the repository's root.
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
