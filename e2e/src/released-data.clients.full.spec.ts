import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connect, type SwarmClient, type Ticket } from '@concordat/client';
import { until } from '@concordat/until';
import { ApproverDevice, overHttp, type StoredPasskey } from './testing/approver-device';
import { CLI } from './testing/command-line';
import type { LocalUp } from './testing/local-up';
import { json, recordingsWith, startRecording } from './testing/recordings';
import { ROOT } from './testing/swarm';

interface ToolResult {
  readonly content: readonly unknown[];
}

// The modules in releases/record describe the recorded data.
describe.each(recordingsWith('clients'))('the clients in the data of release $release with $engine', (recording) => {
  const clients: SwarmClient[] = [];
  let up: LocalUp;
  let urls: readonly string[];
  let operator: SwarmClient;
  let planner: SwarmClient;
  let payer: SwarmClient;

  const file = (name: string): string => join(up.folder, name);

  async function connectWith(keyFile: string): Promise<SwarmClient> {
    const client = await connect({ servers: urls, genesis: json(file('genesis.json')), keyFile: file(keyFile) });
    clients.push(client);
    return client;
  }

  async function payThroughProxy(invoice: string): Promise<ToolResult> {
    const args = [join(ROOT, 'releases/proxy/host.mjs'), CLI, up.folder, invoice];
    return JSON.parse((await promisify(execFile)(process.execPath, args)).stdout) as ToolResult;
  }

  beforeAll(async () => {
    ({ up, urls } = await startRecording(recording, false));
    operator = await connectWith('operator.json');
    planner = await connectWith('clients/planner/key.json');
    payer = await connectWith('clients/payer/key.json');
    // From now on, only the recorded admissions let a client in.
    await operator.clients.setAccess({ closed: true });
  });
  afterAll(async () => {
    await Promise.all(clients.map((client) => client.close()));
    await up.stop();
  });

  it('accepts an admitted client, and rejects a revoked and an unknown one', async () => {
    await planner.state.put('plan', 'ready');
    expect((await planner.state.get('plan')).entry?.value).toBe('ready');
    for (const keyFile of ['clients/former/key.json', 'executor-key.json'])
      await expect((await connectWith(keyFile)).state.put('plan', '')).rejects.toMatchObject({ code: 'NOT_ADMITTED' });
  });

  // These members require no credentials, so they do not confine reads. The party's member does.
  it('lets the restricted client write only under its prefix, and counts its recorded key against its quota', async () => {
    const { state } = payer;
    const prefix = `~${payer.tickets.id!}/`;
    expect((await state.list(prefix)).entries).toMatchObject([{ key: `${prefix}first`, value: 'recorded' }]);
    await expect(state.put('config/model', '')).rejects.toMatchObject({ code: 'NOT_PERMITTED' });
    await state.put(`${prefix}second`, '');
    await expect(state.put(`${prefix}third`, '')).rejects.toMatchObject({
      code: 'STATE_FULL',
      message: expect.stringContaining('node-0/payer') as unknown,
    });
  });

  it("preserves the application's data, rules and callers", async () => {
    const [ofPlanner, ofPayer] = [planner.app('board'), payer.app('board')];
    const tasks = await ofPlanner.query('tasks', {});
    expect(tasks).toEqual(json(file('application.json')));
    expect(tasks).toMatchObject([{ id: 1, state: 'claimed', agent: payer.tickets.id }]);
    await expect(ofPlanner.call('claim', { id: 1 })).rejects.toThrow('task 1 is claimed');
    await ofPayer.call('submit', { id: 1, work: 'done' });
    await expect(ofPayer.call('review', { id: 1, accept: true })).rejects.toThrow('cannot review its own work');
    expect(await ofPlanner.call('review', { id: 1, accept: true })).toMatchObject({ state: 'accepted' });
    expect(await ofPlanner.call('post', { title: 'next' })).toMatchObject({ id: 2 });
    const forbidden = { code: 'NOT_PERMITTED' };
    await expect(operator.app('board').call('post', { title: 'unlisted' })).rejects.toMatchObject(forbidden);
    await expect(planner.state.put('~app/board/last', '0')).rejects.toMatchObject(forbidden);
  });

  it('preserves the vote of a passkey, which signs in and approves a new ticket', async () => {
    const stored = json(file('passkey.json')) as StoredPasskey & { readonly origin: string; readonly ticket: Ticket };
    const device = new ApproverDevice('node-0', stored.origin, overHttp(up.urlOf('node-0')), stored);
    const votes = [{ voter: device.passkey.id, approve: true }];
    expect(await operator.tickets.get(stored.ticket.id)).toEqual({ ...stored.ticket, state: 'done' });
    expect(stored.ticket).toMatchObject({ votes });
    const { id } = await operator.tickets.request({ kind: 'refund', key: 'order-2', arguments: { order: 2 } });
    await device.signIn();
    const waiting = await until('the approver sees the ticket', async () =>
      (await device.tickets()).find((ticket) => ticket.id === id && ticket.state === 'asked'),
    );
    await device.approve(waiting);
    expect(await operator.tickets.get(id)).toMatchObject({ state: 'granted', votes });
  });

  it("returns the MCP proxy's stored result without running the tool, and runs a new call", async () => {
    // Nobody has admitted the proxy's key.
    await operator.clients.setAccess({ closed: false });
    const { content } = json(file('proxy.json')) as ToolResult;
    expect(content).toHaveLength(1);
    expect(await payThroughProxy('1')).toMatchObject({
      content: expect.arrayContaining([...content]) as unknown,
      _meta: { 'concordat/approval': { status: 'stored' } },
    });
    expect(existsSync(file('payments.txt'))).toBe(false);
    await payThroughProxy('2');
    expect(readFileSync(file('payments.txt'), 'utf8')).toBe('2\n');
  });
});
