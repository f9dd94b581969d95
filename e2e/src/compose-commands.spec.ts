import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { until } from '@concordat/until';
import { parse } from 'yaml';
import { CLI } from './testing/command-line';
import { freePort } from './testing/free-port';
import { Provisioned } from './testing/provisioned';
import { MemberProcess, ROOT } from './testing/swarm';

// This suite needs no Docker engine. Each command gets only the environment of its service, with a directory in place
// of its volume, and reaches the members under their names in the compose file.

interface Service {
  readonly environment: Readonly<Record<string, string>>;
  readonly volumes: readonly [string];
  readonly command?: readonly [string];
}

const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
const { services } = parse(read('docker-compose.yml'), { merge: true }) as { services: Record<string, Service> };
const LINES =
  read('docs/operating/docker.md')
    .split('## Commands')[1]
    ?.match(/(?<=compose run --rm )[^`#\n]+/g) ?? [];
const ports: Record<string, number> = {};
const members: MemberProcess[] = [];
let provisioned: Provisioned;

async function composeRun(line: string): Promise<string> {
  const [name = '', ...args] = line.trim().split(' ');
  const { environment, volumes } = services[name]!;
  const [volume = '', mount = ''] = volumes[0].split(':');
  const own = JSON.stringify(environment)
    .replaceAll(mount, provisioned.file(volume, ''))
    .replace(/\$\{\w+:-(.*?)\}/g, '$1');
  const env = { ...(JSON.parse(own) as object), PATH: process.env['PATH'], ROUTED_ADDRESSES: JSON.stringify(ports) };
  const routing = ['--require', join(__dirname, 'testing/runbook/routed-addresses.cjs')];
  const options = { env, cwd: provisioned.folder, timeout: 90_000 };
  return (await promisify(execFile)(process.execPath, [...routing, CLI, ...args], options)).stdout;
}

beforeAll(async () => {
  provisioned = await Provisioned.start(4, services['provision']?.command?.[0].match(/--plain-http/g) ?? []);
  for (const name of ['node-0', 'node-1', 'node-2', 'node-3']) {
    const port = await freePort();
    ports[`http://${name}:8002`] = port;
    const folder = provisioned.file('data', name);
    mkdirSync(folder, { recursive: true });
    const settings = {
      ...provisioned.settings(name),
      ...{ NODE_ID: name, HTTP_NAMES: name, HTTP_PORT: String(port), HTTP_TLS_CERT_FILE: '', HTTP_TLS_KEY_FILE: '' },
      DECISION_STREAM_BYTES: String(16 * 1024 * 1024),
    };
    members.push(new MemberProcess(name, `http://127.0.0.1:${port}`, folder, settings));
  }
  for (const member of members) member.start();
  for (const { name, url } of members) await until(`${name} is ready`, async () => (await fetch(`${url}/readyz`)).ok);
});
afterAll(async () => {
  await Promise.all(members.map((member) => member.end('SIGKILL')));
  await provisioned.stop();
});

it("the compose file's command services run the documented state, lock and ticket commands, and fail over", async () => {
  const [put = '', lock = '', identify = '', policy = '', run = '', vote = ''] = LINES;
  await composeRun(put);
  expect(await composeRun(lock)).toBe('deployed\n');
  await composeRun(policy.replaceAll('CLIENT', (await composeRun(identify)).trim()));
  const approved = until(
    'a ticket',
    async () => /"id": ?(\d+)/.exec(await composeRun('operator ticket list --json'))?.[1],
  ).then((id) => composeRun(vote.replace('ID', id)));
  const [output] = await Promise.all([composeRun(run), approved]);
  expect(output).toBe('deployed\n');
  await members[0]?.end('SIGKILL');
  expect(await composeRun('concordat state get color --timeout-ms 60000')).toContain('blue');
});
