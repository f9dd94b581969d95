import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { ensureSpin, ROOT, SetupError, withSetupErrors } from '../../scripts/ensure.mjs';
import { bundlePatched } from '../mutants/bundle.mjs';
import patchModule from '../mutants/patch.cjs';
import { MUTANTS } from '../mutants/table/index.mjs';

const USAGE = 'Usage: node tools/model/main.mjs [--large] [--keep] [NAME...]';

function readArguments() {
  const options = { large: { type: 'boolean' }, keep: { type: 'boolean' } };
  try {
    return parseArgs({ options, allowPositionals: true });
  } catch (error) {
    throw new SetupError(`${error.message}\n${USAGE}`);
  }
}

/**
 * Loads the checks together with the TypeScript rules.
 *
 * @param {string} folder the directory for the bundle
 * @param {string} [mutant] the name of a mutant to apply to the rules
 * @returns {Promise<typeof import('./src/index')>}
 */
async function load(folder, mutant) {
  const patches = mutant === undefined ? [] : MUTANTS.find(({ name }) => name === mutant)?.patches;
  if (patches === undefined) throw new Error(`tools/mutants/table has no mutant ${mutant}`);
  const entry = { name: 'model', project: 'tools/model', file: 'src/index.ts' };
  return createRequire(import.meta.url)(await bundlePatched(entry, patches, mkdtempSync(join(folder, 'bundle-'))));
}

await withSetupErrors(async () => {
  const { values, positionals: names } = readArguments();
  const spin = ensureSpin();
  mkdirSync(join(ROOT, '.concordat'), { recursive: true });
  const folder = mkdtempSync(join(ROOT, '.concordat', 'model-'));
  let keep = values.keep;
  try {
    const { CHECKS, LARGE_CHECKS, runChecks } = await load(folder);
    const checks = values.large ? LARGE_CHECKS : CHECKS;
    const known = checks.map(({ name }) => name);
    const unknown = names.find((name) => !known.includes(name));
    if (unknown !== undefined) throw new SetupError(`there is no check ${unknown}: choose from ${known.join(', ')}.`);
    const selected = checks.filter(({ name }) => names.length === 0 || names.includes(name));
    const counts = await runChecks(selected, {
      spin,
      folder,
      sources: join(ROOT, 'tools/model/promela'),
      patched: patchModule.patched,
      loadMutant: async (mutant) => (await load(folder, mutant)).RULES,
    });
    keep ||= counts.failed > 0;
    if (keep) console.log(`To print a counterexample: cd "${join(folder, 'NAME')}" && "${spin}" -t -p -b model.pml`);
    if (process.env.TEST_REPORT) writeFileSync(process.env.TEST_REPORT, JSON.stringify(counts));
    else console.log(`${counts.passed} passed, ${counts.failed} failed`);
    process.exitCode = counts.failed > 0 ? 1 : 0;
  } finally {
    if (!keep) rmSync(folder, { recursive: true, force: true });
  }
});
