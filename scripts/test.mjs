// `node scripts/test.mjs` runs the quick tests. `.ci/run` passes `--gate`.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gatePlanOf } from '../tools/checks/gate-plan.mjs';
import { runSteps } from '../tools/checks/run-steps.mjs';
import { findSpecs } from '../tools/checks/specs.mjs';
import { ROOT, SetupError } from './ensure.mjs';
import { givenSetting } from './given.mjs';
import { SETTING, withSetUp, withSummary } from './test-run.mjs';

await withSummary(async () => {
  const [option] = process.argv.slice(2);
  if (option !== undefined && option !== '--gate')
    throw new SetupError(`unknown option ${option}: to run single suites, use \`npx jest PATH\`.`);
  const run = option === undefined ? 'quick' : 'gate';
  const plan = gatePlanOf(findSpecs(ROOT), { ...SETTING, hasVectors: Boolean(givenSetting('VECTORS_DIR')) });
  const steps = plan[run].map((step) => ({ ...step, name: `${run}: ${step.name}` }));
  const report = await withSetUp((env) => runSteps(steps, ROOT, env, ({ name }) => console.log(`== ${name}`)));

  const folder = join(ROOT, '.concordat', 'checks');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, `${run}.json`), `${JSON.stringify(report, null, 1)}\n`);
  return report;
});
