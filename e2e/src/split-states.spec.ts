import { join } from 'node:path';
import { VERSION } from '@concordat/api';
import { type EngineName } from '@concordat/protocol';
import { until } from '@concordat/until';
import { concordat } from './testing/command-line';
import { LocalUp } from './testing/local-up';
import { metric } from './testing/metrics';
import { type MemberProcess, Swarm } from './testing/swarm';

const INTERVAL = 16;
const NODE_OPTIONS = `--require ${join(__dirname, 'testing/silent-bug.cjs')}`;

const sidesOf = (...sides: readonly number[][]): string =>
  sides.map((side) => side.map((index) => `node-${index} (${VERSION})`).join(', ')).join(' versus ');

describe.each<EngineName>(['pbft', 'hotstuff'])('members that compute different states, with %s', (engine) => {
  let swarm: Swarm;
  let acknowledged: string[];
  afterEach(() => swarm.stop());

  /** Starts four members, each of which misreads the puts to one key. '' is the correct build. */
  async function start(...misread: readonly string[]): Promise<void> {
    const hosts = misread.map((key) => ({
      environment: { NODE_OPTIONS, MISREAD_KEY: key },
    }));
    swarm = await Swarm.start({ engine, hosts, checkpointInterval: INTERVAL, timeouts: 'production' });
    acknowledged = [];
  }

  async function put(key: string): Promise<void> {
    const send = () => swarm.member(0).post('/api/v1/state/put', { key, value: 'right' });
    await until(`${key} is written`, async () => (await send()).status === 200);
    acknowledged.push(key);
  }

  async function writeThrough(sequence: number): Promise<void> {
    while ((await metric(swarm.member(0), 'consensus_executed_sequence')) < sequence)
      await put(`key-${acknowledged.length}`);
  }

  async function restartCorrected(): Promise<void> {
    await Promise.all(swarm.members.map((member) => member.end('SIGKILL')));
    for (const member of swarm.members) member.start({ MISREAD_KEY: '' });
    for (const member of swarm.members)
      await until(`${member.name} is live`, async () => (await member.get('/livez')).status === 200);
  }

  async function problemsOf(member: MemberProcess): Promise<{ code: string; message: string }[]> {
    return (await member.get('/api/v1/health')).body['problems'] as { code: string; message: string }[];
  }

  async function allName(text: string): Promise<void> {
    for (const member of swarm.members) {
      await until(`${member.name} reports "${text}"`, async () =>
        (await problemsOf(member)).some(({ code, message }) => code === 'states_differ' && message.includes(text)),
      );
      expect(await member.get('/readyz')).toMatchObject({ status: 503 });
      expect((await member.get('/api/v1/evidence')).body['evidence']).toEqual([]);
      expect(member.unexpectedExits).toEqual([]);
    }
  }

  it('name both sides of a checkpoint, also after a restart, and a successor has the right state', async () => {
    await start('', '', 'touchy', 'touchy');
    await writeThrough(INTERVAL);
    await put('touchy');
    const { proposal_id: id } = await swarm.member(0).decide('after the bug');
    await writeThrough(2 * INTERVAL);
    const sides = sidesOf([0, 1], [2, 3]);
    const named = `after sequence ${2 * INTERVAL}: ${sides}. This checkpoint has no quorum, so the swarm stops, and results after sequence ${INTERVAL} may be wrong.`;
    await allName(named);
    const faulty = swarm.member(3);
    expect(await metric(faulty, `consensus_split_sequence{sides="${sides}"}`)).toBe(2 * INTERVAL);
    const why = async (proposal: unknown): Promise<string> =>
      JSON.stringify((await concordat('proposal', 'why', String(proposal), '--server', faulty.url)).body);
    expect(await why(id)).toContain(named);
    expect(await concordat('status', '--server', faulty.url)).toMatchObject({
      exitCode: 1,
      body: { status: 'degraded', stable_sequence: INTERVAL },
    });
    const blocked = await until('the window is full', async () => {
      const { body } = await faulty.post('/api/v1/propose', { value: 'more' });
      const answer = await why(body['proposal_id']);
      return answer.includes('The window is full') ? answer : undefined;
    });
    expect(blocked).toContain(named);

    await restartCorrected();
    await allName(named);

    // The command executes the decisions itself, so even a member with the wrong state supplies the right snapshot.
    const file = join(swarm.folder, 'last.snapshot');
    const where = ['--server', faulty.url, '--genesis', join(swarm.folder, 'genesis.json')];
    expect(await concordat('operator', 'snapshot', 'save', file, ...where)).toMatchObject({ exitCode: 0 });
    await Promise.all(swarm.members.map((member) => member.end('SIGTERM')));
    const next = await LocalUp.start('--from-snapshot', file, '--no-guards', '--engine', engine);
    try {
      for (const key of acknowledged) {
        const response = await fetch(`${next.urlOf('node-3')}/api/v1/state/key?key=${key}`);
        expect(await response.text()).toContain('"value":"right"');
      }
      expect(await concordat('state', 'put', 'resumed', '1', '--swarm', next.folder)).toMatchObject({ exitCode: 0 });
    } finally {
      await next.stop();
    }
  });

  it('name three sides in an idle swarm, and agree again after a restart before the checkpoint', async () => {
    await start('', 'touchy', '', 'tender');
    for (const key of ['touchy', 'tender']) await put(key);
    await allName(`${sidesOf([0, 2], [1], [3])}. The swarm will stop, and results after sequence 0 may be wrong.`);
    await restartCorrected();
    await writeThrough(3 * INTERVAL);
    for (const member of swarm.members) {
      await until(`${member.name} is ready`, async () => (await member.get('/readyz')).status === 200);
      for (const key of ['touchy', 'tender'])
        expect(JSON.stringify(await member.get(`/api/v1/state/key?key=${key}&read=any`))).toContain('"value":"right"');
    }
  });

  it('stay ready if only one differs, and continue without it once a member that was down returns', async () => {
    await start('', '', '', 'touchy');
    await swarm.member(2).end('SIGTERM');
    await put('touchy');
    await writeThrough(INTERVAL);
    const honest = swarm.member(0);
    await until('the checkpoint is blocked', async () =>
      (await problemsOf(honest)).some(
        ({ code, message }) => code === 'checkpoint_blocked' && message.includes(sidesOf([0, 1], [3])),
      ),
    );
    expect(await honest.get('/readyz')).toMatchObject({ status: 200 });
    swarm.member(2).start();
    await until('the faulty member has stopped', () => !swarm.member(3).isRunning);
    await writeThrough(3 * INTERVAL);
    for (const member of swarm.members.slice(0, 3)) expect(member.log()).not.toContain('states_differ');
  });
});
