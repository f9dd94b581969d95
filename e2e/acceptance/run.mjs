import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { buildRelease, RELEASES } from '../../releases/build.mjs';
import {
  ROOT,
  SetupError,
  ensureBuilt,
  ensureChromium,
  ensureDependencies,
  ensureNatsServer,
  ensureNginx,
  ensureNode,
  withSetupErrors,
} from '../../scripts/ensure.mjs';
import { exclusively } from '../../scripts/setup-lock.mjs';
import { runOnTestHost } from '../../tools/test-host/test-host.mjs';

/** `node e2e/acceptance/run.mjs [NAME...] [--JEST-OPTION...]` runs the suites whose file names begin with a NAME, or all. */
await withSetupErrors(async () => {
  const args = process.argv.slice(2);
  const options = args.filter((each) => each.startsWith('-') && each !== '--runTestsByPath');
  const names = args.filter((each) => !each.startsWith('-')).map((each) => basename(each));
  const all = readdirSync(import.meta.dirname).filter((file) => file.endsWith('.spec.ts'));
  const unknown = names.find((name) => !all.some((file) => file.startsWith(name)));
  if (unknown !== undefined) throw new SetupError(`There is no suite ${unknown}: choose from ${all.join(', ')}.`);
  const specs = all.filter((file) => names.length === 0 || names.some((name) => file.startsWith(name)));

  // The test host has no network, so everything is fetched first.
  ensureNode();
  ensureDependencies();
  ensureBuilt();
  exclusively(ensureNginx);
  for (const release of RELEASES.slice(-2)) buildRelease(release);
  Object.assign(process.env, { NATS_SERVER_BIN: ensureNatsServer(), CHROMIUM_BIN: ensureChromium() });

  const here = (file) => join(import.meta.dirname, file);
  const jest = [join(ROOT, 'node_modules/jest/bin/jest.js'), '--config', here('jest.config.cjs'), '--runInBand'];
  process.exitCode = await runOnTestHost(
    [process.execPath, ...jest, ...options, '--runTestsByPath', ...specs.map(here)],
    {
      agent: here('programs/agent.mjs'),
      apps: specs.some((file) => /^(compose|helm)/.test(file)),
      docker: specs.some((file) => !file.startsWith('helm')),
      kubernetes: specs.some((file) => file.startsWith('helm')),
    },
  );
});
