import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connect, fileStore, type PolicyTerms, type SwarmClient, withTicket } from '@concordat/client';
import { until } from '@concordat/until';
import { CLI, concordat } from './testing/command-line';
import { LocalUp } from './testing/local-up';

const QUOTA_BYTES = 20_000;

let up: LocalUp;
let operator: SwarmClient;
let payer: SwarmClient;
let asker: SwarmClient;
let paid = 0;

const inSwarm = (...args: string[]): string[] => [...args, '--swarm', up.folder];
const text = (...args: string[]) => promisify(execFile)(process.execPath, [CLI, ...inSwarm(...args)]);
const status = async () => (await concordat(...inSwarm('status'))).body;
const problemCodes = async () => ((await status())['problems'] as { code: string }[]).map(({ code }) => code);

function clientWith(keyFile: string): Promise<SwarmClient> {
  const genesis: unknown = JSON.parse(readFileSync(join(up.folder, 'genesis.json'), 'utf8'));
  return connect({ servers: [], members: [{ nodeId: 'node-0', url: up.urlOf('node-0') }], genesis, keyFile });
}

async function setPolicy(terms: Partial<PolicyTerms>): Promise<void> {
  const ids = [payer.tickets.id!];
  await operator.tickets.setPolicy({ name: 'pay', kinds: ['pay'], requesters: ids, executors: ids, rule: 0, ...terms });
}

async function pay(count: number): Promise<void> {
  const call = withTicket(payer, { kind: 'pay', store: await fileStore('store') }, (_: string) => 'paid');
  for (const last = paid + count; paid < last; paid++) {
    const key = `invoice-${paid}`;
    await call(await payer.tickets.request({ kind: 'pay', key, arguments: key }), key);
  }
}

beforeAll(async () => {
  up = await LocalUp.start('--nodes', '2', '--no-guards');
  operator = await clientWith(join(up.folder, 'operator.json'));
});
afterAll(async () => {
  await Promise.all([operator, payer, asker].map((client) => client.close())).finally(() => up.stop());
});

it('says before the first admission, and only then, to what the pool shrinks', async () => {
  await text('client', 'quota', 'node-0', '--leases', '4000');
  for (const party of ['node-0', 'node-1']) await text('client', 'quota', party, '--keys', '100');
  const announced = 'bytes from 1.0 GiB to 240.0 MiB (0.0 MiB in use), leases from 16000 to 4000';
  expect((await text('client', 'invite', 'alice')).stderr).toContain(announced);
  const grant = ['client', 'grant', 'payer', '--role', 'restricted', '--quota', `bytes=${QUOTA_BYTES / 1000}kB`];
  expect((await text(...grant)).stderr).toContain(announced);
  payer = await clientWith('payer/key.json');
  const { quotas } = await operator.clients.quotas();
  expect(quotas.at(-1)?.max).toMatchObject({ bytes: 240 * 2 ** 20, keys: 1_999_800, leases: 4000 });
  expect((await text('client', 'grant', 'second')).stderr).not.toContain('quarter');
});

it('shows how many days a quota lasts, and the command that raises it', async () => {
  expect((await status())['ticket_room']).toBeNull();
  await setPolicy({});
  await pay(4);
  const forecast = { tickets_per_day: 4, remembered_keys: 4, reclaimable_bytes: 0, days_left: 4 };
  const room = await until('the member has the forecast', async () => {
    const found = (await status())['ticket_room'] as typeof forecast | null;
    return found?.remembered_keys === 4 && found;
  });
  expect(room).toEqual({ holder: 'node-0/payer', ...forecast });
  expect((await concordat(...inSwarm('client', 'show', 'node-0/payer'))).body).toMatchObject({ forecast });
  for (const { stdout } of [await text('status'), await text('client', 'show', 'node-0/payer')]) {
    expect(stdout).toMatch(/^ticket days left +4 at 4 per day, in the quota of node-0\/payer$/m);
    expect(stdout).toMatch(/^for more room +`concordat client update node-0\/payer --quota bytes=SIZE`/m);
  }
  expect((await text('client', 'quota')).stdout).toMatch(/ticket days left.*node-0 .* unlimited/s);
});

it('does not show the forecast of the swarm to a restricted client', async () => {
  expect(await payer.status()).not.toHaveProperty('ticket_room');
});

it('reports a quota that tickets have filled, until their policy lets them shrink early', async () => {
  await expect(pay(100)).rejects.toMatchObject({
    code: 'STATE_FULL',
    message: expect.stringContaining('--shrink-early') as string,
  });
  await until('the quota is nearly full', async () => (await problemCodes()).includes('quota_nearly_full'));
  await setPolicy({ shrink_early: true });
  await pay(10);
  await until('the problem has ended', async () => !(await problemCodes()).includes('quota_nearly_full'));
  const { quotas } = await payer.clients.quotas({ client: payer.tickets.id! });
  expect(quotas[0]?.used.bytes).toBeGreaterThan(0.8 * QUOTA_BYTES);
});

it('keeps a rejection while lapsed tickets fill a quota and then shrink, and shows it to the other approver', async () => {
  await text('client', 'grant', 'asker', '--role', 'restricted', '--quota', `bytes=${QUOTA_BYTES / 1000}kB`);
  asker = await clientWith('asker/key.json');
  const approvers = [operator, payer].map(({ tickets }) => ({ id: tickets.id! }));
  const terms = { name: 'wire', kinds: ['wire'], requesters: [asker.tickets.id!], approvers, rule: 1 };
  const ask = (key: string, lifeMs: number) => asker.tickets.request({ kind: 'wire', key, arguments: key, lifeMs });
  let asked = 0;
  const letLapse = async (): Promise<unknown> => {
    const tickets = await Promise.all(Array.from({ length: 8 }, () => ask(`k${asked++}`, 500)));
    return Promise.all(tickets.map((each) => asker.tickets.wait(each)));
  };
  const fill = async (): Promise<void> => {
    for (let round = 0; round < 5; round++) await letLapse();
  };
  await setPolicy(terms);
  const rejected = await ask('invoice', 5_000);
  await payer.tickets.vote(rejected, false, { reason: 'not our supplier' });
  await expect(fill()).rejects.toMatchObject({ code: 'STATE_FULL' });
  expect((await asker.tickets.wait(rejected)).state).toBe('lapsed');

  await setPolicy({ ...terms, shrink_early: true });
  await fill();
  const { id } = await asker.tickets.request({ kind: 'wire', key: 'another-key', arguments: 'invoice' });
  expect((await text('ticket', 'show', String(id))).stdout).toMatch(
    new RegExp(
      `^earlier vote +node-0/payer rejected this action on ticket ${rejected.id} .*: "not our supplier"$`,
      'm',
    ),
  );
});

it('warns of a limit above the memory of a member, which stays healthy', async () => {
  expect((await text('state', 'limits', '--bytes', '64MiB')).stderr).toBe('');
  expect(await problemCodes()).toEqual([]);
  expect((await text('state', 'limits', '--bytes', '1024GiB')).stderr).toContain('before the state reaches 1024.0 GiB');
  expect(await status()).toMatchObject({ status: 'healthy', problems: [{ code: 'limit_exceeds_memory' }] });
  expect((await fetch(`${up.urlOf('node-0')}/readyz`)).status).toBe(200);
  const log = join(up.folder, 'node-0', 'member.log');
  await until('the member logs the problem', () => readFileSync(log, 'utf8').includes('limit_exceeds_memory'));
});
