import { execFile } from 'node:child_process';
import { existsSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connect, fileStore, type SwarmClient, type Ticket, withTicket } from '@concordat/client';
import { createKeyFile, signatureSuite } from '@concordat/crypto';
import { until } from '@concordat/until';
import { type CommandResult, concordat } from './testing/command-line';
import { ensuredPython } from './testing/ensured';
import { LocalUp } from './testing/local-up';
import { ROOT, Swarm } from './testing/swarm';

const PYTHON_EXECUTOR = `
import json, sys
from concordat_client import Key, Swarm, file_store, with_ticket
url, genesis, key, store, ticket = sys.argv[1:]
swarm = Swarm(url, genesis=json.load(open(genesis)), key=Key(bytes.fromhex(key)))
pay = with_ticket(swarm, kind="pay", store=file_store(store))(lambda invoice, context: "paid again")
print(pay(int(ticket), "invoice-17")["result"])
`;

describe.each([
  { engine: 'pbft', protocol: 6 },
  { engine: 'hotstuff', protocol: 7 },
] as const)('disaster recovery of a $engine swarm (protocol version $protocol)', (form) => {
  const { privateKey } = signatureSuite('ed25519').generate();
  const payments: string[] = [];
  const clients: SwarmClient[] = [];
  let old: Swarm;
  let next: LocalUp;
  let oldFence: number;
  let unreported: Ticket;
  let waiting: Ticket;
  let paid: Ticket;

  const at = (name: string): string => join(old.folder, name);
  const inOld = (...args: string[]): Promise<CommandResult> => concordat(...args, '--genesis', at('genesis.json'));
  const inNext = (...args: string[]): Promise<CommandResult> => concordat(...args, '--swarm', next.folder);
  const request = ({ tickets }: SwarmClient, key: string): Promise<Ticket> =>
    tickets.request({ kind: 'pay', key, arguments: key, costMax: 10 });

  async function clientOf(folder: string, server: string, key = privateKey): Promise<SwarmClient> {
    const genesis: unknown = JSON.parse(readFileSync(join(folder, 'genesis.json'), 'utf8'));
    const client = await connect({ servers: [server], genesis, privateKey: key });
    clients.push(client);
    return client;
  }

  async function pay(client: SwarmClient, key: string, during?: () => Promise<void>): Promise<Ticket> {
    const call = withTicket(client, { kind: 'pay', store: await fileStore(at('store')) }, async (invoice: string) => {
      payments.push(invoice);
      await during?.();
      return 'paid';
    });
    return (await call(await request(client, key), key)).ticket;
  }

  async function fenceIn({ state }: SwarmClient): Promise<number> {
    const lock = await state.lock('deploy');
    await lock.release();
    return lock.fence;
  }

  beforeAll(async () => {
    old = await Swarm.start({ ...form, checkpointInterval: 4 });
    const { url } = old.member(0);
    const agent = await clientOf(old.folder, url);
    const operator = await clientOf(old.folder, url, old.operator.privateKey);
    const executors = [agent.tickets.id!];
    await operator.state.setNamespace('prod/', executors);
    await operator.tickets.setBudget('money', 100);
    await operator.tickets.setPolicy({
      name: 'pay',
      kinds: ['pay'],
      requesters: 'anybody',
      rule: 0,
      executors,
      budget: 'money',
      receipt_ms: 40_000,
    });
    // These values need several responses.
    for (let index = 0; index < 12; index++) await agent.state.put(`prod/${index}`, 'x'.repeat(60_000));
    paid = await pay(agent, 'invoice-17');
    waiting = await request(agent, 'invoice-19');
    unreported = await pay(agent, 'invoice-18', async () => {
      expect(await inOld('operator', 'snapshot', 'save', at('backup'), '--server', url)).toMatchObject({
        exitCode: 0,
        body: { keys: 12, open_tickets: 2 },
      });
    });
    await pay(agent, 'invoice-19');
    oldFence = await fenceIn(agent);
    await agent.state.put('prod/late', 'after the backup');
    await Promise.all(clients.splice(0).map((client) => client.close()));
    await Promise.all(old.members.slice(1).map((member) => member.end('SIGKILL')));
  });
  afterAll(async () => {
    await Promise.all(clients.map((client) => client.close()));
    try {
      await next.stop();
    } finally {
      await old.stop();
    }
  });

  it('can take a snapshot from the only surviving member, and the snapshot includes the latest write', async () => {
    const survivor = old.member(0);
    await survivor.end('SIGTERM');
    survivor.start();
    await until('the survivor responds', () => survivor.get('/livez'));
    const saved = await inOld('operator', 'snapshot', 'save', at('last'), '--server', survivor.url);
    expect(saved).toMatchObject({ exitCode: 0, body: { keys: 13, open_tickets: 0 } });
    createKeyFile(at('reader.json'), 'ed25519');
    const exporting = [
      'state',
      'export',
      '--out',
      at('keys'),
      '--server',
      survivor.url,
      '--key',
      at('reader.json'),
      '--timeout',
      '5s',
    ];
    const refused = await inOld(...exporting);
    expect([refused.exitCode === 0, JSON.stringify(refused.body), existsSync(at('keys'))]).toEqual([
      false,
      expect.stringContaining('--allow-partial'),
      false,
    ]);
    expect(await inOld(...exporting, '--allow-partial')).toMatchObject({
      exitCode: 0,
      body: { exported: 13, may_be_stale: true },
    });
    expect(readFileSync(at('keys'), 'utf8')).toContain('after the backup');
    await survivor.end('SIGKILL');
    expect(await inOld('verify', at('last'))).toEqual(saved);
  });

  it('starts a new swarm from a backup, and the new swarm can itself be backed up before its first checkpoint', async () => {
    next = await LocalUp.start(
      '--from-snapshot',
      at('backup'),
      '--no-guards',
      '--engine',
      form.engine,
      '--nats',
      old.nats.url,
    );
    expect(await inNext('operator', 'snapshot', 'save', at('second'))).toMatchObject({
      exitCode: 0,
      body: { checkpoint: 0, keys: 12, open_tickets: 2 },
    });
  });

  it('does not repeat payments already made with tickets, keeps fencing tokens increasing, and preserves write permissions on keys', async () => {
    const agent = await clientOf(next.folder, next.urlOf('node-0'));
    await expect(request(agent, 'invoice-20')).rejects.toThrow('can repeat');
    expect(await inNext('ticket', 'resume', '--all')).toMatchObject({ exitCode: 0 });
    expect(await pay(agent, 'invoice-17')).toEqual(paid);
    expect(await pay(agent, 'invoice-18')).toMatchObject({ id: unreported.id, state: 'done' });
    await expect(pay(agent, 'invoice-19')).rejects.toMatchObject({ ticket: { state: 'unsure' } });
    const { id } = await pay(agent, 'invoice-20');
    expect(payments).toEqual(['invoice-17', 'invoice-18', 'invoice-19', 'invoice-20']);
    expect(Math.min(id, await fenceIn(agent))).toBeGreaterThan(oldFence);
    expect(await inNext('state', 'put', 'prod/0', 'theirs', '--key', at('reader.json'))).toMatchObject({
      body: { error: { code: 'NOT_PERMITTED' } },
    });
  });

  it('lets a Python client that retries a ticket executed before the recovery get the stored result', async () => {
    const args = [
      next.urlOf('node-0'),
      join(next.folder, 'genesis.json'),
      Buffer.from(privateKey).toString('hex'),
      at('store'),
      String(paid.id),
    ];
    const { stdout } = await promisify(execFile)(ensuredPython().command, ['-B', '-c', PYTHON_EXECUTOR, ...args], {
      cwd: join(ROOT, 'clients/python'),
    });
    expect(stdout.trim()).toBe('paid');
  });

  it('makes the restored key-value data available at a newly added member, and at a member restarted without the backup file', async () => {
    const hasKeys = (url: string): Promise<true> =>
      until(`${url} has the inherited keys`, async () =>
        (await (await fetch(`${url}/api/v1/state`)).text()).includes('"keys":12'),
      );
    const added = await inNext('member', 'add-node', '--detach');
    expect(added).toMatchObject({ exitCode: 0 });
    await hasKeys(String(added.body['url']));
    renameSync(join(next.folder, 'predecessor.snapshot'), at('moved'));
    const { pid, url } = (next.ready['nodes'] as { pid: number; url: string }[])[1]!;
    process.kill(pid, 'SIGKILL');
    await hasKeys(url);
  });

  it('lets an operator record the outcome of a ticket whose action began after the backup was taken', async () => {
    const { tickets } = await clientOf(next.folder, next.urlOf('node-0'));
    const { use_by: useBy } = await tickets.get(waiting.id);
    await until('the receipt has expired', () => Date.now() > useBy!);
    expect(await inNext('ticket', 'settle', String(waiting.id), 'done', '--as-operator')).toMatchObject({
      exitCode: 0,
    });
    expect(await tickets.budgets()).toMatchObject([{ spent: 40, reserved: 0 }]);
  });
});
