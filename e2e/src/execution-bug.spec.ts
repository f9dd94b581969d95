import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type EngineName } from '@concordat/protocol';
import { until } from '@concordat/until';
import { CLI, type CommandResult, concordat } from './testing/command-line';
import { withFreePorts } from './testing/free-port';
import { LocalUp } from './testing/local-up';
import { metric } from './testing/metrics';
import { type MemberProcess, ROOT, Swarm } from './testing/swarm';

const FAULTY = join(ROOT, 'dist/apps/consensus-node-faulty/main.cjs');
const VALUE = 'a private value';
const KEYS = 10;

beforeAll(() => void execFileSync(process.execPath, [join(ROOT, 'e2e/faulty-release.mjs')]));

const put = (member: MemberProcess, key: string) =>
  member.post('/api/v1/state/put', { key, value: VALUE, timeout_ms: 5_000 });
const written = (member: MemberProcess, key: string) =>
  until(`${key} is written`, async () => (await put(member, key)).status === 200);
const isHalted = async (member: MemberProcess): Promise<boolean> =>
  (await member.get('/api/v1/health')).body['status'] === 'halted';

async function restart(member: MemberProcess, program?: string, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
  await member.end(signal);
  member.install(program);
  member.start();
}

/** Checks everything that the runbook says of a halted member, and returns the snapshot that it supplies. */
async function snapshotOfHalted(
  { folder }: Swarm,
  member: MemberProcess,
  exitCode = 0,
): Promise<CommandResult['body']> {
  await until(`${member.name} has halted`, () => isHalted(member));
  const sequence = await metric(member, 'consensus_failed_sequence');
  const named = new RegExp(`sequence ${sequence} failed at request node-0:\\d+:\\d+`);
  const message: unknown = expect.stringMatching(named);
  expect(member.log()).toMatch(named);
  expect(member.log()).toContain('planted bug');
  expect(member.log()).not.toContain(VALUE);
  expect(await member.get('/api/v1/health')).toMatchObject({
    status: 503,
    body: { problems: [{ code: 'execution_failed', message }] },
  });
  expect(await member.get('/livez')).toMatchObject({ status: 200 });
  expect(await member.get('/readyz')).toMatchObject({ status: 503, body: { reasons: [message] } });
  const refusal = { status: 503, body: { error: { code: 'NO_QUORUM', message } } };
  expect(await put(member, 'late')).toMatchObject(refusal);
  expect(await member.get('/api/v1/state/key?key=poison')).toMatchObject(refusal);
  const file = join(folder, 'last.snapshot');
  const saved = await concordat(
    'operator',
    'snapshot',
    'save',
    file,
    '--server',
    member.url,
    '--genesis',
    join(folder, 'genesis.json'),
  );
  expect(saved).toMatchObject({ exitCode, body: { sequence: sequence - 1 } });
  expect(await metric(member, 'state_keys')).toBe(saved.body['keys']);
  expect(member.unexpectedExits).toEqual([]);
  return saved.body;
}

describe.each<EngineName>(['pbft', 'hotstuff'])('a bug in execution, with %s', (engine) => {
  let swarm: Swarm;
  const firstHalted = (): Promise<MemberProcess> =>
    until(
      'a member has halted',
      async () => swarm.members[(await Promise.all(swarm.members.map(isHalted))).indexOf(true)],
    );

  describe('of all members', () => {
    beforeAll(async () => {
      swarm = await Swarm.start({ engine, program: FAULTY, checkpointInterval: 4, timeouts: 'production' });
      for (let index = 0; index < KEYS; index++) await written(swarm.member(0), `key-${index}`);
    });
    afterAll(() => swarm.stop());

    it('halts members before the failing batch, also after a restart', async () => {
      // A corrected build executes this write, so the error must not claim that it was refused.
      const code: unknown = expect.stringMatching(/^(NOT_EXECUTED|STOPPING)$/);
      expect(await put(swarm.member(0), 'poison')).toMatchObject({ status: 503, body: { error: { code } } });
      expect(await snapshotOfHalted(swarm, await firstHalted())).toMatchObject({ keys: KEYS });
      await Promise.all(swarm.members.map((member) => restart(member, FAULTY, 'SIGKILL')));
      expect(await snapshotOfHalted(swarm, await firstHalted())).toMatchObject({ keys: KEYS });
      await Promise.all(swarm.members.map((member) => member.end('SIGTERM')));
    });

    it('lets a successor start with every acknowledged write', async () => {
      const from = ['--from-snapshot', join(swarm.folder, 'last.snapshot')];
      const next = await LocalUp.start(...from, '--no-guards', '--engine', engine, '--nats', swarm.nats.url);
      try {
        const file = join(swarm.folder, 'keys.jsonl');
        expect(await concordat('state', 'export', '--out', file, '--swarm', next.folder)).toMatchObject({
          exitCode: 0,
        });
        const listed = readFileSync(file, 'utf8');
        for (let index = 0; index < KEYS; index++) expect(listed).toContain(`key-${index}`);
        expect(listed).not.toContain('poison');
      } finally {
        await next.stop();
      }
    });

    it('lets a corrected build execute the failing request and resume', async () => {
      await Promise.all(swarm.members.map((member) => restart(member)));
      await written(swarm.member(1), 'resumed');
      for (const member of swarm.members) {
        await until(`${member.name} has all keys`, async () => (await metric(member, 'state_keys')) === KEYS + 2);
        expect(await metric(member, 'consensus_failed_sequence')).toBe(0);
      }
      expect(await swarm.decideEverywhere('agreed')).toMatchObject({ byzantine_detected: [] });
    });
  });

  describe('of one member', () => {
    beforeAll(async () => {
      // A member replays only the batches after its last checkpoint.
      swarm = await Swarm.start({ engine, checkpointInterval: 64, timeouts: 'production' });
    });
    afterAll(() => swarm.stop());

    it('halts it during catch-up and during replay, while the others continue', async () => {
      const member = swarm.member(3);
      await member.end('SIGTERM');
      for (const key of ['before', 'poison', 'after']) await written(swarm.member(0), key);
      await restart(member, FAULTY);
      expect(await snapshotOfHalted(swarm, member)).toMatchObject({ keys: 1 });
      expect(member.log()).not.toContain('An earlier run');
      await restart(member);
      await member.serving();
      await restart(member, FAULTY);
      expect(await snapshotOfHalted(swarm, member, 7)).toMatchObject({ keys: 1 });
      expect(member.log()).toContain('An earlier run executed up to sequence');
      await swarm.member(0).serving();
      await restart(member);
      await member.serving();
    });
  });
});

describe('`concordat up` with a build that cannot replay its data', () => {
  const root = mkdtempSync(join(tmpdir(), 'concordat-faulty-'));
  afterAll(() => rmSync(root, { recursive: true, force: true }));

  it('keeps the halted member running for `snapshot save`', async () => {
    cpSync(join(ROOT, 'dist/apps/cli'), join(root, 'dist/apps/cli'), { recursive: true });
    symlinkSync(join(FAULTY, '..'), join(root, 'dist/apps/consensus-node'));
    for (const name of ['node_modules', 'package.json']) symlinkSync(join(ROOT, name), join(root, name));
    const good = await LocalUp.start('--nodes', '1', '--no-guards');
    const inSwarm = (...args: string[]): Promise<CommandResult> => concordat(...args, '--swarm', good.folder);
    try {
      for (const key of ['before', 'poison'])
        expect(await inSwarm('state', 'put', key, '1')).toMatchObject({ exitCode: 0 });
      await inSwarm('down');
      const args = ['up', '--data', good.folder, '--json', ...(await withFreePorts(['--no-guards']))];
      const up = spawn(process.execPath, [join(root, 'dist/apps/cli/main.cjs'), ...args]);
      const exited = once(up, 'exit');
      let events = '';
      up.stderr.on('data', (text: Buffer) => (events += text.toString()));
      try {
        await until('`up` reports the halt', () => events.includes('swarm_halted') || up.exitCode !== null);
        expect(events).toMatch(/swarm_halted.*failed at request/);
        expect(await inSwarm('operator', 'snapshot', 'save', join(root, 'last'))).toMatchObject({
          exitCode: 7,
          body: { keys: 1 },
        });
        const saved = spawnSync(process.execPath, [
          CLI,
          'operator',
          'snapshot',
          'save',
          join(root, 'last'),
          '--allow-partial',
          '--swarm',
          good.folder,
        ]);
        expect(saved.output.join('')).toContain('warning: the snapshot lacks acknowledged writes');
        expect(JSON.stringify(await inSwarm('status'))).toContain('execution_failed');
      } finally {
        up.kill('SIGTERM');
        await exited;
      }
    } finally {
      await good.stop();
    }
  });
});
