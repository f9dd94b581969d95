import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createKeyFile, nativeHash, readKeyFile, signatureSuite } from '@concordat/crypto';
import { appoint, isNoteRefusal, NoteReader, type Threat } from '@concordat/guards';
import { connectBus, type NatsBus } from '@concordat/nats';
import { Committee, digest, sequence, subjectsOf, swarmId, view, type DraftOf } from '@concordat/protocol';
import { until } from '@concordat/until';
import { signedMessage } from './testing/liar';
import { Load } from './testing/load';
import { freePort } from './testing/free-port';
import { MemberProcess, ROOT, Swarm } from './testing/swarm';

const PROGRAM = join(ROOT, 'dist/apps/security-monitor/main.cjs');
const NAME = 'monitor';
const FLOOD = { messages: 20, everyMs: 20, prepared: 5_000 };

const suite = signatureSuite('ed25519');
const subjects = subjectsOf('e2e');

/** Starts a security monitor with an appointment from the swarm's operator. */
async function startMonitor(swarm: Swarm): Promise<MemberProcess> {
  const folder = join(swarm.folder, NAME);
  mkdirSync(folder, { mode: 0o700 });
  const { publicKey } = createKeyFile(join(folder, 'key.json'), 'ed25519');
  const { operator, genesis } = swarm;
  const signer = { publicKey: operator.publicKey, sign: suite.prepareSigner(operator.privateKey) };
  const guard = { nodeId: NAME, role: 'security-monitor', publicKey, until: Date.now() + 3_600_000 } as const;
  const appointment = appoint(swarmId(nativeHash, genesis), guard, signer);
  writeFileSync(join(folder, 'appointment.json'), JSON.stringify(appointment));
  const port = String(await freePort());
  const environment = {
    GENESIS_FILE: join(swarm.folder, 'genesis.json'),
    KEY_FILE: join(folder, 'key.json'),
    APPOINTMENT_FILE: join(folder, 'appointment.json'),
    NATS_URL: swarm.nats.url,
    HTTP_PORT: port,
  };
  const monitor = new MemberProcess(NAME, `http://127.0.0.1:${port}`, folder, environment, PROGRAM);
  monitor.start();
  await until('the monitor hears the swarm', async () => (await monitor.get('/health')).status === 200);
  return monitor;
}

describe('a security monitor', () => {
  let swarm: Swarm;
  let monitor: MemberProcess;
  let bus: NatsBus;
  const reports: Threat[] = [];

  const reported = (kind: Threat['kind'], name: string): Promise<Threat> =>
    until(`${kind} by ${name}`, () => reports.find((threat) => threat.kind === kind && threat.members.includes(name)));

  beforeAll(async () => {
    swarm = await Swarm.start();
    monitor = await startMonitor(swarm);
    bus = await connectBus({ url: swarm.nats.url, name: 'listener' });
    const { operators } = swarm.genesis.table;
    const verify = suite.verify.bind(suite);
    const id = swarmId(nativeHash, swarm.genesis);
    const reader = new NoteReader({ swarmId: id, table: () => ({ operators }), verify, now: Date.now });
    bus.subscribe(subjects.threat(NAME, 'report'), (bytes) => {
      const heard = reader.read('threat', JSON.parse(Buffer.from(bytes).toString()));
      if (isNoteRefusal(heard)) throw new Error(heard.refused);
      reports.push(heard.content);
    });
    await bus.flush();
  });

  afterAll(async () => {
    await bus.close();
    await monitor.end('SIGKILL');
    await swarm.stop();
  });

  it('reports no proven or high-severity threat when a member restarts under load', async () => {
    const load = new Load(swarm.members);
    const decideSome = (): Promise<true> => {
      const { length } = load.acknowledged;
      return until('the swarm decides', () => load.acknowledged.length > length + 100);
    };
    await decideSome();
    const member = swarm.member(2);
    await member.end('SIGKILL');
    await decideSome();
    member.start();
    await member.healthy();
    await decideSome();
    await load.stop();
    const body = await until('the monitor has processed 300 messages', async () => {
      const status = (await monitor.get('/api/v1/threats/status')).body;
      return Number(status['messages_processed']) > 300 ? status : undefined;
    });
    expect(body).toMatchObject({ protection_level: 'standard', monitored_nodes: 4 });
    // On a busy machine, the monitor may report the leader as slow. But no report against a member may have the
    // certainty `proven` or the level `high`.
    const grave = reports.filter(({ certainty, level }) => certainty === 'proven' || level === 'high');
    expect(grave.filter(({ members }) => members.length > 0)).toEqual([]);
  });

  it('reports equivocation as proven, and message flooding as suspected', async () => {
    const committee = new Committee(swarm.genesis.table, nativeHash);
    const commit = (name: string, place: Pick<DraftOf<'commit'>, 'view' | 'sequence'>, letter: string): Uint8Array => {
      const key = readKeyFile(join(swarm.folder, name, 'key.json'));
      const lie = { kind: 'commit', ...place, digest: digest(letter.repeat(64)) } as const;
      return signedMessage(swarm, name, key, committee, lie);
    };
    const { view: current, certificate } = await swarm.member(0).decide('before the lie');
    const { sequence: decided } = certificate as { readonly sequence: number };
    const next = { view: view(Number(current)), sequence: sequence(decided + 1) };
    for (const letter of ['a', 'b'])
      bus.publish(subjects.consensus('node-3', 'commit'), commit('node-3', next, letter));
    expect(await reported('equivocation', 'node-3')).toMatchObject({ certainty: 'proven', level: 'critical' });

    let at = 1_000_000;
    const another = (): Uint8Array => commit('node-1', { view: view(0), sequence: sequence(++at) }, 'f');
    // Sign in advance, so that the rate of the flood does not depend on the speed of signing.
    const prepared = Array.from({ length: FLOOD.prepared }, another);
    const flood = setInterval(() => {
      for (let left = FLOOD.messages; left > 0; left--)
        bus.publish(subjects.consensus('node-1', 'commit'), prepared.shift() ?? another());
    }, FLOOD.everyMs);
    const threat = await reported('message-flooding', 'node-1').finally(() => clearInterval(flood));
    expect(threat.certainty).toBe('suspected');
    const { body: now } = await monitor.get('/api/v1/threats');
    expect(now['proven']).toMatchObject([{ kind: 'equivocation', members: ['node-3'] }]);
    expect(now['suspected']).toContainEqual(expect.objectContaining({ kind: 'message-flooding', members: ['node-1'] }));
  });
});
