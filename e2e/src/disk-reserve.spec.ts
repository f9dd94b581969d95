import { execFile } from 'node:child_process';
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connect, type ConnectOptions, type SwarmClient } from '@concordat/client';
import { errorMessage, genesisToJson } from '@concordat/protocol';
import { until } from '@concordat/until';
import { concordatIn } from './testing/command-line';
import { metric } from './testing/metrics';
import { ROOT, Swarm } from './testing/swarm';

const WRITES: readonly ((client: SwarmClient) => Promise<unknown>)[] = [
  (client) => client.decide(1),
  ({ state }) => state.put('t', '1'),
  async ({ state }) => (await state.lock('typescript')).release(),
];

describe('members whose disks have only their reserve left', () => {
  let swarm: Swarm;
  const clients: SwarmClient[] = [];
  const urls = (): string[] => swarm.members.map(({ url }) => url);

  beforeAll(async () => {
    const NODE_OPTIONS = `--require ${JSON.stringify(join(__dirname, 'testing/disk-quota.cjs'))}`;
    swarm = await Swarm.start({ environment: { NODE_OPTIONS, DISK_RESERVE_MEBIBYTES: '64' } });
  });
  afterAll(async () => {
    await Promise.all(clients.map((client) => client.close()));
    await swarm.stop();
  });

  async function clientOf(options: Partial<ConnectOptions> = {}): Promise<SwarmClient> {
    const client = await connect({ servers: urls(), genesis: genesisToJson(swarm.genesis), ...options });
    clients.push(client);
    return client;
  }

  /** Fills the disks of the first `count` members, and frees those of the others. */
  async function fill(count: number): Promise<void> {
    for (const [index, member] of swarm.members.entries()) {
      const quota = join(swarm.folder, member.name, 'data', 'quota');
      writeFileSync(`${quota}.new`, String((index < count ? 32 : 512) << 20));
      renameSync(`${quota}.new`, quota);
      await until(
        'a measured disk',
        async () => (await metric(member, 'storage_rejecting_writes')) === Number(index < count),
      );
    }
  }

  /** Runs each kind of write with a new client of each language, with and without a key. */
  async function outcomes(): Promise<string[]> {
    const genesis = genesisToJson(swarm.genesis);
    const script = [join(__dirname, 'testing/disk-agents.py'), JSON.stringify(genesis), ...urls()];
    const env = { ...process.env, PYTHONPATH: join(ROOT, 'clients/python') };
    const found = (await promisify(execFile)('python3', script, { env, timeout: 60_000 })).stdout.trim().split('\n');
    for (const options of [{}, { genesis: undefined, unverified: true }, { servers: swarm.nats.url }])
      for (const write of WRITES) found.push(await write(await clientOf(options)).then(() => 'done', errorMessage));
    return found;
  }

  it('still vote for the writes that clients send to the last member with free space', async () => {
    await fill(3);
    expect(await outcomes()).toEqual(Array(15).fill('done'));
  });

  it('reject new writes with an error that names the disk, and stay ready', async () => {
    await fill(4);
    expect(await outcomes()).toEqual(Array(15).fill(expect.stringContaining('is nearly full')));
    const member = swarm.member(0);
    expect(await member.post('/api/v1/propose', { value: 1 })).toMatchObject({
      status: 507,
      body: { error: { code: 'DISK_FULL' } },
    });
    expect((await member.get('/readyz')).status).toBe(200);
    expect((await concordatIn({}, 'status', '--server', member.url)).body).toMatchObject({
      disk: { accepts_writes: false, days_left: 0 },
      problems: [{ code: 'disk_nearly_full' }],
    });
  });

  it('serve reads, deletes, releases, started tickets and operators, and accept writes once space is free', async () => {
    await fill(0);
    const operator = await clientOf({ privateKey: swarm.operator.privateKey });
    const { state, tickets } = await clientOf();
    const approvers = [{ id: operator.tickets.id ?? '' }];
    await operator.tickets.setPolicy({
      name: 'pay',
      kinds: ['pay'],
      requesters: 'anybody',
      approvers,
      rule: 1,
      executors: [tickets.id ?? ''],
    });
    const action = { kind: 'pay', arguments: 1 };
    const ticket = await tickets.request({ ...action, key: 'first' });
    await operator.tickets.vote(ticket, true);
    await tickets.start(ticket.id, { ...action, store: 'bank' });
    await Promise.all([state.put('a', '1'), state.put('c', '1')]);
    const lock = await state.lock('deploy');

    await fill(4);
    expect((await state.get('a')).entry?.value).toBe('1');
    await state.delete('a');
    // These calls share an envelope at first.
    const settled = await Promise.allSettled([
      state.put('b', '1'),
      lock.release(),
      tickets.finish(ticket.id, { outcome: 'done' }),
    ]);
    expect(settled).toMatchObject([{ status: 'rejected' }, { status: 'fulfilled' }, { status: 'fulfilled' }]);
    const retried = await Promise.allSettled([state.put('b', '1'), state.delete('c')]);
    expect(retried).toMatchObject([{ status: 'rejected' }, { status: 'fulfilled' }]);
    await operator.state.setLimits({ history_bytes: 1 << 20 });

    await fill(0);
    await (await state.lock('deploy', { waitMs: 0 })).release();
    for (const key of ['a', 'b', 'c']) expect((await state.get(key)).entry).toBeNull();
  });
});
