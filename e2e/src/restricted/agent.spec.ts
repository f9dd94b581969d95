import { join } from 'node:path';
import type { SwarmClient } from '@concordat/client';
import { until } from '@concordat/until';
import { Bank } from '../actions/bank';
import type { Call } from '../actions/drivers/driver';
import { HookDriver } from '../actions/drivers/hook';
import { Program } from '../actions/drivers/program';
import { ProxyDriver } from '../actions/drivers/proxy';
import { TicketRunDriver } from '../actions/drivers/ticket-run';
import { Installation } from '../actions/installation';
import { Changes, type OperationDraft } from '../testing/changes';
import { metric } from '../testing/metrics';
import { ROOT } from '../testing/swarm';
import { type Agent, PartySwarm } from './party-swarm';

let parties: PartySwarm;
let operator: SwarmClient;
let agent: Agent;
let approver: Agent;
let changes: Changes;
let context: string;
let installation: Installation;
const programs: Program[] = [];

const environment = (): Record<string, string> => ({
  CONCORDAT_CONTEXT: context,
  XDG_STATE_HOME: parties.folder,
});

/** Runs a command as the agent. Rejects with its standard error if it fails. */
async function run(line: string): Promise<void> {
  const program = installation.concordat(line.split(' '), environment());
  programs.push(program);
  if ((await program.exitCode) !== 0) throw new Error(program.log);
}

/** Waits until a counter has reached `least` at some member. */
const counted = (series: string, least = 1): Promise<unknown> =>
  until(
    series,
    async () => Math.max(...(await Promise.all(parties.swarm.members.map((each) => metric(each, series))))) >= least,
  );

/** Changes the member table, and waits for the next epoch. */
async function change(draft: OperationDraft): Promise<void> {
  const { path, body, headers } = changes.request(changes.next(draft));
  const withToken = { ...headers, authorization: `Bearer ${parties.token}` };
  expect(await parties.swarm.member(0).post(`${path}?wait=epoch`, body, withToken)).toMatchObject({ status: 200 });
}

function allow(kind: string, name = kind): Promise<unknown> {
  const roles = { requesters: [agent.id], approvers: [{ id: approver.id }], executors: [agent.id] };
  return operator.tickets.setPolicy({ name, kinds: [kind], rule: 1, budget: 'money', ...roles });
}

async function approve(kind: string): Promise<void> {
  const { tickets } = approver.client;
  const ticket = await until(`a ticket of the kind ${kind}`, async () => (await tickets.list({ kind })).tickets[0]);
  await tickets.vote(ticket, true);
}

beforeAll(async () => {
  parties = await PartySwarm.start({ checkpointInterval: 16 });
  const { swarm, folder } = parties;
  changes = new Changes(swarm);
  operator = await parties.connect();
  agent = await parties.admit('node-1', 'agent');
  approver = await parties.admit('node-2', 'approver');
  await operator.clients.setAccess({ closed: true });
  await operator.state.setNamespace('team/', [agent.id, approver.id]);
  await operator.state.setNamespace('news/', [], { readers: [agent.id] });
  await operator.tickets.setBudget('money', 1000);
  for (const key of ['hidden', 'news/a']) await operator.state.put(key, 'v');
  context = parties.writeContext(agent);
  installation = new Installation(ROOT, folder, 'python3');
});
afterAll(async () => {
  for (const program of programs) await program.kill();
  await parties.stop();
});

describe('a restricted agent', () => {
  it('reads without ordering, writes and watches keys', async () => {
    const { state } = agent.client;
    const after = await state.put('team/a', '1');
    const watch = state.watch('', { after });
    await operator.state.put('hidden', 'w');
    const { revision } = await state.txn({
      if: [{ key: 'news/a', value: 'v' }],
      then: [{ op: 'put', key: 'team/a', value: '2' }],
    });
    expect((await watch.next()).value).toMatchObject({ key: 'team/a', value: '2' });
    await watch.return();
    for (const read of ['latest', 'any'] as const) {
      expect((await state.get('team/a', { read, atLeast: revision })).entry?.value).toBe('2');
      expect((await state.list('', { read })).entries.map(({ key }) => key)).toEqual(['news/a', 'team/a']);
    }
    await counted('state_unordered_reads_total{result="ok"}');
  });

  it('watches one exact key, unless it may not read it', async () => {
    const { state } = agent.client;
    const key = `~${agent.id}/job/1`;
    const after = await state.put(key, 'old');
    for (const each of [`${key}0`, key]) await state.put(each, 'new');
    const watch = state.watch(key, { exact: true, after });
    expect((await watch.next()).value).toMatchObject({ key, value: 'new' });
    await watch.return();
    await expect(state.watch('hidden', { exact: true }).next()).rejects.toMatchObject({ code: 'NOT_PERMITTED' });
    await state.deletePrefix(key);
  });

  it('gets errors that name what it may not do', async () => {
    const { client } = agent;
    const outside = { code: 'NOT_PERMITTED', message: expect.stringContaining(`~${agent.id}/`) as unknown };
    await expect(client.state.get('hidden')).rejects.toMatchObject(outside);
    await expect(client.state.get('hidden', { read: 'any' })).rejects.toMatchObject(outside);
    await expect(client.state.lock('hidden')).rejects.toMatchObject(outside);
    await expect(client.state.watch('hidden').next()).rejects.toMatchObject(outside);
    await expect(client.state.put('news/a', '')).rejects.toThrow("may not write 'news/a'");
    await expect(client.state.get('team/a', { read: 'proven' })).rejects.toThrow('gets no Merkle proof');
    await expect(client.decide('value')).rejects.toThrow('node-1/agent has the role restricted');
    await expect(client.changes.list()).rejects.toThrow('a restricted client may not use');
  });

  it('keeps a lock with keep-alives, and passes it to a waiter after an epoch change', async () => {
    const held = await agent.client.state.lock('team/lock', { ttlMs: 15_000 });
    const waiting = approver.client.state.lock('team/lock');
    const { epoch } = await agent.client.confirmedEpoch();
    await change({ kind: 'reputation', node_id: 'node-3', behavior_score: 0.9, reason: 'consistent_voting' });
    await counted('state_keep_alives_total{result="ok"}');
    expect(await agent.client.state.holders('team/lock')).toMatchObject({
      holders: [{ fence: held.fence }],
      waiting: 1,
    });
    await held.release();
    expect((await waiting).fence).toBeGreaterThan(held.fence);
    expect((await agent.client.confirmedEpoch()).epoch).toBe(epoch + 1);
  });

  it('runs a protected function with large arguments, and gets its receipt', async () => {
    await allow('publish');
    const source = `
      import { requireApproval } from '@concordat/client';
      const publish = requireApproval(async ({ text }) => text.length, { kind: 'publish', key: () => 'k', cost: () => 1 });
      console.log(await publish({ text: 'x'.repeat(100_000) }));`;
    const program = new Program([process.execPath, '--input-type=module', '-e', source], parties.folder, environment());
    const [length] = await Promise.all([program.receive(), approve('publish')]).finally(() => program.kill());
    expect(length).toBe(100_000);
    const ticket = (await agent.client.tickets.find('publish', 'k'))!;
    expect(await approver.client.tickets.argumentsOf(ticket)).toContain('x'.repeat(100_000));
    expect(await agent.client.tickets.receipt(ticket.id)).toMatchObject({ ticket: { state: 'done' } });
    await run(`ticket show ${ticket.id}`);
  });

  it.each([
    ['proxy', new ProxyDriver()],
    ['hook', new HookDriver()],
    ['ticket-run', new TicketRunDriver()],
  ])('runs an approved action once through the entry point %s', async (kind, driver) => {
    await allow(kind);
    const bank = new Bank();
    await bank.open();
    const call: Call = {
      ...{ value: 'on', cost: 1, callId: 'c', session: 's', token: 't', code: 'original', disk: 'd', replica: 1 },
      ...{ kind, waits: true, bankUrl: bank.url, store: join(parties.folder, kind) },
      swarm: { folder: '', server: '', genesisFile: '', keyFile: agent.keyFile, context },
    };
    try {
      const [reply] = await Promise.all([driver.call(call, installation), approve(kind)]);
      expect([reply, bank.payments]).toEqual([{ status: 'success', text: 'receipt-1' }, ['on']]);
    } finally {
      await driver.kill();
      bank.close();
    }
  });

  it('completes a waiting action after the policy of its kind was replaced by one with another name', async () => {
    await allow('renamed');
    const line = 'ticket run --kind renamed --cost-max 0 --once k --wait 0ms -- true';
    await expect(run(line)).rejects.toThrow('waiting');
    await operator.tickets.setPolicy(
      { name: 'renamed', kinds: [], rule: 0, requesters: [], executors: [] },
      { replace: true },
    );
    await allow('renamed', 'successor');
    await expect(run(line)).rejects.toThrow('waiting');
    await approve('renamed');
    await run(line);
  });

  it('waits with `ticket run` for a resource that a hidden ticket uses', async () => {
    for (const [kind, id] of [
      ['theirs', approver.id],
      ['ours', agent.id],
    ] as const)
      await operator.tickets.setPolicy({
        name: kind,
        kinds: [kind],
        rule: 0,
        requesters: [id],
        executors: [id],
        exclusive: true,
      });
    const { tickets } = approver.client;
    const action = { kind: 'theirs', resource: 'db', arguments: {} };
    const { id } = await tickets.request({ ...action, key: 'k' });
    await tickets.start(id, { ...action, store: 's' });
    const running = run('ticket run --kind ours --resource db --once k -- true');
    // The command begins to watch after its second attempt.
    await counted('state_requests_total{result="RESOURCE_BUSY"}', 2);
    await tickets.finish(id, { outcome: 'done' });
    await expect(running).resolves.toBeUndefined();
  });

  it.each([
    'status',
    'state put team/b 1 --ttl 1m',
    'state get team/b',
    'state list',
    'state locks',
    'state leases',
    'state usage',
    'state delete team/b',
    'lock team/command -- true',
    'ticket list',
    'ticket policy list',
    'ticket budget list',
  ])('can run `concordat %s`', async (line) => {
    await expect(run(line)).resolves.toBeUndefined();
  });

  it('gets the cause of a refusal from the command', async () => {
    for (const line of ['state get hidden', 'state watch hidden', 'proposal history'])
      await expect(run(line)).rejects.toThrow('restricted');
  });
});
