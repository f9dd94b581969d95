import { bundleSimulator } from './bundle.mjs';
import { failureWithoutMutant, runSeedsIn } from './killers.mjs';

/** @import { Kill, Mutant, TestKiller } from './types' */

/** Checks that killers pass without any mutant. It runs each spec file and each schedule at most once. */
export class Baseline {
  /** @type {Map<string, Promise<string | undefined>>} */
  #failures = new Map();
  /** @type {Promise<string> | undefined} */
  #bundle;
  /** @type {readonly TestKiller[]} */
  #tests;
  #folder;

  /** @param {readonly Mutant[]} mutants those of this run @param {string} folder the directory for the bundle */
  constructor(mutants, folder) {
    this.#tests = mutants.flatMap(({ killers }) => killers).filter((killer) => killer.kind === 'test');
    this.#folder = folder;
  }

  /**
   * Returns a message if the tests or the seed that killed a mutant also fail without it.
   *
   * @param {Kill} kill
   * @returns {Promise<string | undefined>}
   */
  failureOf({ killer, seed = 0 }) {
    const key = killer.kind === 'test' ? killer.file : JSON.stringify([seed, killer.options]);
    const failure =
      this.#failures.get(key) ??
      (killer.kind === 'test' ? this.#runSpec(killer.file) : this.#runSchedule(seed, killer.options));
    this.#failures.set(key, failure);
    return failure;
  }

  /** @param {string} file */
  #runSpec(file) {
    const titles = this.#tests.filter((test) => test.file === file).map(({ title }) => title);
    return failureWithoutMutant(file, titles);
  }

  /** @param {number} seed @param {object} options */
  async #runSchedule(seed, options) {
    this.#bundle ??= bundleSimulator([], this.#folder);
    const { verdict, reason } = await runSeedsIn(await this.#bundle, { options, seeds: [seed], rules: 'any' });
    return verdict === 'survived' ? undefined : `options ${JSON.stringify(options)}, seed ${seed}: ${reason}`;
  }
}
