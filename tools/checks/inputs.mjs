import { isAt } from './specs.mjs';
import { TestCode } from './test-code.mjs';

/** @import { Check, Project, Workspace } from './types' */

/** The text and pictures of the manual. */
const PAGE = /\.md$|^docs\/.*\.(png|svg)$/;
const SPEC = /\.spec\.tsx?$/;
const GOLDEN_FILE = /^libs\/[^/]+\/[^/]+\/golden\//;
const KNOWN_SEEDS = 'tools/mutants/known-seeds.json';
export const MUTANT_TABLE = 'tools/mutants/table/';

/** Only the gate uses these files, and a check whose code names them. */
export const DEVELOPMENT_TOOLS = [
  ...['tools/bench/', 'tools/checks/', 'tools/model/', MUTANT_TABLE, KNOWN_SEEDS],
  ...['eslint.config.mjs', '.oxlintrc.json', '.prettierrc', '.prettierignore', '.editorconfig'],
];
/** These files belong to no project. A unit test that reads one lists it under `readByTests`. */
export const OUTSIDE_THE_SOURCES = ['docs/', 'clients/python/', 'docker-compose.yml', 'systemd/', 'tools/test-host/'];
/** The files in these directories serve their own suites, and other suites only by an import. */
export const SUITE_DIRECTORIES = ['e2e/acceptance/', 'e2e/browser/', 'e2e/installed/', 'e2e/released/', 'k8s/check/'];

/** A set of files that many checks can have in common. @typedef {{ id: string, has: (file: string) => boolean }} Scope */

/**
 * The files that can change each check's result. Every rule here names files that cannot, so a file of a new kind is an
 * input of all checks.
 */
export class Inputs {
  #workspace;
  /** @type {Map<string, TestCode>} */
  #code = new Map();
  /** @type {Map<string, Project | undefined>} */
  #owners = new Map();

  /** @param {Workspace} workspace */
  constructor(workspace) {
    this.#workspace = workspace;
  }

  /** Returns the innermost project that contains the file, which may have been deleted. @param {string} file */
  projectOf(file) {
    if (!this.#owners.has(file)) {
      const around = this.#workspace.projects.filter(({ root }) => file.startsWith(`${root}/`));
      this.#owners.set(file, around.sort((a, b) => b.root.length - a.root.length)[0]);
    }
    return this.#owners.get(file);
  }

  /** Returns true if the file belongs to no project and no rule names it, such as package.json. @param {string} file */
  isShared(file) {
    const isNamed = [...OUTSIDE_THE_SOURCES, ...DEVELOPMENT_TOOLS].some((path) => isAt(file, path));
    return this.projectOf(file) === undefined && !PAGE.test(file) && !isNamed;
  }

  /** Returns the code of a check that runs the product. @param {Check} check */
  codeOf({ spec, script = '' }) {
    const first = spec ?? script;
    const code = this.#code.get(first) ?? new TestCode(first, this.#workspace);
    this.#code.set(first, code);
    return code;
  }

  /** Returns the files that belong to this check itself. @param {Check} check @returns {string[]} */
  ownFiles({ spec, script, mutant }) {
    if (mutant === undefined) return [spec ?? [], script ?? []].flat();
    const killers = mutant.killers.map((killer) => (killer.kind === 'test' ? killer.file : KNOWN_SEEDS));
    return [...mutant.patches.map(({ file }) => file), ...killers];
  }

  /** Returns the check's other inputs. @param {Check} check @returns {Scope[]} */
  scopesOf(check) {
    if (check.runs === 'everything') return [{ id: 'everything', has: () => true }];
    if (check.runs === 'product') return [this.#product(check)];
    const first = check.spec ?? check.script;
    // A mutant's own definition is part of its key, and the runner reads no other.
    const files = first === undefined ? [...this.ownFiles(check), 'tools/mutants/main.mjs'] : [first];
    return [...new Set(files.map((file) => this.projectOf(file)))].map((project) => this.#sources(project, check));
  }

  /** @param {Check} check @param {string} file */
  has(check, file) {
    return this.ownFiles(check).includes(file) || this.scopesOf(check).some((scope) => scope.has(file));
  }

  /** @param {Project | undefined} project @param {Check} check @returns {Scope} */
  #sources(project, { spec, mutant }) {
    if (project === undefined) return { id: 'everything', has: () => true };
    // The mutants' runner and the models are scripts, and do not read what the tests of their projects read.
    const isTested = spec !== undefined || (mutant !== undefined && project.name !== 'mutants');
    const skipped = mutant === undefined ? [] : [MUTANT_TABLE, KNOWN_SEEDS];
    return {
      id: `${project.name} ${String(isTested)} ${skipped.join()}`,
      has: (file) => {
        if (skipped.some((path) => isAt(file, path))) return false;
        if (isTested && project.readByTests.some((prefix) => file.startsWith(prefix))) return true;
        if (SPEC.test(file)) return false;
        if (GOLDEN_FILE.test(file)) return true;
        const owner = this.projectOf(file);
        if (owner !== undefined) return owner === project || (project.closure.includes(owner.name) && !PAGE.test(file));
        return this.isShared(file);
      },
    };
  }

  /** @param {Check} check @returns {Scope} */
  #product(check) {
    const code = this.codeOf(check);
    const first = check.spec ?? check.script ?? '';
    return {
      id: first,
      has(file) {
        if (code.imports(file)) return true;
        if (SPEC.test(file)) return code.names(file);
        if (PAGE.test(file)) return code.mayRead(file);
        const directory = [...DEVELOPMENT_TOOLS, ...SUITE_DIRECTORIES].find((path) => isAt(file, path));
        return directory === undefined || isAt(first, directory) || code.names(directory);
      },
    };
  }
}
