import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hashArray } from '@nx/devkit';
import { Inputs } from './inputs.mjs';

/** @import { Scope } from './inputs.mjs' */
/** @import { Check, Workspace } from './types' */

/** The latest pass of a check. @typedef {{ name: string, key: string, wallMs: number }} Pass */

/** The stored passes of a checkout. A pass counts while the check's command, the settings and all its inputs are the same. */
export class Passes {
  #workspace;
  #settings;
  #inputs;
  #folder;
  /** @type {Map<string, string>} */
  #scopeHashes = new Map();

  /** @param {Workspace} workspace @param {object} settings the variables with the tests' options, such as the seed */
  constructor(workspace, settings) {
    this.#workspace = workspace;
    this.#settings = { ...settings, node: process.version, platform: `${process.platform}-${process.arch}` };
    this.#inputs = new Inputs(workspace);
    this.#folder = join(workspace.root, '.concordat', 'checks', 'passes');
  }

  /** @param {Check} check */
  has(check) {
    return this.latest(check)?.key === this.#keyOf(check);
  }

  /** Returns the check's latest pass, which may have had other inputs. @param {Check} check @returns {Pass | undefined} */
  latest(check) {
    try {
      return JSON.parse(readFileSync(this.#fileOf(check), 'utf8'));
    } catch {
      // The file is missing, or a crash has left it incomplete.
      return undefined;
    }
  }

  /**
   * Stores passes, except those of checks whose inputs were written to after the workspace was read: it is unknown which
   * version they have tested.
   *
   * @param {readonly { check: Check, wallMs: number }[]} passed
   */
  add(passed) {
    if (passed.length === 0) return;
    const { root, hashes, readAtMs } = this.#workspace;
    const written = [...hashes.keys()].filter(
      (file) => (statSync(join(root, file), { throwIfNoEntry: false })?.ctimeMs ?? Infinity) > readAtMs,
    );
    mkdirSync(this.#folder, { recursive: true });
    for (const { check, wallMs } of passed) {
      if (written.some((file) => this.#inputs.has(check, file))) continue;
      writeFileSync(this.#fileOf(check), JSON.stringify({ name: check.name, key: this.#keyOf(check), wallMs }));
    }
  }

  /** @param {readonly Check[]} checks */
  remove(checks) {
    for (const check of checks) rmSync(this.#fileOf(check), { force: true });
  }

  /** @param {Check} check */
  #fileOf({ name }) {
    return join(this.#folder, `${hashArray([name])}.json`);
  }

  /** @param {Check} check */
  #keyOf(check) {
    const { step, mutant } = check;
    const own = this.#inputs.ownFiles(check).map((file) => this.#workspace.hashes.get(file));
    const scopes = this.#inputs.scopesOf(check).map((scope) => this.#hashOf(scope));
    return hashArray([JSON.stringify({ settings: this.#settings, step, mutant, own, scopes })]);
  }

  /** @param {Scope} scope */
  #hashOf({ id, has }) {
    const hash =
      this.#scopeHashes.get(id) ??
      hashArray([JSON.stringify([...this.#workspace.hashes].filter(([file]) => has(file)))]);
    this.#scopeHashes.set(id, hash);
    return hash;
  }
}
