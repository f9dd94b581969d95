import { join } from 'node:path';
import { signatureSuite } from '@concordat/crypto';
import { NoteWriter, type GuardRole, type NoteContent, type NoteKind, type Threat } from '@concordat/guards';
import { appointWith, openSwarmState } from '@concordat/local-swarm';
import { BusRequestError, type Bus, type BusHandler } from '@concordat/nats';
import { makeKey, readMemberKey } from '@concordat/tooling';
import { temporaryFolder } from '@concordat/tooling/testing';
import { AttackObserver, watchersOf, type Observation } from './attack-observer';
import { AttackedSwarm } from './attacked-swarm';

describe('the tool that records security alerts during a simulated attack', () => {
  const folder = temporaryFolder();
  const { genesis } = openSwarmState({ folder: join(folder.path, 'swarm'), swarm: 'local' });
  const remarks: Observation[] = [];
  const handlers = new Set<BusHandler>();
  const answering = new Set<string>();
  const bus = {
    subscribe: (_: string, handler: BusHandler) => {
      handlers.add(handler);
      return { unsubscribe: () => handlers.delete(handler) };
    },
    request: (subject: string) =>
      answering.has(subject)
        ? Promise.resolve({ bytes: new Uint8Array(0), error: { status: 400, message: 'bad question' } })
        : Promise.reject(new BusRequestError('no_responders', subject)),
  } as unknown as Bus;
  let swarm: AttackedSwarm;
  let witness: AttackObserver;

  beforeAll(async () => {
    swarm = await AttackedSwarm.join(genesis, bus);
  });
  beforeEach(() => {
    remarks.splice(0);
    witness = new AttackObserver(swarm, { members: ['node-3'], threats: ['message-flooding'] }, (remark) =>
      remarks.push(remark),
    );
  });
  afterEach(() => {
    witness.stop();
    expect(handlers.size).toBe(0);
  });
  afterAll(() => {
    swarm.close();
    folder.remove();
  });

  /** Creates a guard that is appointed by this swarm's operator, or by the key in `operatorFile`. */
  function guard(role: GuardRole, operatorFile = join(folder.path, 'swarm', 'operator.json')) {
    const key = makeKey(join(folder.path, `${role}-${String(Math.random())}.json`), 'ed25519');
    const signer = { publicKey: key.publicKey, sign: signatureSuite('ed25519').prepareSigner(key.privateKey) };
    const until = Date.now() + 60_000;
    const appointment = appointWith(readMemberKey(operatorFile), genesis, {
      nodeId: role,
      role,
      publicKey: key.publicKey,
      until,
    });
    const writer = new NoteWriter(swarm.swarmId, signer, () => Date.now(), appointment);
    return <K extends NoteKind>(kind: K, content: NoteContent<K>): void => {
      const subject = swarm.subjects.threat(role, kind === 'threat' ? 'report' : 'response');
      const bytes = Buffer.from(JSON.stringify(writer.write(kind, content)));
      for (const handler of handlers) handler(bytes, subject);
    };
  }

  const threat = (change: object = {}): Threat => ({
    id: 't-1',
    certainty: 'suspected',
    kind: 'message-flooding',
    level: 'high',
    members: ['node-3'],
    reasons: ['900 messages a second'],
    since: Date.now(),
    seen: Date.now(),
    over: false,
    score: 0.9,
    ...change,
  });
  const response = {
    action: 'limit-clients',
    members: [],
    done: true,
    detail: 'for 60 s',
    took_ms: 12,
    threat: 't-1',
  } as const;

  it('records a threat report only once even if it arrives twice, and then records the countermeasure', () => {
    const [monitor, orchestrator] = [guard('security-monitor'), guard('orchestrator')];
    monitor('threat', threat());
    monitor('threat', threat());
    orchestrator('response', response);
    expect(remarks).toMatchObject([
      {
        kind: 'report',
        by: 'security-monitor',
        text: 'suspected message-flooding by node-3, high: 900 messages a second',
      },
      { kind: 'response', by: 'orchestrator', text: 'limit-clients, done after 12 ms: for 60 s' },
    ]);
    expect([...witness.first.keys()]).toEqual(['report', 'response']);
  });

  it.each<[string, object]>([
    ['a member that is not involved in the attack', { members: ['node-1'] }],
    ['another attack', { kind: 'replay' }],
    ['a threat that has ended', { over: true }],
    ['a threat from before the attack', { since: 1, seen: 1 }],
  ])('ignores a threat report about %s', (_, change) => {
    guard('security-monitor')('threat', threat(change));
    guard('orchestrator')('response', response);
    expect(remarks).toEqual([]);
  });

  it('ignores malformed messages, and reports from a service that no operator authorized', () => {
    const stranger = join(folder.path, 'stranger.json');
    makeKey(stranger, 'ed25519');
    guard('security-monitor', stranger)('threat', threat());
    for (const handler of handlers) {
      handler(Buffer.from('{'), swarm.subjects.threat('x', 'report'));
      handler(Buffer.from('{'), swarm.subjects.threat('x', 'evidence'));
    }
    expect(remarks).toEqual([]);
  });

  it('detects which monitoring services are running', async () => {
    expect(await watchersOf(swarm)).toEqual([]);
    answering.add(swarm.subjects.api('threats.status'));
    expect(await watchersOf(swarm)).toEqual(['security-monitor']);
  });
});
