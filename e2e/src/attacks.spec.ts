import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { until } from '@concordat/until';
import { CLI, concordat, onceWitnessesAgree } from './testing/command-line';
import { LocalUp } from './testing/local-up';

/**
 * The maximum duration of an attack, in seconds. The guards detect every attack within this time, even on a busy
 * machine.
 */
const DURATION_MAX = '120';
/** The size of the attacked swarm. `npm run soak` also uses a larger size. */
const NODES = Number(process.env['ATTACKED_NODES'] ?? '4');
/** A swarm of four tolerates only one Byzantine member, so collusion needs at least seven members. */
const [LIE, LIARS] = NODES < 7 ? ['equivocate', [`node-${String(NODES - 1)}`]] : ['collude', ['node-5', 'node-6']];
const ATTACKS = ['flood', 'malformed', 'replay', 'withhold', 'delay', 'partition'];

interface Remark {
  readonly after_ms: number;
  readonly text: string;
}

describe('a swarm under attack', () => {
  let up: LocalUp;

  beforeAll(async () => {
    up = await LocalUp.start('--nodes', String(NODES));
    // `up` waits only for the members, so wait for the guards here.
    const raise = ['guard', 'override', 'level', 'maximum', ...signed(), '--orchestrator', up.urlOf('orchestrator')];
    await until('the orchestrator does what it is told', async () => (await concordat(...raise)).exitCode === 0);
    for (const name of ['security-monitor', 'validator', 'memory-logger'])
      await until(
        `the ${name} hears the swarm`,
        async () => (await fetch(`${up.urlOf(name)}/health`).catch(() => undefined))?.ok === true,
      );
  });
  afterAll(() => up.stop());

  const signed = (): string[] => ['--genesis', join(up.folder, 'genesis.json')];

  it('shows that a slow leader is replaced', async () => {
    const options = ['--data', up.folder, '--node-id', 'node-1', '--duration', DURATION_MAX, '--until-answered'];
    expect(await concordat('lab', 'attack', 'slow-leader', ...options)).toMatchObject({
      exitCode: 0,
      body: {
        replaced: { text: expect.stringContaining('replaced the leader node-1') as unknown },
        decisions: { failed: 0 },
      },
    });
  });

  async function expectAnswered(kind: string): Promise<void> {
    const until = ['--duration', DURATION_MAX, '--until-answered'];
    const { exitCode, body } = await concordat('lab', 'attack', kind, '--data', up.folder, ...until);
    expect([exitCode, body]).toMatchObject([0, { attack: kind, decisions: { failed: 0 } }]);
    const [detected, answered] = [body['detected'], body['answered']] as readonly [Remark | null, Remark | null];
    if (detected === null || answered === null) throw new Error(`nothing is done about it: ${JSON.stringify(body)}`);
  }

  it.each(ATTACKS)('detects the %s attack, takes a countermeasure, and keeps deciding', (kind) => expectAnswered(kind));

  it('keeps deciding while a member is partitioned, and the member votes again after the attack', async () => {
    const args = [CLI, 'lab', 'attack', 'partition', '--data', up.folder, '--node-id', 'node-1', '--json'];
    const attack = spawn(process.execPath, args, { stdio: ['ignore', 'ignore', 'pipe'] });
    const ended = once(attack, 'exit');
    // The first output shows that the attack has started.
    await once(attack.stderr, 'data');
    const [witness, victim] = [up.urlOf('node-0'), up.urlOf('node-1')];
    await until('the others miss it', async () => {
      const { out_of_reach: missed } = await healthOf(witness);
      return JSON.stringify(missed) === '["node-1"]';
    });
    expect(
      await concordat('proposal', 'submit', '1', '--wait', '--swarm', up.folder, '--server', witness),
    ).toMatchObject({
      exitCode: 0,
    });
    const earlier = up.events.length;
    attack.kill('SIGKILL');
    await ended;
    const isBack = JSON.stringify({ event: 'detour', node_id: 'node-1', nats_url: null });
    await until('its restart without the proxy', () =>
      up.events.slice(earlier).some((event) => JSON.stringify(event) === isBack),
    );
    await until('it is healthy, and votes', async () => {
      const { status, votes } = await healthOf(victim);
      return status === 'healthy' && votes === true;
    });
  });

  // This attack is the last. A proof from its final moments can isolate the released member again, and another fault
  // would then exceed f.
  it(`detects the ${LIE} attack, takes a countermeasure, and keeps deciding`, () => expectAnswered(LIE));

  it('revokes the voting rights of only the members that are proven Byzantine', async () => {
    const isolated = await until('they are isolated', async () => {
      const { node_statuses: nodes } = await statusOf(up.urlOf('node-0'));
      const found = nodes.filter((node) => node.isolated).map((node) => node.node_id);
      return found.length < LIARS.length ? undefined : found;
    });
    expect(isolated).toEqual(LIARS);
    for (const liar of LIARS) {
      const release = ['member', 'release', '--node-id', liar, ...signed(), '--server', up.urlOf('node-0')];
      expect(await concordat(...release)).toMatchObject({ exitCode: 0 });
      await until(`${liar} votes again`, async () => (await healthOf(up.urlOf(liar)))['votes'] === true);
    }
  });

  it('has a valid audit log after the attacks', async () => {
    const witnesses = ['node-0', 'node-1', 'node-2'].flatMap((name) => ['--witness', up.urlOf(name)]);
    const logger = ['--server', up.urlOf('memory-logger')];
    expect(
      await onceWitnessesAgree(() => concordat('audit', 'log', 'verify', ...logger, ...signed(), ...witnesses)),
    ).toMatchObject({
      exitCode: 0,
      body: { holds: true },
    });
  });
});

/** Returns a member's health response, or an empty object while the member is down. */
const healthOf = (url: string): Promise<Record<string, unknown>> =>
  fetch(`${url}/api/v1/health`).then(
    (response) => response.json() as Promise<Record<string, unknown>>,
    () => ({}),
  );

interface ClusterStatus {
  readonly node_statuses: readonly { readonly node_id: string; readonly isolated: boolean }[];
}
const statusOf = async (url: string): Promise<ClusterStatus> =>
  (await fetch(`${url}/api/v1/cluster/status`)).json() as Promise<ClusterStatus>;
