import { EventEmitter } from 'node:events';
import { type ChildProcess } from 'node:child_process';
import { PassThrough } from 'node:stream';
import { until } from '@concordat/until';
import { LivePageHandler } from './live-page-handler';

/** A fake of the attack's child process. */
class FakeAttack extends EventEmitter {
  readonly pid = 7;
  readonly stdout = new PassThrough();
  readonly stderr = new PassThrough();
  kill(): boolean {
    return this.emit('exit', null, 'SIGINT');
  }
}

describe('the handler for fault injection commands from the web dashboard', () => {
  let attack: FakeAttack;
  let done: string[];
  let orders: LivePageHandler;

  beforeEach(() => {
    done = [];
    const process = (nodeId: string) => ({
      pid: 1 as number | undefined,
      crash(): Promise<void> {
        done.push(`${nodeId} crashes`);
        this.pid = undefined;
        return Promise.resolve();
      },
      restart(): Promise<void> {
        done.push(`${nodeId} starts`);
        this.pid = 2;
        return Promise.resolve();
      },
    });
    const members = ['node-0', 'node-1'].map((nodeId) => ({ nodeId, url: '', process: process(nodeId) }));
    orders = new LivePageHandler({
      swarm: { members } as unknown as ConstructorParameters<typeof LivePageHandler>[0]['swarm'],
      attacks: { flood: { description: 'send many messages' }, replay: { description: 'send old messages' } },
      startAttack: () => (attack = new FakeAttack()) as unknown as ChildProcess,
      reaper: { watch: (pid) => done.push(`watches ${pid}`), forget: (pid) => done.push(`forgets ${pid}`) },
      onOrder: (order) => done.push(JSON.stringify(order)),
    });
  });

  it('kills a member, and keeps it down until a start command', async () => {
    const runs = [
      { node_id: 'node-0', runs: true },
      { node_id: 'node-1', runs: false },
    ];
    expect(await orders.handle({ kill: 'node-1' })).toMatchObject({ members: runs });
    expect(await orders.handle({ look: true })).toMatchObject({ members: runs });
    await orders.handle({ start: 'node-1' });
    // Starting a member that is already running does nothing.
    await orders.handle({ start: 'node-1' });
    expect(done.filter((each) => !each.startsWith('{'))).toEqual(['node-1 crashes', 'node-1 starts']);
    expect(await orders.handle({ kill: 'node-9' })).toEqual({ error: 'this swarm has no member node-9' });
  });

  it('runs one simulated attack at a time, and returns a limited amount of its output', async () => {
    await orders.handle({ attack: 'flood' });
    expect(await orders.handle({ attack: 'replay' })).toEqual({ error: 'the attack "flood" is still running' });
    for (let line = 0; line < 1_000; line++) attack.stderr.write(`${'x'.repeat(1_000)}\n`);
    const said = await until('it has said something', async () => {
      const state = await orders.handle({ look: true });
      return 'attack' in state && state.attack?.said.length === 60 ? state.attack : undefined;
    });
    expect(said).toMatchObject({ kind: 'flood', running: true });
    expect(said.said[0]).toHaveLength(400);
    await orders.handle({ calm: true });
    expect(await orders.handle({ look: true })).toMatchObject({ attack: { running: false } });
    expect(done.slice(1)).toEqual(['watches 7', 'forgets 7']);
  });

  it.each([{}, { kill: 7 }, { attack: 'bribe' }, { kill: 'node-0', start: 'node-0' }])(
    'rejects a command that does not specify exactly one valid action (%j)',
    (order) => expect(orders.parse(order)).toBeUndefined(),
  );

  it.each([{ look: true }, { kill: 'node-0' }, { attack: 'flood' }])(
    'accepts a well-formed command to show status, kill a member or simulate an attack (%j)',
    (order) => expect(orders.parse(order)).toEqual(order),
  );
});
