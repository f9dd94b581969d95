import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checksOf } from '../tools/checks/full-plan.mjs';
import { partsOf } from '../tools/checks/parts.mjs';
import { findSpecs } from '../tools/checks/specs.mjs';
import { TestCode } from '../tools/checks/test-code.mjs';
import { OPTIONS } from '../tools/jest/surroundings.cjs';
import { MUTANTS } from '../tools/mutants/table/index.mjs';
import { ROOT, ensureDependencies, ensureNode } from './ensure.mjs';
import { SETTING } from './test-run.mjs';

export const TIMES_FILE = join(ROOT, 'tools/checks/times.json');

/**
 * Returns the checks of `.ci/full` in this checkout, with their stored times and passes.
 *
 * @param {NodeJS.ProcessEnv} env the variables of the run. A pass counts only for the same options of the tests.
 */
export async function readTestPlan(env) {
  ensureNode();
  ensureDependencies();
  Object.assign(process.env, {
    NX_WORKSPACE_ROOT_PATH: join(ROOT, '.'),
    NX_DAEMON: 'false',
    NX_ISOLATE_PLUGINS: 'false',
  });
  // Imported lazily, because a fresh clone has no node_modules.
  const { readWorkspace } = await import('../tools/checks/workspace.mjs');
  const { Passes } = await import('../tools/checks/passes.mjs');

  const workspace = await readWorkspace(ROOT);
  const sharesSwarm = (spec) => new TestCode(spec, workspace).imports('e2e/src/testing/shared-swarm.ts');
  const checks = checksOf(findSpecs(ROOT), MUTANTS, { ...SETTING, sharesSwarm });
  const times = JSON.parse(readFileSync(TIMES_FILE, 'utf8'));
  const settings = Object.fromEntries(OPTIONS.map((name) => [name, env[name] || undefined]));
  return { workspace, checks, times, parts: partsOf(checks, times), passes: new Passes(workspace, settings) };
}
