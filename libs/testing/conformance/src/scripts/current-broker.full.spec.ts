import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

const ROOT = resolve(__dirname, '../../../../..');
const imageVersionIn = (path: string): string =>
  /nats:(\d+\.\d+\.\d+)/.exec(readFileSync(join(ROOT, path), 'utf8'))?.[1] ?? `none in ${path}`;
const PINNED = imageVersionIn('docker-compose.yml');

/** Runs a command that prints its server and exits with 7, with a server that only reports this version. */
function runWith(version: string) {
  writeFileSync('server', `#!/bin/sh\necho 'nats-server: v${version}'\n`, { mode: 0o755 });
  const command = [join(ROOT, 'scripts/with-current-broker.mjs'), 'sh', '-c', 'echo "$NATS_SERVER_BIN"; exit 7'];
  const env = { ...process.env, CURRENT_NATS_SERVER_BIN: 'server' };
  return spawnSync(process.execPath, command, { env, encoding: 'utf8' });
}

it('the chart and the compose file pin the same NATS version', () => {
  expect(imageVersionIn('k8s/concordat/values.yaml')).toBe(PINNED);
});

describe('a run with the current NATS server', () => {
  it.each([PINNED.replace(/\d+$/, '0'), '2.100.0'])(
    "uses version %s, and returns the command's exit code",
    (version) => {
      expect(runWith(version)).toMatchObject({ status: 7, stdout: `nats-server ${version}\n${resolve('server')}\n` });
    },
  );

  it.each(['2.9.10', '2.14.7'])('does not start with version %s, and says how to get a newer one', (version) => {
    const { status, stdout, stderr } = runWith(version);
    expect([status, stdout]).toEqual([1, '']);
    expect(stderr).toMatch(new RegExp(`has version ${version}: .* set CURRENT_NATS_SERVER_BIN`));
  });
});
