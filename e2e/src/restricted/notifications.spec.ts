import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { SwarmClient } from '@concordat/client';
import { seededSigner, SoftwarePasskey } from '@concordat/shared-state/testing';
import { until } from '@concordat/until';
import { Bank } from '../actions/bank';
import type { Call } from '../actions/drivers/driver';
import { Program } from '../actions/drivers/program';
import { ProxyDriver } from '../actions/drivers/proxy';
import { Installation } from '../actions/installation';
import { Shell } from '../testing/shell';
import { ROOT } from '../testing/swarm';
import { type Agent, PartySwarm } from './party-swarm';

const BOTH_LINKS =
  /https:\/\/alice\.test\/approve#ticket=(\d+) \(for node-2\/alice\) or https:\/\/bob\.test\/approve#ticket=\1 \(for node-3\/bob\)/;

let parties: PartySwarm;
let operator: SwarmClient;
let agent: Agent;
let context: string;
let installation: Installation;
const programs: Program[] = [];

/** The receiver's requests by path. It responds with 410 once `isGone` is set. */
const posts: Record<string, { headers: IncomingHttpHeaders; body: string }[]> = {};
let isGone = false;
const receiver = createServer((request, response) => {
  void text(request).then((body) => {
    (posts[request.url ?? ''] ??= []).push({ headers: request.headers, body });
    response.writeHead(isGone ? 410 : 200).end();
  });
});

/** Starts a program in the restricted agent's context. */
function start(...words: string[]): Program {
  const { folder } = parties;
  const program = new Program(words, folder, { PATH: process.env['PATH'], HOME: folder, CONCORDAT_CONTEXT: context });
  programs.push(program);
  return program;
}

const ticketCommand = (line: string, ...more: string[]): Program =>
  start(process.execPath, installation.cli, 'ticket', ...line.split(' '), ...more);

function watch(format: string, ...flags: string[]): Program {
  const file = join(parties.folder, `${format}.url`);
  writeFileSync(file, `http://:tk_secret@127.0.0.1:${(receiver.address() as AddressInfo).port}/${format}\n`);
  const key = join(parties.swarm.folder, 'operator.json');
  return ticketCommand(`watch --webhook-format ${format}`, '--webhook-file', file, '--key', key, ...flags);
}

async function enrol(party: string, name: string): Promise<{ id: string }> {
  const passkey = new SoftwarePasskey(party, `https://${name}.test`, seededSigner(name));
  const { clients } = await parties.connect(join(parties.swarm.folder, party, 'key.json'));
  await clients.admit(passkey.admission(name));
  return { id: passkey.id };
}

beforeAll(async () => {
  await once(receiver.listen(0, '127.0.0.1'), 'listening');
  parties = await PartySwarm.start();
  operator = await parties.connect();
  agent = await parties.admit('node-1', 'agent');
  const bob = await enrol('node-3', 'bob');
  const terms = {
    requesters: [agent.id],
    executors: [agent.id],
    rule: 1,
    approvers: [await enrol('node-2', 'alice'), bob],
  };
  const costs = { cost_from: '/cents', tiers: [{ up_to: 100, rule: 0 }], unit: { name: 'EUR', decimals: 2 } };
  await operator.tickets.setPolicy({ ...terms, ...costs, name: 'pay', kinds: ['pay'] });
  await operator.tickets.setPolicy({ ...terms, name: 'deploy', kinds: ['deploy'], approvers: [bob] });
  await operator.tickets.setPolicy({ ...terms, name: 'act', kinds: ['act'] });
  context = parties.writeContext(agent);
  installation = new Installation(ROOT, parties.folder, 'python3');
});
afterAll(async () => {
  for (const program of programs) await program.kill();
  receiver.close();
  await parties.stop();
});

it('`ticket watch` notifies in each format until the webhook is gone', async () => {
  const ntfy = watch('ntfy', '--webhook-approver', 'node-2/alice');
  const slack = watch('slack', '--kind', 'pay', '--webhook-arguments');
  const json = watch('json', '--kind', 'pay');
  const watchers = [ntfy, slack, json];
  const allPrint = (words: string): Promise<unknown> =>
    until(words, () => watchers.every(({ log }) => log.includes(words)));
  const request = async (kind: string, cents: number): Promise<number> =>
    (await agent.client.tickets.request({ kind, key: String(cents), arguments: { cents, to: '<!here>' } })).id;
  await allPrint('watching');
  await request('pay', 100);
  await request('deploy', 0);
  const id = await request('pay', 1999);
  await allPrint(`posted ticket ${id} `);
  const link = `https://alice.test/approve#ticket=${id}`;
  expect(posts['/ntfy']).toMatchObject([
    {
      headers: { 'x-click': link, authorization: `Basic ${btoa(':tk_secret')}` },
      body: `Requester: node-1/agent\nAmount: 19.99 EUR\nVote: ${link}`,
    },
  ]);
  expect(posts['/slack']?.[0]?.body).toMatch(/For node-3\/bob: <https:\/\/bob\.test.*&lt;!here&gt;/);
  expect(JSON.parse(posts['/json']?.[0]?.body ?? '')).toMatchObject({
    link,
    links: [{ link }, { passkeys: ['node-3/bob'] }],
    requester_name: 'node-1/agent',
    amount: '19.99 EUR',
  });

  isGone = true;
  await Promise.all([request('pay', 2000), request('pay', 2001)]);
  for (const watcher of watchers) {
    expect(await watcher.exitCode).toBe(1);
    expect(watcher.log).toContain('410 Gone');
    expect(watcher.log).not.toContain('tk_secret');
    expect(watcher.log.includes('warning')).toBe(watcher === json);
  }
  expect(Object.values(posts).map(({ length }) => length)).toEqual([2, 2, 2]);
});

it.each([
  ['node-2/nobody', 'no party has admitted the client node-2/nobody'],
  ['node-1/agent', 'no policy that you can read has the approver node-1/agent'],
])('`ticket watch` reports that %s is no approver', async (name, message) => {
  const watcher = watch('ntfy', '--webhook-approver', name);
  await until('a message', () => watcher.log.includes('\n'));
  expect(watcher.log).toContain(message);
});

describe("a restricted requester gets the links to the approvers' pages", () => {
  const typescript = `import('@concordat/client').then((client) => client.requireApproval(() => 1, { kind: 'act', key: () => 'ts', waitMs: 0 })())`;
  const python = `import concordat_client; concordat_client.require_approval(kind='act', key=lambda: 'py', wait=0)(lambda: 1)()`;

  it.each([
    ['ticket request', () => ticketCommand('request --kind act --once request')],
    ['ticket run', () => ticketCommand('run --kind act --once run --wait 0ms -- true')],
    ['a TypeScript function', () => start(process.execPath, '-e', typescript)],
    ['a Python function', () => start('python3', '-c', python)],
  ])('from %s', async (_, startProgram) => {
    const program = startProgram();
    await program.exitCode;
    expect(program.log).toMatch(BOTH_LINKS);
  });

  it('from ticket show', async () => {
    const { id } = await agent.client.tickets.request({ kind: 'deploy', key: 'show', arguments: {} });
    expect(await ticketCommand(`show ${id} --json`).receive()).toHaveProperty(
      'link',
      `https://bob.test/approve#ticket=${id}`,
    );
  });

  it('from ticket watch', async () => {
    const { id } = await agent.client.tickets.request({ kind: 'deploy', key: 'watch', arguments: {} });
    const change = await ticketCommand(`watch --after ${id - 1} --count 1 --json`).receive();
    expect(change).toHaveProperty('link', `https://bob.test/approve#ticket=${id}`);
  });

  it('from the MCP proxy', async () => {
    const driver = new ProxyDriver();
    const bank = new Bank();
    await bank.open();
    const call: Call = {
      ...{ kind: 'act', waits: false, bankUrl: bank.url, store: join(parties.folder, 'proxy') },
      ...{ value: 'on', cost: 1, callId: 'c', session: 's', token: 't', code: 'original', disk: 'd', replica: 1 },
      swarm: { folder: '', server: '', genesisFile: '', keyFile: agent.keyFile, context },
    };
    try {
      expect((await driver.call(call, installation)).text).toMatch(BOTH_LINKS);
    } finally {
      await driver.kill();
      bank.close();
    }
  });
});

it('`ticket vote` links to the pages of the remaining approvers', async () => {
  const approvers = [...(await operator.tickets.policy('act')).approvers, { id: agent.id }];
  const terms = { name: 'sign', kinds: ['sign'], rule: 2, executors: [], approvers };
  await operator.tickets.setPolicy({ ...terms, requesters: 'anybody' });
  const { id } = await operator.tickets.request({ kind: 'sign', key: 'vote', arguments: {} });
  const env = { HOME: parties.folder, CONCORDAT_CONTEXT: context };
  expect((await new Shell(['ticket', 'vote', String(id), 'approve'], env).finish()).out).toMatch(BOTH_LINKS);
});
