import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { ERRORS, SERVICES } from '@concordat/api';
import { FAILURES } from '@concordat/shared-state';

const ROOT = resolve(__dirname, '../../../../..');

it('the generated clients and docs are up to date with the table of API operations', () => {
  const { status, stderr } = spawnSync(process.execPath, [join(ROOT, 'scripts/generate.mjs'), '--check'], {
    encoding: 'utf8',
  });
  expect([status, stderr]).toEqual([0, '']);
}, 120_000);

it('the API error table lists exactly the codes and HTTP statuses that the services throw', () => {
  const folders = [
    'libs/platform/nats',
    'libs/platform/service',
    ...SERVICES.map((name) => `apps/${name === 'member' ? 'consensus-node' : name}`),
  ];
  const source = folders
    .flatMap((folder) =>
      readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map((file) => join(folder, file)),
    )
    .filter((file) => /(?<!\.spec)\.ts$/.test(file) && !file.includes('testing'))
    .concat('libs/platform/api/src/api-error.ts')
    .map((file) => readFileSync(join(ROOT, file), 'utf8'))
    .join();
  const thrown = [...source.matchAll(/\b([45]\d\d)(?: [A-Za-z ]+')?[,:]\s+(?:body: \{ error: \{ code: )?'([A-Z_]+)'/g)];
  const named = thrown.map(([, status, code]) => `${code!} ${status!}`);
  const ofState = Object.entries(FAILURES).map(([code, status]) => `${code} ${status}`);
  expect([...new Set([...named, ...ofState])].sort()).toEqual(
    Object.entries(ERRORS)
      .map(([code, [status]]) => `${code} ${status}`)
      // A full NATS endpoint keeps the status that released clients expect.
      .concat('OVERLOADED 503')
      .sort(),
  );
});
