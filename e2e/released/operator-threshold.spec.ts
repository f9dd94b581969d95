import { join } from 'node:path';
import { connect, fileStore, withTicket, type SwarmClient, type Ticket } from '@concordat/client';
import { GUARD_ROLES } from '@concordat/guards';
import { genesisToJson } from '@concordat/protocol';
import { until } from '@concordat/until';
import { concordat } from '../src/testing/command-line';
import { DirectLoad } from '../src/testing/direct-load';
import { expectAllThere } from '../src/testing/load';
import { exitCodesWith, newKeyOption, PENDING, untilGuardIsHealthy } from '../src/testing/operator-commands';
import { ready } from '../src/testing/readiness';
import { ROOT, Swarm, type MemberProcess } from '../src/testing/swarm';
import { programOf, RELEASES } from './builds';
import { recordUpgrade, UPGRADE_TIMEOUTS } from './upgrades';

const WITHOUT_THRESHOLD = RELEASES.filter(({ protocol }) => protocol === 2);

// The tests follow docs/operating/upgrading.md, and each one continues where the previous one ended.
describe.each(WITHOUT_THRESHOLD)('a cluster upgraded from release $version to the current version', (release) => {
  let swarm: Swarm;
  let agent: SwarmClient;
  let load: DirectLoad | undefined;
  let writing: Promise<void> | undefined;
  let isWriting = true;
  let written = 0;
  let finished: Ticket;
  let open: Ticket;
  const guards = new Map<string, MemberProcess>();
  const paid: number[] = [];

  const file = (name: string): string => join(swarm.folder, name);
  const at = (member = swarm.member(0)): string[] => ['--server', member.url, '--genesis', file('genesis.json')];
  const runAs = (operators: readonly string[], ...command: string[]): Promise<number[]> =>
    exitCodesWith(
      operators.map((name) => file(`${name}.json`)),
      ...command,
      ...at(),
    );
  const guardUrl = (role: string): string => guards.get(role)!.url;

  const request = (invoice: number): Promise<Ticket> =>
    agent.tickets.request({
      kind: 'pay',
      key: `invoice-${invoice}`,
      arguments: { invoice },
      costMax: 10,
    });

  async function pay(ticket: Ticket, invoice: number): Promise<void> {
    const terms = { kind: 'pay', store: await fileStore(file('paid')), cost: () => 10 };
    await withTicket(agent, terms, () => paid.push(invoice))(ticket.id, { invoice });
  }

  /** Increments a key with compare-and-set, which fails if a write is lost or executed twice. */
  async function write(): Promise<void> {
    let revision = await agent.state.create('counter', '0');
    while (isWriting)
      revision = await agent.state.update('counter', String(++written), revision, { timeoutMs: 55_000 });
  }

  beforeAll(async () => {
    swarm = await Swarm.start({
      program: programOf(release, 'consensus-node'),
      protocol: 2,
      environment: UPGRADE_TIMEOUTS,
    });
    for (const role of GUARD_ROLES) {
      const { process } = await swarm.createGuard(role);
      process.install(programOf(release, role));
      process.start();
      guards.set(role, process);
    }
    const where = { servers: swarm.members.map(({ url }) => url), genesis: genesisToJson(swarm.genesis) };
    agent = await connect(where);
    const operator = await connect({ ...where, keyFile: file('operator.json') });
    const id = agent.tickets.id!;
    await operator.tickets.setBudget('daily', 100);
    await operator.tickets.setPolicy({
      name: 'payments',
      kinds: ['pay'],
      requesters: [id],
      approvers: [{ id: operator.tickets.id! }],
      rule: 1,
      executors: [id],
      budget: 'daily',
      life_ms: 3_600_000,
    });
    finished = await operator.tickets.vote(await request(1), true);
    open = await operator.tickets.vote(await request(2), true);
    await operator.close();
    await pay(finished, 1);
    await agent.state.put('config/model', 'large');
    for (const role of GUARD_ROLES) await untilGuardIsHealthy(guardUrl(role));
  });
  afterAll(async () => {
    isWriting = false;
    await Promise.allSettled([load?.stop(), writing]);
    await agent.close();
    await swarm.stop();
  });

  it('can be set to require two operators for admin changes only after every member is registered as upgraded', async () => {
    load = new DirectLoad(swarm.members, 1);
    writing = write();
    // A later test awaits the writer, and reports its failure.
    writing.catch(() => undefined);
    for (const member of swarm.members) {
      await load.more();
      await member.end('SIGTERM');
      member.install();
      member.start();
      await ready(member);
      load.forgetResetsOf(member);
    }
    for (const [role, process] of guards) {
      await process.end('SIGTERM');
      process.install(join(ROOT, 'dist/apps', role, 'main.cjs'));
      process.start();
    }
    for (const member of swarm.members) {
      if (member === swarm.members.at(-1))
        await expect(runAs(['operator'], 'operator', 'threshold', '2')).rejects.toThrow('protocol 3');
      await recordUpgrade(swarm, member);
    }
    expect((await concordat('operator', 'list', ...at())).body).toMatchObject({ threshold: 1 });
  });

  it('loses no request while operators are added and the number of required operator approvals is raised', async () => {
    for (const name of ['south', 'west'])
      expect(await runAs(['operator'], 'operator', 'add', name, await newKeyOption(file(`${name}.json`)))).toEqual([0]);
    const appointments = GUARD_ROLES.map((role) => `--appointment=${file(`${role}/appointment.json`)}`);
    expect(await runAs(['operator'], 'operator', 'threshold', '2', ...appointments)).toEqual([0]);
    await load!.more();
    isWriting = false;
    await Promise.all([load!.stop(), writing]);
    expect(load!.unanswered).toEqual([]);
    await expectAllThere(swarm.member(0), load!.acknowledged);
    expect((await agent.state.get('counter')).entry?.value).toBe(String(written));
  });

  it('requires two operators for an admin change once the approval threshold is 2, including removal of the first operator', async () => {
    const raise = ['ticket', 'budget', 'set', 'daily', '500'];
    expect(await runAs(['operator'], ...raise)).toEqual([PENDING]);
    expect(await agent.tickets.budgets()).toMatchObject([{ limit: 100 }]);
    expect(await runAs(['west'], ...raise)).toEqual([0]);
    expect(await runAs(['south', 'west'], 'operator', 'remove', 'operator-1')).toEqual([PENDING, 0]);
  });

  it('preserves stored keys, and runs each ticket from before the upgrade once', async () => {
    expect((await agent.state.get('config/model', { read: 'proven' })).entry?.value).toBe('large');
    expect(await request(1)).toMatchObject({ id: finished.id, state: 'done' });
    await pay(finished, 1);
    await pay(open, 2);
    expect(paid).toEqual([1, 2]);
    expect(await agent.tickets.budgets()).toMatchObject([{ limit: 500, spent: 20 }]);
  });

  it('keeps the monitoring services healthy, and continues the same audit log', async () => {
    const logSizeAt = async (member: MemberProcess): Promise<number> => {
      const { body } = await member.get('/api/v1/cluster/log-heads');
      return (body['log_heads'] as readonly { readonly size: number }[])[0]!.size;
    };
    const before = Math.max(...(await until('a head at all members', () => Promise.all(swarm.members.map(logSizeAt)))));
    await agent.decide('after the upgrade');
    for (const member of swarm.members)
      await until(`${member.name} records a longer log`, async () => (await logSizeAt(member)) > before);
    for (const role of GUARD_ROLES) await untilGuardIsHealthy(guardUrl(role));
    const witnesses = swarm.members.flatMap(({ url }) => ['--witness', url]);
    expect(await concordat('log', 'verify', ...at(guards.get('memory-logger')), ...witnesses)).toMatchObject({
      exitCode: 0,
      body: { holds: true },
    });
    const processes = [...swarm.members, ...guards.values()];
    expect(processes.flatMap(({ unexpectedExits }) => unexpectedExits)).toEqual([]);
  });
});
