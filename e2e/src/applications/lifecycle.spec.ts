import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { SwarmApp, SwarmClient } from '@concordat/client';
import { signatureSuite } from '@concordat/crypto';
import { until } from '@concordat/until';
import { concordat, type CommandResult } from '../testing/command-line';
import { LocalUp } from '../testing/local-up';
import { metric } from '../testing/metrics';
import { Swarm } from '../testing/swarm';
import { settledSequence, tookOver } from '../testing/swarm-checks';
import { connectTo, localQuery, TASK_BOARD } from './app-swarm';

const CHECKPOINT_INTERVAL = 8;
const HOUR_MS = 3_600_000;
/** Marks new tasks, so that their data shows which code has written them. */
const UPGRADED = TASK_BOARD.replace("claim_ms, state: 'open'", "claim_ms, upgraded: true, state: 'open'");
const AGENTS = ['ann', 'bob', 'unlisted'] as const;

type Agent = (typeof AGENTS)[number];

interface Task {
  readonly id: number;
}

describe.each(['pbft', 'hotstuff'] as const)('the task board in a %s swarm', (engine) => {
  const keys = AGENTS.map(() => signatureSuite('ed25519').generate().privateKey);
  /** The last acknowledged value of each task. */
  const tasks = new Map<number, Task>();
  let clients: SwarmClient[] = [];
  let swarm: Swarm;
  let successor: LocalUp | undefined;
  let unfinished: Record<'held' | 'lapsed' | 'submitted', number>;

  const at = (name: string): string => join(swarm.folder, name);
  const run = (...args: string[]): Promise<CommandResult> => concordat(...args, '--genesis', at('genesis.json'));
  const boardOf = (agent: Agent): SwarmApp => clients[AGENTS.indexOf(agent)]!.app('board');

  async function connectAgents(folder: string, server: string): Promise<void> {
    await Promise.all(clients.map((client) => client.close()));
    clients = await Promise.all(keys.map((key) => connectTo(folder, server, key)));
  }

  async function deploy(code: string): Promise<void> {
    const operator = await connectTo(swarm.folder, swarm.member(0).url, swarm.operator.privateKey);
    const callers = clients.slice(0, 2).map(({ tickets }) => tickets.id!);
    await operator.apps.deploy('board', code, { callers }).finally(() => operator.close());
  }

  async function call(agent: Agent, name: string, input: object): Promise<Task> {
    const task = (await boardOf(agent).call(name, input)) as Task;
    tasks.set(task.id, task);
    return task;
  }

  async function claimedByAnn(claimMs: number): Promise<number> {
    const next = tasks.size + 1;
    expect(await call('bob', 'post', { title: 'Übersetzung', claim_ms: claimMs })).toMatchObject({ id: next });
    return (await call('ann', 'claim', { id: next })).id;
  }

  /** Leaves one task for each rule, on which the rule is tested after the next event. */
  async function beginTasks(): Promise<void> {
    unfinished = {
      lapsed: await claimedByAnn(1),
      held: await claimedByAnn(HOUR_MS),
      submitted: await claimedByAnn(HOUR_MS),
    };
    await call('ann', 'submit', { id: unfinished.submitted, work: 'done' });
  }

  async function expectDataAndRules(): Promise<void> {
    const { held, lapsed, submitted } = unfinished;
    for (const [id, task] of tasks) expect(await boardOf('bob').query('task', { id })).toEqual(task);
    await expect(call('bob', 'claim', { id: held })).rejects.toThrow('is claimed');
    await expect(call('ann', 'submit', { id: lapsed, work: 'late' })).rejects.toThrow('has lapsed');
    await expect(call('unlisted', 'claim', { id: lapsed })).rejects.toMatchObject({ code: 'NOT_PERMITTED' });
    expect(await call('bob', 'claim', { id: lapsed })).toMatchObject({ agent: clients[1]!.tickets.id });
    await expect(call('ann', 'review', { id: submitted, accept: true })).rejects.toThrow('its own work');
    expect(await call('bob', 'review', { id: submitted, accept: true })).toMatchObject({ state: 'accepted' });
    await beginTasks();
  }

  /** Two members suffice for a client's result, so this also asks each member for its own copy. */
  async function expectAtEveryMember(): Promise<void> {
    await swarm.decideEverywhere('catch up');
    for (const member of swarm.members) {
      expect(member.unexpectedExits).toEqual([]);
      for (const [id, task] of tasks)
        expect((await localQuery(member, 'board', 'task', { id })).body).toMatchObject({ output: task });
    }
  }

  /** Fills the logs until no running member has this sequence, so that a lagging member needs a state transfer. */
  async function prune(sequence: number): Promise<void> {
    for (const member of swarm.members.filter(({ isRunning }) => isRunning))
      while ((await metric(member, 'consensus_oldest_sequence')) <= sequence)
        await Promise.all(Array.from({ length: 4 }, () => member.decide('x'.repeat(50_000))));
  }

  beforeAll(async () => {
    // Members delete whole files, and the size limit keeps those small.
    const environment = { RETAIN_MEBIBYTES: '16', RETAIN_SEQUENCES: '1' };
    swarm = await Swarm.start({ engine, timeouts: 'production', checkpointInterval: CHECKPOINT_INTERVAL, environment });
    await connectAgents(swarm.folder, swarm.member(0).url);
  });
  afterAll(async () => {
    await Promise.all(clients.map((client) => client.close()));
    await successor?.stop();
    await swarm.stop();
  });

  it('runs at a member that has received its code and data only by state transfer', async () => {
    const away = swarm.member(3);
    await away.end('SIGKILL');
    await deploy(TASK_BOARD);
    await beginTasks();
    const missed = await metric(swarm.member(0), 'consensus_executed_sequence');
    await prune(missed);
    away.start();
    await until('the member installs a state', () => tookOver(away, missed));
    await away.serving();
    await expectDataAndRules();
    await expectAtEveryMember();
  });

  it('keeps its data and rules after kill -9 of all members', async () => {
    await Promise.all(swarm.members.map((member) => member.end('SIGKILL')));
    for (const member of swarm.members) member.start();
    for (const member of swarm.members) await member.serving();
    await expectDataAndRules();
    await expectAtEveryMember();
  });

  it('keeps its data and rules after an upgrade of its code', async () => {
    await deploy(UPGRADED);
    await expectDataAndRules();
    expect(tasks.get(unfinished.held)).toMatchObject({ upgraded: true });
    await expectAtEveryMember();
  });

  it('is in a verified snapshot, including the calls after the last checkpoint', async () => {
    let saved: CommandResult;
    let before: number;
    do {
      before = await metric(swarm.member(0), 'consensus_executed_sequence');
      await call('ann', 'post', { title: 'after the checkpoint' });
      await settledSequence(swarm);
      rmSync(at('backup'), { force: true });
      saved = await run('operator', 'snapshot', 'save', at('backup'), '--server', swarm.member(0).url);
      expect(saved).toMatchObject({ exitCode: 0, body: { keys: tasks.size + 1 } });
    } while (Number(saved.body['checkpoint']) > before);
    expect(saved.body['checkpoint']).toBeGreaterThan(0);
    expect(await run('verify', at('backup'))).toEqual(saved);
  });

  it('keeps its data, code and rules in a successor', async () => {
    await Promise.all(swarm.members.map((member) => member.end('SIGKILL')));
    const options = ['--from-snapshot', at('backup'), '--no-guards', '--engine', engine, '--nats', swarm.nats.url];
    successor = await LocalUp.start(...options);
    await connectAgents(successor.folder, successor.urlOf('node-0'));
    await expectDataAndRules();
    expect(tasks.get(unfinished.held)).toMatchObject({ upgraded: true });
  });
});
