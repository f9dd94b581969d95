import { Inputs, MUTANT_TABLE } from './inputs.mjs';
import { isAt } from './specs.mjs';
import { leftToOthers } from './subjects.mjs';

/** @import { Check, Mutant, Workspace } from './types' */

/** @typedef {(file: string) => boolean} Selects */

/** The directories of a project with the code and data that its tests share. */
const TEST_SUPPORT = /\/(testing|golden)\//;

/**
 * A mutant is selected by its definition, by what its tests share and by the tools that run it, but not by the other
 * product code that its tests call.
 *
 * @param {Mutant} mutant @param {Inputs} inputs @param {Workspace} workspace @returns {Selects}
 */
function selectsMutant({ name, killers }, inputs, { tableFiles }) {
  const definition = tableFiles.get(name);
  const definitions = new Set([...tableFiles.values(), `${MUTANT_TABLE}index.mjs`]);
  const testProjects = killers.flatMap((killer) => (killer.kind === 'test' ? [inputs.projectOf(killer.file)] : []));
  const hasSeeds = killers.some(({ kind }) => kind === 'seeds');
  return (file) => {
    // A file of the table that defines no mutant serves all of them.
    if (file.startsWith(MUTANT_TABLE)) return definition === undefined || file === definition || !definitions.has(file);
    const owner = inputs.projectOf(file);
    if (owner === undefined) return inputs.isShared(file);
    if (/\.(spec\.tsx?|md|json)$/.test(file) && !file.includes('/golden/')) return false;
    if (owner.name === 'mutants' || (hasSeeds && owner.name === 'simulator')) return true;
    return testProjects.includes(owner) && TEST_SUPPORT.test(file.slice(owner.root.length));
  };
}

/** @param {Check} check @param {Inputs} inputs @param {Workspace} workspace @returns {Selects} */
function selectsProductCheck(check, inputs, { projects }) {
  const code = inputs.codeOf(check);
  const left = leftToOthers(check, projects).filter((path) => !code.names(path));
  if (!code.names('python') && !code.names('Python')) left.push('clients/python/');
  return (file) => inputs.has(check, file) && (code.imports(file) || !left.some((path) => isAt(file, path)));
}

/** @param {Check} check @param {Inputs} inputs @param {Workspace} workspace @returns {Selects} */
function selects(check, inputs, workspace) {
  if (check.mutant !== undefined) return selectsMutant(check.mutant, inputs, workspace);
  if (check.runs === 'product') return selectsProductCheck(check, inputs, workspace);
  const left = leftToOthers(check, workspace.projects);
  return (file) => inputs.has(check, file) && !left.some((path) => isAt(file, path));
}

/**
 * Returns the checks that the changed files select, each with the reason.
 *
 * @param {readonly Check[]} checks @param {readonly string[]} changed @param {Workspace} workspace
 * @returns {Map<Check, string>}
 */
export function selectChecks(checks, changed, workspace) {
  const inputs = new Inputs(workspace);

  /** @param {Check} check @returns {string | undefined} */
  function reasonFor(check) {
    const own = inputs.ownFiles(check).find((file) => changed.includes(file));
    if (own !== undefined) return check.mutant ? `its source or test changed: ${own}` : 'its own file changed';
    const file = changed.find(selects(check, inputs, workspace));
    if (file === undefined) return undefined;
    if (check.runs === 'everything') return 'every change needs it';
    return inputs.isShared(file) ? `any check may depend on ${file}` : `it depends on ${file}`;
  }

  /** @type {Map<Check, string>} */
  const reasons = new Map();
  for (const check of checks) {
    const reason = reasonFor(check);
    if (reason !== undefined) reasons.set(check, reason);
  }
  return reasons;
}
