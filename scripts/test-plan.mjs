import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checksOf } from '../tools/checks/full-plan.mjs';
import { partsOf } from '../tools/checks/parts.mjs';
import { findSpecs } from '../tools/checks/specs.mjs';
import { MUTANTS } from '../tools/mutants/table/index.mjs';
import { ROOT, ensureDependencies, ensureNode } from './ensure.mjs';
import { SETTING } from './test-run.mjs';

export const TIMES_FILE = join(ROOT, 'tools/checks/times.json');

/** Returns the checks of `.ci/full` in this checkout, with their stored times and passes. @param {string} seed */
export async function readTestPlan(seed) {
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
  const checks = checksOf(findSpecs(ROOT), MUTANTS, SETTING);
  const times = JSON.parse(readFileSync(TIMES_FILE, 'utf8'));
  return { workspace, checks, times, parts: partsOf(checks, times), passes: new Passes(workspace, seed) };
}
