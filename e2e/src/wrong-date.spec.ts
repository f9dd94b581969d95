import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connect, type SwarmClient, type Ticket } from '@concordat/client';
import { DAY_MS } from '@concordat/protocol';
import { until } from '@concordat/until';
import { CLI, concordatIn, type CommandResult } from './testing/command-line';
import { LocalUp } from './testing/local-up';
import { ROOT } from './testing/swarm';

const PENDING = 6;
const IN_PYTHON = `
import json, sys
sys.path.insert(0, sys.argv[1])
from concordat_client import Swarm, read_key
with Swarm(sys.argv[2], genesis=json.load(open(sys.argv[3])), key=read_key(sys.argv[4])) as swarm:
    print(swarm.tickets.restart_budget("daily")["spent"])
    print(swarm.tickets.finish(int(sys.argv[5]), "no_effect", early=True)["settled_early"])
    print(swarm.changes.approve({"kind": "state", "request": {"op": "restart_budget", "name": "daily"}})["status"])
`;

const scratch = mkdtempSync(join(tmpdir(), 'concordat-date-'));
let up: LocalUp;
let agent: SwarmClient;
let logTime: string;

const at = (name: string): string => join(up.folder, name);
const offline = (...args: string[]): Promise<CommandResult> =>
  concordatIn({ HOME: scratch, XDG_CONFIG_HOME: scratch }, ...args, '--genesis', at('genesis.json'));
const run = (...args: string[]): Promise<CommandResult> => offline(...args, '--server', up.urlOf('node-0'));
const as = (operator: string, ...args: string[]): Promise<CommandResult> =>
  run(...args, '--operator-key', at(`${operator}.json`));
const get = (path: string): Promise<Response> => fetch(up.urlOf('node-0') + path);
const connectAs = (keyFile?: string): Promise<SwarmClient> =>
  connect({
    servers: up.urlOf('node-0'),
    genesis: JSON.parse(readFileSync(at('genesis.json'), 'utf8')),
    ...(keyFile !== undefined && { keyFile }),
  });

async function pay(key: string, cost: number, outcome: 'done' | 'unsure'): Promise<Ticket> {
  const { tickets } = agent;
  const { id } = await tickets.request({ kind: 'pay', key, arguments: {}, costMax: cost });
  await tickets.start(id, { kind: 'pay', arguments: {}, store: 'store', cost });
  return tickets.finish(id, { outcome });
}

beforeAll(async () => {
  const preload = `--require "${join(ROOT, 'e2e/src/testing/set-clock.cjs')}"`;
  const env = { ...process.env, NODE_OPTIONS: preload, CLOCKS_FOLDER: scratch, NODE_ID: 'launcher' };
  const options = ['--nodes', '1', '--operators', '2', '--operator-threshold', '2'];
  up = await LocalUp.launch({ command: process.execPath, args: [CLI], env }, join(scratch, 'swarm'), options);
  writeFileSync(join(scratch, 'node-0'), String(365 * DAY_MS));
  const put = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{"key":"k","value":"v"}' };
  await fetch(`${up.urlOf('node-0')}/api/v1/state/put`, put);
  up = await up.restart(() => rmSync(join(scratch, 'node-0')));
  logTime = new Date(((await (await get('/api/v1/health')).json()) as { time: number }).time).toISOString();
  agent = await connectAs();
  for (const name of ['operator', 'operator-2']) {
    const operator = await connectAs(at(`${name}.json`));
    const terms = { name: 'pay', kinds: ['pay'], requesters: 'anybody', executors: [agent.tickets.id], rule: 0 };
    await operator.changes.approve({
      kind: 'state',
      request: { op: 'set_budget', name: 'daily', limit: 100, window_ms: 500 },
    });
    await operator.changes.approve({ kind: 'state', request: { op: 'set_policy', ...terms, budget: 'daily' } });
    await operator.close();
  }
}, 240_000);
afterAll(async () => {
  await up.stop();
  await agent.close();
  rmSync(scratch, { recursive: true });
});

describe('after one write under a date a year ahead', () => {
  it('a restarted member reports its log time, and stays ready', async () => {
    expect(await (await get('/api/v1/health')).json()).toMatchObject({
      status: 'degraded',
      problems: [{ code: 'log_time_ahead', message: expect.stringContaining(logTime) as string }],
    });
    expect(await (await get('/metrics')).text()).toMatch(/^consensus_log_time_ahead_seconds\S* 3153\d{4}\b/m);
    expect((await get('/readyz')).status).toBe(200);
  });

  it('two operators restart a budget and settle a ticket, and the audit log records both', async () => {
    await pay('first', 100, 'done');
    const { id } = await pay('crashed', 0, 'unsure');
    expect(await as('operator', 'ticket', 'budget', 'restart', 'daily')).toMatchObject({ exitCode: PENDING });
    expect(await as('operator', 'ticket', 'settle', String(id), 'no_effect', '--early')).toMatchObject({
      exitCode: PENDING,
    });
    await expect(pay('second', 100, 'done')).rejects.toMatchObject({ code: 'OVER_BUDGET' });

    const args = [
      join(ROOT, 'clients/python'),
      up.urlOf('node-0'),
      at('genesis.json'),
      at('operator-2.json'),
      String(id),
    ];
    expect((await promisify(execFile)('python3', ['-c', IN_PYTHON, ...args])).stdout).toBe('0\nTrue\npending\n');
    expect((await pay('second', 100, 'done')).state).toBe('done');
    await expect(
      agent.tickets.request({ kind: 'pay', key: 'crashed', arguments: {}, again: id }),
    ).rejects.toMatchObject({ reason: 'ticket_key_held' });
    await until('the audit log has both changes', async () => {
      const entries = await (await fetch(`${up.urlOf('memory-logger')}/api/v1/log/entries?limit=256`)).text();
      return ['"op":"restart_budget"', '"early":true', '"settled_early":true'].every((text) => entries.includes(text));
    });
  });

  it('an offline key signs an approval only if its operator states the log time', async () => {
    const file = join(scratch, 'change.json');
    await run('ticket', 'budget', 'restart', 'daily', '--out', file);
    const sign = ['operator', 'change', 'sign', file, '--operator-key', at('operator.json')];
    expect(await offline(...sign)).toMatchObject({ exitCode: 2 });
    expect(await offline(...sign, '--log-time', logTime)).toMatchObject({ exitCode: 0 });
    expect(await run('operator', 'change', 'submit', file)).toMatchObject({ exitCode: 0 });
  });

  it.each([1, 2])('successor %i has the right time again', async (generation) => {
    const file = join(scratch, `${generation}.snapshot`);
    expect(await run('operator', 'snapshot', 'save', file)).toMatchObject({ exitCode: 0 });
    await up.stop();
    const stoppedAt = new Date(Date.parse(logTime) + generation * 5_000).toISOString();
    up = await LocalUp.start('--nodes', '1', '--no-guards', '--from-snapshot', file, '--stopped-at', stoppedAt);
    const { body } = await as('operator', 'ticket', 'budget', 'restart', 'daily');
    expect(body['window_start']).toBeLessThanOrEqual(Date.now());
    expect(await (await get('/api/v1/health')).json()).toMatchObject({ status: 'healthy', problems: [] });
  });
});
