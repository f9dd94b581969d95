import { join } from 'node:path';
import { connect, type ConnectOptions, type SwarmClient } from '@concordat/client';
import { GUARD_ROLES } from '@concordat/guards';
import { genesisToJson } from '@concordat/protocol';
import { until } from '@concordat/until';
import { concordat } from '../src/testing/command-line';
import { DirectLoad } from '../src/testing/direct-load';
import { expectAllThere } from '../src/testing/load';
import { exitCodesWith, newKeyOption, PENDING, untilGuardIsHealthy } from '../src/testing/operator-commands';
import { untilServed } from '../src/testing/recordings';
import { ROOT, Swarm, type MemberProcess } from '../src/testing/swarm';
import { UPGRADE_TIMEOUTS } from '../src/testing/timeouts';
import { clientOf, programOf, RELEASES } from './builds';
import { replaceMember } from './upgrades';

const WITHOUT_THRESHOLD = RELEASES.filter(({ protocol }) => protocol === 2);

// The tests follow docs/operating/upgrading.md, and each one continues where the previous one ended.
describe.each(WITHOUT_THRESHOLD)('a swarm with guards that migrates from release $version', (release) => {
  let swarm: Swarm;
  let agent: SwarmClient | undefined;
  let load: DirectLoad | undefined;
  let writing: Promise<void> | undefined;
  let isWriting = true;
  let written = 0;
  const guards = new Map<string, MemberProcess>();

  const file = (name: string): string => join(swarm.folder, name);
  const at = (member = swarm.member(0)): string[] => ['--server', member.url, '--genesis', file('genesis.json')];
  const runAs = (operators: readonly string[], ...command: string[]): Promise<number[]> =>
    exitCodesWith(
      operators.map((name) => file(`${name}.json`)),
      ...command,
      ...at(),
    );
  const where = (): ConnectOptions => ({
    servers: swarm.members.map(({ url }) => url),
    genesis: genesisToJson(swarm.genesis),
  });
  const guardUrl = (role: string): string => guards.get(role)!.url;

  /** Increments a key with compare-and-set, which fails if a write is lost or executed twice. */
  async function write({ state }: SwarmClient): Promise<void> {
    let revision = await state.create('counter', '0');
    while (isWriting) revision = await state.update('counter', String(++written), revision, { timeoutMs: 55_000 });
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
    const operator = await clientOf(release).connect({ ...where(), keyFile: file('operator.json') });
    await operator.tickets.setBudget('daily', 100).finally(() => operator.close());
    for (const role of GUARD_ROLES) await untilGuardIsHealthy(guardUrl(role));
  });
  afterAll(async () => {
    isWriting = false;
    await Promise.allSettled([load?.stop(), writing]);
    await agent?.close();
    await swarm.stop();
  });

  it('keeps the threshold of one operator', async () => {
    for (const member of swarm.members) await replaceMember(member);
    await untilServed(swarm.members.map(({ url }) => url));
    for (const [role, process] of guards) {
      await process.end('SIGTERM');
      process.install(join(ROOT, 'dist/apps', role, 'main.cjs'));
      process.start();
    }
    expect((await concordat('operator', 'list', ...at())).body).toMatchObject({ threshold: 1 });
  });

  it('loses no request while operators are added and the number of required operator approvals is raised', async () => {
    agent = await connect(where());
    load = new DirectLoad(swarm.members, 1);
    writing = write(agent);
    // This test awaits the writer later, and reports its failure.
    writing.catch(() => undefined);
    for (const name of ['south', 'west'])
      expect(await runAs(['operator'], 'operator', 'add', name, await newKeyOption(file(`${name}.json`)))).toEqual([0]);
    const appointments = GUARD_ROLES.map((role) => `--appointment=${file(`${role}/appointment.json`)}`);
    expect(await runAs(['operator'], 'operator', 'threshold', '2', ...appointments)).toEqual([0]);
    await load.more();
    isWriting = false;
    await Promise.all([load.stop(), writing]);
    expect(load.unanswered).toEqual([]);
    await expectAllThere(swarm.member(0), load.acknowledged);
    expect((await agent.state.get('counter')).entry?.value).toBe(String(written));
  });

  it('requires two operators for an admin change once the approval threshold is 2, including removal of the first operator', async () => {
    const raise = ['ticket', 'budget', 'set', 'daily', '500'];
    expect(await runAs(['operator'], ...raise)).toEqual([PENDING]);
    expect(await agent!.tickets.budgets()).toMatchObject([{ limit: 100 }]);
    expect(await runAs(['west'], ...raise)).toEqual([0]);
    expect(await agent!.tickets.budgets()).toMatchObject([{ limit: 500 }]);
    expect(await runAs(['south', 'west'], 'operator', 'remove', 'operator-1')).toEqual([PENDING, 0]);
  });

  it('keeps the monitoring services healthy, and continues the same audit log', async () => {
    const logSizeAt = async (member: MemberProcess): Promise<number> => {
      const { body } = await member.get('/api/v1/cluster/log-heads');
      return (body['log_heads'] as readonly { readonly size: number }[])[0]!.size;
    };
    const before = Math.max(...(await until('a head at all members', () => Promise.all(swarm.members.map(logSizeAt)))));
    await agent!.decide('after the upgrade');
    for (const member of swarm.members)
      await until(`${member.name} records a longer log`, async () => (await logSizeAt(member)) > before);
    for (const role of GUARD_ROLES) await untilGuardIsHealthy(guardUrl(role));
    const witnesses = swarm.members.flatMap(({ url }) => ['--witness', url]);
    expect(await concordat('audit', 'log', 'verify', ...at(guards.get('memory-logger')), ...witnesses)).toMatchObject({
      exitCode: 0,
      body: { holds: true },
    });
    const processes = [...swarm.members, ...guards.values()];
    expect(processes.flatMap(({ unexpectedExits }) => unexpectedExits)).toEqual([]);
  });
});
