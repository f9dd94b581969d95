import { appendFileSync, existsSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { ControlClient, controlPath, openSwarmState, withoutSecrets, type Ready } from '@concordat/local-swarm';
import { EXIT, type ExitCode } from '@concordat/tooling';
import { temporaryFolder } from '@concordat/tooling/testing';
import { until } from '@concordat/until';
import { runCli } from '../../program';
import { CapturedSurroundings } from '../../testing/captured';
import { FakeSystem, type FakeBehaviour } from '../../testing/fake-swarm';
import { registerUp } from './up';
import { describeReady, readyValue } from './up-text';

interface Run {
  readonly system: FakeSystem;
  readonly said: CapturedSurroundings;
  readonly ended: Promise<ExitCode>;
  /** Resolves when standard output or standard error contains the text. */
  readonly says: (text: string) => Promise<void>;
}

/**
 * Finds `count` consecutive free ports, and returns the first. The ports are below the ephemeral range, so the system
 * does not assign them to other sockets. The process id keeps concurrent runs apart.
 */
async function freeBase(count: number): Promise<number> {
  for (let base = 13_000 + (process.pid % 64) * count; ; base += count) {
    const open = await Promise.all(
      Array.from({ length: count }, (_, i) => base + i).map(
        (port) =>
          new Promise<boolean>((resolve) => {
            const server = createServer().once('error', () => resolve(false));
            server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
          }),
      ),
    );
    if (open.every(Boolean)) return base;
  }
}

describe('`concordat up` (runs a local cluster)', () => {
  const folder = temporaryFolder();
  let port = 0;
  beforeAll(async () => {
    port = await freeBase(4);
  });
  afterAll(folder.remove);
  // A swarm that a failed test leaves running would block the ports of all later tests.
  const runs: Pick<Run, 'system' | 'ended'>[] = [];
  afterEach(async () => {
    for (const { system } of runs) system.stop();
    await Promise.allSettled(runs.splice(0).map(({ ended }) => ended));
  });

  function up(args: readonly string[], behaviour: FakeBehaviour = {}, env: Record<string, string> = {}): Run {
    const system = new FakeSystem(behaviour);
    // With a cache of its own, the commands of concurrent test suites do not find these swarms.
    const said = new CapturedSurroundings({ XDG_CACHE_HOME: join(folder.path, 'cache'), ...env });
    const waiting: (() => void)[] = [];
    said.onWrite = () => waiting.forEach((check) => check());
    const says = (text: string): Promise<void> =>
      new Promise((resolve) => {
        const check = (): void => {
          if ((said.outText + said.errText).includes(text)) resolve();
        };
        waiting.push(check);
        check();
      });
    const ended = runCli(['up', '--port', String(port), ...args], said, [
      (program, session) => registerUp(program, session, system),
    ]);
    runs.push({ system, ended });
    return { system, said, ended, says };
  }

  it('starts a swarm, decides a test proposal, prints the addresses, and stops on Ctrl-C', async () => {
    const data = join(folder.path, 'first');
    const { system, said, ended, says } = up(['--data', data, '--json'], {}, { PHASE_TIMEOUT_MS: '250', NODE_ID: 'x' });
    await says('"ready"');
    const ready = JSON.parse(said.outText) as Record<string, unknown>;
    expect(ready).toMatchObject({
      event: 'ready',
      swarm: 'local',
      nats_url: 'nats://127.0.0.1:1',
      created: true,
      first_decision: { proposal_id: 'node-0:0:1', certificate_holds: true },
    });
    expect(ready['nodes']).toEqual(
      system.children.map(({ pid }, i) => ({
        node_id: `node-${i}`,
        url: `http://127.0.0.1:${port + i}`,
        pid,
        role: i === 0 ? 'leader' : 'member',
        takes_part: true,
        log_file: join(data, `node-${i}`, 'member.log'),
      })),
    );
    const keyed = (name: string): object => ({
      KEY_FILE: join(data, 'guards', name, 'key.json'),
      APPOINTMENT_FILE: '',
      NODE_ID: name,
    });
    const identities = {
      orchestrator: keyed('orchestrator'),
      'security-monitor': keyed('security-monitor'),
      validator: { NODE_ID: 'validator' },
      'memory-logger': keyed('memory-logger'),
    };
    expect(ready['guards']).toEqual(
      system.guards.map(({ pid, spec }) => ({
        name: spec.nodeId,
        url: `http://127.0.0.1:${String(spec.env['HTTP_PORT'])}`,
        pid,
        log_file: join(data, 'guards', spec.nodeId, `${spec.nodeId}.log`),
      })),
    );
    expect(system.guards.map(({ spec }) => spec.nodeId)).toEqual(Object.keys(identities));
    for (const { spec } of system.guards)
      expect(spec.env).toMatchObject({
        ...identities[spec.nodeId as keyof typeof identities],
        GENESIS_FILE: join(data, 'genesis.json'),
        DATA_DIR: join(data, 'guards', spec.nodeId, 'data'),
        NATS_URL: 'nats://me:secret@127.0.0.1:1',
        HTTP_HOST: '127.0.0.1',
      });
    expect([...system.watched]).toEqual([...system.children, ...system.guards].map(({ pid }) => pid));
    expect(system.children[1]?.spec.env).toEqual({
      CLIENT_CHANGES_DIR: join(data, 'node-1', 'client-changes'),
      XDG_CACHE_HOME: join(folder.path, 'cache'),
      DECISION_STREAM_BYTES: String(256 * 1024 * 1024),
      LOCAL_CONTROL: controlPath(data),
      PAGE_URLS: [0, 1, 2, 3].map((i) => `http://127.0.0.1:${port + i}`).join(),
      PHASE_TIMEOUT_MS: '250',
      LOG_LEVEL: 'info',
      MALLOC_MMAP_THRESHOLD_: '65536',
      MALLOC_TRIM_THRESHOLD_: '131072',
      HTTP_HOST: '127.0.0.1',
      CLIENT_REQUESTS_PER_SECOND: '0',
      RETAIN_NEW_PERCENT: '5',
      NATS_WAIT_MS: '60000',
      LOCAL_OPERATOR_KEY_FILE: join(data, 'operator.json'),
      NODE_ID: 'node-1',
      DATA_DIR: join(data, 'node-1', 'data'),
      GENESIS_FILE: join(data, 'genesis.json'),
      KEY_FILE: join(data, 'node-1', 'key.json'),
      NEXT_KEY_FILE: join(data, 'node-1', 'next-key.json'),
      JOIN: 'false',
      NATS_URL: 'nats://me:secret@127.0.0.1:1',
      HTTP_PORT: String(port + 1),
      SHUTDOWN_DELAY_MS: '0',
    });
    system.stop();
    expect(await ended).toBe(EXIT.done);
    expect(system.children.map(({ signals }) => signals)).toEqual(Array(4).fill(['SIGTERM']));
    expect(system.watched.size).toBe(0);
    expect(system.events).toEqual(['broker stopped', 'reaper closed', 'lifetime ended']);
    expect(said.outText.trim().split('\n')).toHaveLength(1);
  });

  it('prints a table of members and example commands', async () => {
    const { system, said, ended, says } = up(['--data', join(folder.path, 'people'), '--nodes', '1', '--no-guards']);
    await says('Ctrl-C');
    system.stop();
    await ended;
    const text = said.outText
      .replaceAll(String(port), 'PORT')
      .replaceAll(String(system.children[0]?.pid), 'PID')
      .replaceAll(folder.path, 'TMP')
      .replace(/kill \d+/, 'kill N');
    expect(text).toMatchInlineSnapshot(`
      "
      Swarm local is up. As a test, it decided this sample value (proposal id node-0:0:1):
        {"action":"update_strategy"}
      ┌────────┬────────────────────────┬────────────┬────────┐
      │ node   │ url                    │ pid        │ role   │
      ├────────┼────────────────────────┼────────────┼────────┤
      │ node-0 │ http://127.0.0.1:PORT │ PID │ leader │
      └────────┴────────────────────────┴────────────┴────────┘
      Open the live page to watch the swarm, kill members and simulate attacks: http://127.0.0.1:PORT/
      Propose a value (over HTTP, over NATS, or with this CLI):
        curl -s -X POST 'http://127.0.0.1:PORT/api/v1/propose?wait=true' -H 'content-type: application/json' -d '{"value":{"action":"update_strategy","parameters":{"algorithm":"advanced_planning"}}}'
        nats --server nats://127.0.0.1:1 req bft.local.api.propose '{"value":{"action":"update_strategy","parameters":{"algorithm":"advanced_planning"}},"wait":true}'
        concordat decide '{"action":"update_strategy","parameters":{"algorithm":"advanced_planning"}}' --swarm TMP/people
      HTTP API reference: http://127.0.0.1:PORT/api/docs
      Add a member: concordat member add-node --detach --swarm TMP/people
      Logs are in TMP/people/node-0/member.log, and in the other members' directories. Ctrl-C (or kill N) stops everything.
      Members of a new swarm limit their disk use by deleting old decisions. Show the limit: concordat status --swarm TMP/people
      Stop it from another terminal: concordat down --swarm TMP/people
      "
    `);
  });

  it('prints no password of a NATS server', () => {
    expect(withoutSecrets('nats://a:b@h:1,nats://token@i:2,nats://j:3')).toBe('nats://h:1,nats://i:2,nats://j:3');
  });

  it('reuses the data and the member count of an earlier run', async () => {
    const data = join(folder.path, 'kept');
    for (const [args, created] of [
      [['--nodes', '3'], true],
      [[], false],
    ] as const) {
      const { system, said, ended, says } = up(['--data', data, '--json', ...args]);
      await says('"ready"');
      system.stop();
      expect(await ended).toBe(EXIT.done);
      expect(system.children).toHaveLength(3);
      expect(JSON.parse(said.outText)).toMatchObject({ created });
    }
  });

  it.each([
    [[], undefined],
    [['--profile', 'edge'], 'true'],
  ] as const)(
    "enables the members' small-device settings only with --profile edge (options: %j)",
    async (args, setting) => {
      const data = join(folder.path, `profile-${args.length}`);
      const { system, ended, says } = up(['--data', data, '--nodes', '1', '--json', ...args]);
      await says('"ready"');
      expect(system.children[0]?.spec.env['EDGE_OPTIMIZED']).toBe(setting);
      system.stop();
      expect(await ended).toBe(EXIT.done);
    },
  );

  it('rejects a data directory whose swarm uses another consensus engine, and starts no member', async () => {
    const data = join(folder.path, 'engines');
    openSwarmState({ folder: data, swarm: 'local', form: { engine: 'hotstuff' } });
    const { system, said, ended } = up(['--data', data, '--engine', 'pbft']);
    expect(await ended).toBe(EXIT.usage);
    expect(said.errText).toBe(
      `concordat: ${data} contains a swarm that uses "hotstuff", but --engine is "pbft": omit the option to start this swarm, or choose another --data or --swarm to create a new one.\n`,
    );
    expect(system.children).toEqual([]);
  });

  it.each([
    ['pbft', 'Swarm local is up. As a test, it decided', 'leader'],
    ['hotstuff', 'Swarm local is up with HotStuff and rotating leaders. As a test, it decided', 'member'],
  ] as const)(
    'labels a member as leader in its output under PBFT, but not under HotStuff, whose leaders rotate (engine: %s)',
    (engine, says, role) => {
      const state = openSwarmState({
        folder: join(folder.path, `text-${engine}`),
        swarm: 'local',
        form: { engine },
        nodes: 1,
      });
      const proof = { view: 0, sequence: 1, decided_value: 1 };
      const members = [{ nodeId: 'node-0', url: 'http://127.0.0.1:1', process: { pid: 7 } }];
      const [asked] = members;
      const fine = { missing: [], repaired: [], asked };
      const ready = {
        state,
        natsUrl: 'nats://h:1',
        members,
        ...fine,
        guards: [],
        first: { state: { proposal_id: 'x' }, proof },
      };
      expect(describeReady(ready as unknown as Ready)).toContain(says);
      expect(readyValue(ready as unknown as Ready)).toMatchObject({ protocol: engine, nodes: [{ role }] });
    },
  );

  it('reports a member that died, and restarts it', async () => {
    const { system, ended, says } = up(['--data', join(folder.path, 'dying'), '--nodes', '1']);
    await says('Ctrl-C');
    jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'performance'] });
    try {
      system.children[0]?.end(null, 'SIGKILL');
      await says('exited: SIGKILL; restarting it in 1 s');
      expect(system.watched).not.toContain(system.children[0]?.pid);
      jest.advanceTimersByTime(1_000);
    } finally {
      jest.useRealTimers();
    }
    expect(system.children).toHaveLength(2);
    await says(`node-0 was restarted (pid ${system.children[1]?.pid})`);
    system.stop();
    expect(await ended).toBe(EXIT.done);
    expect(system.children[1]?.signals).toEqual(['SIGTERM']);
  });

  it('lets a control client redirect a member to another broker address, and undoes the redirect when that client disconnects', async () => {
    const data = join(folder.path, 'detour');
    const { system, ended, says } = up(['--data', data, '--nodes', '1', '--no-guards', '--json']);
    await says('"ready"');
    const control = await ControlClient.connect(data);
    expect(await control.detour({ 'node-0': 'nats://127.0.0.1:77' })).toBe('nats://me:secret@127.0.0.1:1');
    control.close();
    await until('it is started a third time', () => system.children[2]);
    expect(system.children.map(({ spec }) => spec.env['NATS_URL'])).toEqual([
      'nats://me:secret@127.0.0.1:1',
      'nats://me:secret@127.0.0.1:77',
      'nats://me:secret@127.0.0.1:1',
    ]);
    system.stop();
    expect(await ended).toBe(EXIT.done);
  });

  it('rejects a request to replace a member if that member is unknown or still takes part in consensus', async () => {
    const data = join(folder.path, 'replace');
    const { system, ended, says } = up(['--data', data, '--nodes', '1', '--no-guards', '--json']);
    await says('"ready"');
    const control = await ControlClient.connect(data);
    await expect(control.replace('node-0')).rejects.toThrow(
      'node-0 is participating: use `concordat member rotate` to change',
    );
    await expect(control.replace('node-7')).rejects.toThrow('this swarm has no member node-7');
    control.close();
    expect(system.children).toHaveLength(1);
    system.stop();
    expect(await ended).toBe(EXIT.done);
  });

  it("still starts the members if the operator's key file is corrupt, but does not pass that file to them", async () => {
    const data = join(folder.path, 'operator');
    openSwarmState({ folder: data, swarm: 'local', nodes: 1 });
    writeFileSync(join(data, 'operator.json'), '{');
    const { system, ended, says } = up(['--data', data, '--no-guards', '--json']);
    await says('"ready"');
    expect(system.children[0]?.spec.env['LOCAL_OPERATOR_KEY_FILE']).toBeUndefined();
    system.stop();
    expect(await ended).toBe(EXIT.done);
  });

  it('keeps running when a monitoring service exits, and restarts that service', async () => {
    const { system, said, ended, says } = up(['--data', join(folder.path, 'watched'), '--nodes', '1']);
    await says('memory-logger');
    jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'performance'] });
    try {
      const [guard] = system.guards;
      appendFileSync(guard?.spec.logFile ?? '', 'orchestrator: its state is damaged\n');
      guard?.end(2, null);
      await says('exited: exit code 2 (its state is damaged); restarting it in 1 s');
      jest.advanceTimersByTime(1_000);
    } finally {
      jest.useRealTimers();
    }
    await says(`the orchestrator was restarted (pid ${system.guards[4]?.pid})`);
    system.stop();
    expect(await ended).toBe(EXIT.done);
    expect([system.children.length, said.errText.includes('node-0')]).toEqual([1, false]);
  });

  it('does not restart a dead member with --no-restart', async () => {
    const { system, said, ended, says } = up([
      '--data',
      join(folder.path, 'dead'),
      '--nodes',
      '1',
      '--no-restart',
      '--json',
    ]);
    await says('"ready"');
    system.children[0]?.end(null, 'SIGKILL');
    await says('member_ended');
    expect(JSON.parse(said.errText)).toMatchObject({ node_id: 'node-0', signal: 'SIGKILL', restart_in_ms: null });
    system.stop();
    expect(await ended).toBe(EXIT.done);
    expect(system.children).toHaveLength(1);
  });

  it('continues without a member that fails to start, and reports the cause and how to replace the member', async () => {
    const data = join(folder.path, 'without');
    const dies = { nodeIds: ['node-2'], words: 'consensus-node: the log is damaged', times: Infinity };
    const { system, said, ended, says } = up(['--data', data, '--no-guards', '--json'], { dies });
    await says('"ready"');
    const help = `if its key or its data are lost or damaged, replace it: concordat member replace-node --node-id node-2 --data ${data}`;
    expect(JSON.parse(said.outText)).toMatchObject({
      nodes: [{ takes_part: true }, { takes_part: true }, { takes_part: false }, { takes_part: true }],
      missing: [{ node_id: 'node-2', reason: 'the log is damaged', help }],
    });
    dies.times = 0;
    await says('member_ready');
    system.stop();
    expect(await ended).toBe(EXIT.done);
    expect(said.errText).toBe('{"event":"member_ready","node_id":"node-2"}\n');
  });

  it("prints the second member's URL for the user if the first member rejects the test proposal sent at startup", async () => {
    const data = join(folder.path, 'refusing');
    const refusing = { proposeAnswer: { proposal_id: 'p', status: 'refused' }, proposeAnswerOf: 'node-0' };
    const { system, said, ended, says } = up(['--data', data, '--no-guards'], refusing);
    await says('Ctrl-C');
    expect(said.outText).toContain(`kill members and simulate attacks: http://127.0.0.1:${port + 1}/`);
    system.stop();
    expect(await ended).toBe(EXIT.done);
  });

  it('reports damaged data that members repaired at startup', async () => {
    const data = join(folder.path, 'mended');
    const { system, said, ended, says } = up(['--data', data, '--nodes', '1', '--no-guards', '--json'], {
      logs: '{"repair":"the index is rebuilt","msg":"mended"}',
    });
    await says('"ready"');
    expect(JSON.parse(said.outText)).toMatchObject({
      repaired: ['node-0 repaired damaged data: the index is rebuilt'],
    });
    system.stop();
    expect(await ended).toBe(EXIT.done);
  });

  it("fails with the members' last log lines when no member starts", async () => {
    const dies = { nodeIds: ['node-0', 'node-1', 'node-2', 'node-3'], words: 'FATAL: BATCH_SIZE must be a number' };
    const { system, said, ended } = up(['--data', join(folder.path, 'culprit')], { dies });
    expect(await ended).toBe(EXIT.no);
    expect(said.errText).toContain('too few members are participating to form a quorum, so nothing can be decided');
    expect(said.errText).toContain('node-2 is not participating: FATAL: BATCH_SIZE must be a number');
    expect(said.outText).toBe('');
    expect(system.watched.size).toBe(0);
    expect(system.events).toContain('broker stopped');
  });

  it.each([
    ['is not decided', { proposal_id: 'p', status: 'rejected' }, 'the first proposal p is rejected, not decided'],
    ['has an invalid certificate', { proposal_id: 'p', status: 'decided', certificate: {} }, 'is invalid'],
  ])('fails when its first proposal %s', async (_, proposeAnswer, says) => {
    const { system, said, ended } = up(['--data', join(folder.path, 'undecided'), '--nodes', '1'], { proposeAnswer });
    expect(await ended).toBe(EXIT.no);
    expect(said.errText).toContain(says);
    expect(system.watched.size).toBe(0);
  });

  it('keeps the swarm running if its test proposal is rejected because the disk is nearly full', async () => {
    const rejection = { proposeStatus: 507, proposeAnswer: { error: { code: 'DISK_FULL', message: 'full' } } };
    const { system, ended, says } = up(['--data', join(folder.path, 'full'), '--nodes', '1'], rejection);
    await says('is up. It rejects new writes because the disk is nearly full');
    system.stop();
    expect(await ended).toBe(EXIT.done);
  });

  it('reports a port in use before it starts any member', async () => {
    const blocker = createServer((socket) => socket.destroy());
    await new Promise<void>((resolve) => blocker.listen(port + 2, '127.0.0.1', resolve));
    const { system, said, ended } = up(['--data', join(folder.path, 'ports')]);
    expect(await ended).toBe(EXIT.no);
    await new Promise((resolve) => blocker.close(resolve));
    expect(said.errText).toContain(`port ${port + 2} is in use`);
    expect(system.children).toEqual([]);
  });

  it('stops all processes when interrupted during startup', async () => {
    const { system, ended, says } = up(['--data', join(folder.path, 'early')]);
    await says('starting 4 members');
    system.stop();
    expect(await ended).toBe(EXIT.no);
    expect(system.watched.size).toBe(0);
  });

  it('fails without adding a member when --nodes differs from the existing genesis', async () => {
    const data = join(folder.path, 'kept');
    const { said, ended } = up(['--data', data, '--nodes', '4']);
    expect(await ended).toBe(EXIT.usage);
    expect(said.errText).toContain('contains a swarm of 3 members, but --nodes is 4: omit the option');
    expect(existsSync(join(data, 'node-3'))).toBe(false);
  });
});
