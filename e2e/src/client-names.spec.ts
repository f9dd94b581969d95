import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { admissionBytes, connect, type SwarmClient } from '@concordat/client';
import { createKeyFile, nativeHash, signatureSuite } from '@concordat/crypto';
import { clientId, genesisFromJson, swarmId, toBase64Url } from '@concordat/protocol';
import { until } from '@concordat/until';
import { LocalUp } from './testing/local-up';
import { type Ended, Shell } from './testing/shell';

const PENDING = 6;
const connected: SwarmClient[] = [];
let up: LocalUp;
let party: SwarmClient;
let genesis: unknown;
let agent: string;
let alice: string;

const at = (name: string): string => join(up.folder, `${name}.json`);
const run = (line: string, ...more: string[]): Promise<Ended> =>
  new Shell([...line.split(' '), ...more, '--swarm', up.folder], {
    HOME: up.folder,
    XDG_CONFIG_HOME: up.folder,
  }).finish();
const asAgent = (line: string): Promise<Ended> => run(line, '--key', at('agent'));
const shown = async (line: string): Promise<string> => (await run(line)).out;
const fetched = (path: string): Promise<Response> => fetch(`${up.urlOf('node-0')}${path}`);

async function connectWith(keyFile: string): Promise<SwarmClient> {
  const swarm = await connect({ servers: up.urlOf('node-0'), genesis, keyFile });
  connected.push(swarm);
  return swarm;
}

async function admit(name: string, file = name): Promise<string> {
  const { publicKey, privateKey } = createKeyFile(at(file), 'ed25519');
  const signed = admissionBytes(swarmId(nativeHash, genesisFromJson(genesis)), 'node-0', name);
  const proof = toBase64Url(signatureSuite('ed25519').sign(privateKey, signed));
  return (await party.clients.admit({ party: 'node-0', name, role: 'proposer', key: toBase64Url(publicKey), proof }))
    .id;
}

/** Runs the command that another operator's pending change printed. */
function approve(pending: Ended, operator = 'operator-2'): Promise<Ended> {
  expect(pending).toMatchObject({ exitCode: PENDING, err: expect.stringContaining('change approve') as string });
  return run(/operator change approve \w{64}/.exec(pending.err)?.[0] ?? '', '--operator-key', at(operator));
}

/** Applies a command with two operators. Returns the first one's messages, and the text of the pending change. */
async function byTwo(line: string, ...more: string[]): Promise<string> {
  const pending = await run(line, ...more);
  const listed = (await asAgent('operator change list')).out;
  expect(await approve(pending)).toMatchObject({ exitCode: 0, err: '' });
  return `${pending.err}${listed}`;
}

beforeAll(async () => {
  up = await LocalUp.start('--nodes', '1', '--no-guards', '--operators', '2', '--operator-threshold', '2');
  genesis = JSON.parse(readFileSync(at('genesis'), 'utf8'));
  party = await connectWith(at('node-0/key'));
  agent = await admit('agent');
  alice = await admit('alice');
});
afterAll(async () => {
  await Promise.all(connected.map((swarm) => swarm.close()));
  await up.stop();
});

describe('the commands, with admitted clients and two operators', () => {
  it('accept names in a policy, store ids, and say which settings a replacement resets', async () => {
    const clients = {
      requesters: ['node-0/agent'],
      approvers: [{ id: 'node-0/alice', weight: 2 }],
      executors: [agent],
    };
    writeFileSync(at('pay'), JSON.stringify({ name: 'pay', kinds: ['pay'], rule: 1, ...clients }));
    expect(await byTwo('ticket policy set', at('pay'))).toContain('adds the approver node-0/alice, weight 2');
    expect(JSON.parse(await shown('ticket policy show pay --json'))).toMatchObject({ requesters: [agent] });
    const { err } = await run('ticket policy set pay --approver node-0/alice --replace --out', at('draft'));
    expect(err).toMatch(
      /removes the requester node-0\/agent.*alice, weight 2.*rule from 1 to majority.*executor node-0\/agent/,
    );
  });

  it('change one setting of a policy, and fail a change that was based on its earlier version', async () => {
    const outdated = await run('ticket policy update pay --life 5m');
    expect(await byTwo('ticket policy update pay --halt-after 3')).toContain('changes halt_after from 0 to 3');
    expect((await approve(outdated)).err).toContain('is not pending');
    expect(await party.tickets.policy('pay')).toMatchObject({ version: 2, halt_after: 3, executors: [agent] });
  });

  it('show the other operators which tiers a change adds, and that they have no budget', async () => {
    const pending = await run(
      'ticket policy set refund --approver node-0/alice --cost-from /cents --up-to 50=0',
      '--requester=node-0/agent',
      '--executor=node-0/agent',
    );
    expect((await asAgent('operator change list')).out).toMatch(/adds the tier up to 50: no approval[^]*has no budget/);
    expect(await approve(pending)).toMatchObject({ exitCode: 0 });
  });

  it('show names for tickets, votes and halts, also in errors and on the page', async () => {
    const { out, err } = await asAgent('ticket request --kind pay --once a');
    expect(err).toContain('the vote of node-0/alice');
    expect(await shown('ticket watch --after 0 --count 1')).toContain('"requesters":["node-0/agent"]');
    expect(await shown('ticket list --client node-0/alice')).toContain('asked');
    expect(await (await fetched('/api/v1/page/tickets')).json()).toMatchObject({
      names: { [agent]: 'node-0/agent', [alice]: 'node-0/alice' },
    });
    const voted = await run(`ticket vote ${out.trim()} approve --key`, at('alice'));
    expect(voted.out).toMatch(/requester +node-0\/agent[^]*node-0\/alice approves/);
    expect(await shown('ticket halt --agent node-0/agent')).toContain('the agent node-0/agent is halted');
    expect((await asAgent('ticket request --kind pay --once b')).err).toContain('node-0/agent');
    expect(await byTwo('ticket resume --agent node-0/agent')).toContain('resume node-0/agent');
  });

  it('show names for leases, locks and namespaces, and keep the output of `state id`', async () => {
    await (await connectWith(at('agent'))).state.lock('deploy', { value: 'node-0/alice' });
    expect(await byTwo('state namespace jobs/ --writer node-0/agent --reader node-0/alice')).toMatch(
      /writers to node-0\/agent[^]*readers to node-0\/alice/,
    );
    expect(await shown('state usage')).toContain('node-0/alice');
    await byTwo('state namespace jobs/ --writer node-0/agent --no-readers');
    expect(await shown('state usage')).not.toContain('node-0/alice');
    for (const view of ['leases', 'why deploy', 'usage'])
      expect(await shown(`state ${view}`)).toContain('node-0/agent');
    expect(await shown('state locks')).toContain('node-0/agent (labelled "node-0/alice")');
    expect((await asAgent('state id')).out).toBe(`${agent}\n`);
    expect((await asAgent('state id --name')).out).toBe('node-0/agent\n');
    expect((await asAgent('client show')).out).toMatch(/status +active[^]*leases +1 of/);
  });

  it('report a full share until the operators restore its default', async () => {
    expect(await byTwo('client quota node-0 --leases 1')).toContain('set the share of node-0: leases 1');
    expect(await shown('client quota')).toContain(' 1 of 1 ');
    await until('the status reports the share', async () =>
      (await shown('status')).includes('the party node-0 uses more than 80 % of its share of leases'),
    );
    expect(await (await fetched('/metrics')).text()).toMatch(/share_used_ratio{party="node-0",limit="leases".*} 1\n/);
    await byTwo('client quota node-0 --leases default');
    await until('the status no longer reports it', async () => !(await shown('status')).includes('share'));
  });

  it('report a client whose quota is nearly full, and name it only in the log', async () => {
    const { key } = (await party.clients.get(alice))!;
    await party.clients.admit({ party: 'node-0', name: 'alice', role: 'proposer', key, quota: { keys: 1 } });
    await run('state put note text --key', at('alice'));
    await until('the metric counts the client', async () =>
      /state_clients_near_quota\S* 1\n/.test(await (await fetched('/metrics')).text()),
    );
    expect(await shown('status')).toContain('a client of the party node-0 uses more than 80 % of its quota');
    expect(readFileSync(join(up.folder, 'node-0/member.log'), 'utf8')).toContain('["node-0/alice"]');
  });

  it('accept names for the voters of a ballot', async () => {
    writeFileSync(at('voters'), JSON.stringify([{ key: 'node-0/alice', name: 'Alice' }]));
    const opened = await run('ballot open Deploy? --open --json --voter node-0/agent --voters', at('voters'));
    const { ballot } = JSON.parse(opened.out) as { ballot: string };
    for (const voter of ['agent', 'alice']) await run(`ballot cast ${ballot} approve --open --key`, at(voter));
    expect(await shown(`ballot tally ${ballot}`)).toMatch(/node-0\/agent +│ approve[^]*Alice +│ approve/);
    expect((await run('ballot open Deploy? --voter node-0/bob')).err).toContain('no party has admitted');
  });

  it('do not mistake the new key of a reused name for the revoked approver', async () => {
    expect(await byTwo('client revoke node-0/alice')).toContain('revoke the client node-0/alice');
    await admit('alice', 'second-alice');
    expect(await shown('client list')).toMatch(new RegExp(`node-0/alice │ revoked .*${alice}`));
    expect(await run('ticket policy update pay --remove-approver node-0/alice')).toMatchObject({
      exitCode: 1,
      err: expect.stringContaining(`${alice} (revoked, was node-0/alice)`) as string,
    });
    await byTwo(`ticket policy update pay --remove-approver ${alice} --add-approver node-0/alice`);
    expect(await shown('ticket policy show pay')).toMatch(/approver +node-0\/alice, weight 1/);
  });

  it('take a client id that starts with a dash as an argument', async () => {
    const id = `-${'A'.repeat(42)}`;
    expect((await run('client show', id)).err).toContain(`no party has admitted the client ${id}`);
    expect((await run('client show -A')).err).toContain('unknown option');
  });

  it('list the keys that closing the swarm refuses', async () => {
    const stranger = clientId(nativeHash, createKeyFile(at('stranger'), 'ed25519').publicKey);
    await byTwo(`ticket policy update pay --add-executor ${stranger} --add-executor`, at('node-0/key'));
    const unadmitted = [{ id: stranger, uses: ['executor in the policy pay'] }];
    expect(JSON.parse(await shown('client close --dry-run --json'))).toEqual({ unadmitted });
    expect(await byTwo('client close')).toMatch(
      new RegExp(`warning: .*${stranger}[^]*effect +refuses the key ${stranger}`),
    );
    expect((await run('state put a b --key', at('stranger'))).err).toMatch(/the swarm is closed.*--key/);
    for (const read of ['operator change list', 'operator list', 'client quota', 'client show node-0/agent'])
      expect(await run(read)).toMatchObject({ exitCode: 0, err: '' });
    const { exitCode, err: warning } = await run('ticket policy list');
    expect([exitCode, warning]).toEqual([0, expect.stringContaining('refund can no longer be satisfied')]);
    for (const refused of [run('state put a b'), run('operator change list --key', at('stranger'))])
      expect((await refused).err).toContain('the swarm is closed');
    expect(await byTwo('client open')).toContain('open the swarm');
    expect((await run('state put a b --key', at('stranger'))).exitCode).toBe(0);
  });

  it('free a client with one round of approvals, although that takes several steps', async () => {
    const id = await admit('large');
    const { state } = await connectWith(at('large'));
    const stepsOf = (batch: number) =>
      Array.from({ length: 16 }, (_, index) => ({ op: 'put', key: `~${id}/${batch}/${index}`, value: '' }) as const);
    await Promise.all(Array.from({ length: 500 }, (_, batch) => state.txn({ then: stepsOf(batch) })));
    await party.clients.revoke(id);
    await byTwo('client free node-0/large');
    expect(await party.clients.get(id)).toMatchObject({ state: 'freed' });
  });
});
