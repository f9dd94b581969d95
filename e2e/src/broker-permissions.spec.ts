import { readFileSync } from 'node:fs';
import { createUser, fromSeed } from 'nkeys.js';
import { connectBus, type NatsBus } from '@concordat/nats';
import { Provisioned, SWARM } from './testing/provisioned';
import { REQUEST_TIMEOUT_MS } from './testing/timeouts';

const MEMBERS = ['node-0', 'node-1'];
const GUARDS = ['validator', 'security-monitor', 'orchestrator', 'memory-logger'];
const IDENTITIES = [...MEMBERS, ...GUARDS, 'operator', 'client'];
const SERVICES = [...MEMBERS, ...GUARDS];
const NOBODY: readonly string[] = [];
const S = `bft.${SWARM}`;

/**
 * The identities that may publish on each subject, according to specification §13.5. The broker must deny all others.
 */
const PUBLISH: Readonly<Record<string, readonly string[]>> = {
  [`${S}.consensus.node-0.prepare`]: ['node-0'],
  [`${S}.consensus.node-1.relayed`]: ['node-1'],
  [`${S}.consensus.node-9.commit`]: NOBODY,
  [`${S}.consensus.validator.prepare`]: NOBODY,
  [`${S}.consensus.client.prepare`]: NOBODY,
  [`${S}.consensus.node-0`]: NOBODY,
  [`${S}.direct.node-1.node-0.fetch`]: ['node-0'],
  [`${S}.direct.node-0.node-1.status`]: ['node-1'],
  [`${S}.direct.node-0.validator.status`]: NOBODY,
  [`${S}.threat.node-0.evidence`]: ['node-0'],
  [`${S}.threat.validator.evidence`]: ['validator'],
  [`${S}.threat.security-monitor.report`]: ['security-monitor'],
  [`${S}.threat.orchestrator.response`]: ['orchestrator'],
  [`${S}.threat.memory-logger.report`]: ['memory-logger'],
  [`${S}.threat.operator.report`]: NOBODY,
  [`${S}.event.decided`]: MEMBERS,
  [`${S}.event.decisions`]: MEMBERS,
  [`${S}.event.view`]: MEMBERS,
  [`${S}.event.member`]: MEMBERS,
  [`${S}.event.security`]: ['orchestrator'],
  [`${S}.api.propose`]: IDENTITIES,
  [`${S}.api.cluster.sign.node-1`]: IDENTITIES,
  [`${S}.api.validate.evidence`]: IDENTITIES,
  [`${S}.other`]: NOBODY,
  'bft.another.api.propose': NOBODY,
  'bft.another.consensus.node-0.prepare': NOBODY,
  '_INBOX.somebody.1.2': SERVICES,
  '$SRV.PING': ['operator'],
  [`swarm.byzantine.security.${SWARM}.memory-logger.proof`]: ['memory-logger'],
  [`swarm.byzantine.security.${SWARM}.other.proof`]: NOBODY,
  '$JS.API.INFO': [...MEMBERS, 'memory-logger', 'operator'],
  [`$JS.API.STREAM.INFO.decisions_${SWARM}`]: [...MEMBERS, 'operator'],
  [`$JS.API.STREAM.MSG.GET.decisions_${SWARM}`]: [...MEMBERS, 'operator'],
  [`$JS.API.STREAM.MSG.GET.security_${SWARM}`]: ['memory-logger', 'operator'],
  [`$JS.API.STREAM.MSG.GET.security_critical_${SWARM}`]: ['memory-logger', 'operator'],
  [`$JS.API.STREAM.PURGE.decisions_${SWARM}`]: ['operator'],
  [`$JS.API.STREAM.DELETE.decisions_${SWARM}`]: ['operator'],
  [`$JS.API.STREAM.DELETE.security_${SWARM}`]: ['operator'],
  '$JS.API.STREAM.CREATE.another': NOBODY,
  [`$JS.API.CONSUMER.CREATE.decisions_${SWARM}`]: NOBODY,
  '$SYS.REQ.SERVER.PING': NOBODY,
  anything: NOBODY,
};

/**
 * The identities that may subscribe to each subject. An entry `<subject> <queue>` is a subscription in a NATS queue
 * group. The broker gives each message to only one subscriber of a group, so a new subscriber takes messages away from
 * the others.
 */
const SUBSCRIBE: Readonly<Record<string, readonly string[]>> = {
  [`${S}.consensus.>`]: [...MEMBERS, 'validator', 'security-monitor'],
  [`${S}.consensus.node-0.prepare`]: [...MEMBERS, 'validator', 'security-monitor'],
  [`${S}.direct.>`]: ['validator', 'security-monitor'],
  [`${S}.direct.node-0.>`]: ['node-0', 'validator', 'security-monitor'],
  [`${S}.direct.node-1.node-0.fetch`]: ['node-1', 'validator', 'security-monitor'],
  [`${S}.threat.>`]: [...SERVICES, 'operator'],
  [`${S}.event.>`]: ['operator', 'client'],
  [`${S}.event.decided`]: ['memory-logger', 'operator', 'client'],
  [`${S}.api.propose`]: NOBODY,
  [`${S}.api.propose ready`]: MEMBERS,
  [`${S}.api.propose other`]: NOBODY,
  [`${S}.api.propose.node-0 node-0`]: ['node-0'],
  [`${S}.api.propose.node-0`]: NOBODY,
  [`${S}.api.cluster.sign.node-1 node-1`]: ['node-1'],
  [`${S}.api.validate.message ready`]: ['validator'],
  [`${S}.api.validator.status.validator validator`]: ['validator'],
  [`${S}.api.threats.list ready`]: ['security-monitor'],
  [`${S}.api.protection.override ready`]: ['orchestrator'],
  [`${S}.api.log.entries ready`]: ['memory-logger'],
  [`${S}.api.>`]: NOBODY,
  [`${S}.api.> ready`]: NOBODY,
  [`${S}.api.* ready`]: NOBODY,
  [`${S}.>`]: NOBODY,
  [`${S}.*.*.*`]: NOBODY,
  'bft.>': NOBODY,
  '>': NOBODY,
  '*.*.*': NOBODY,
  '_INBOX.>': NOBODY,
  '_INBOX.*.>': NOBODY,
  '_INBOX.somebody.>': NOBODY,
  '$SRV.PING': SERVICES,
  '$JS.API.>': NOBODY,
  [`swarm.byzantine.security.${SWARM}.>`]: NOBODY,
  '$SYS.>': NOBODY,
};

describe('a NATS broker configured by `concordat setup provision`', () => {
  let locked: Provisioned;
  const buses = new Map<string, NatsBus>();
  const listeners = new Map<string, (refused: string) => void>();
  const as = (identity: string): NatsBus => buses.get(identity)!;

  beforeAll(async () => {
    locked = await Provisioned.start(MEMBERS.length);
    for (const identity of IDENTITIES)
      buses.set(identity, await locked.connect(identity, (subject) => listeners.get(identity)?.(subject)));
  });
  afterAll(async () => {
    await Promise.all([...buses.values()].map((bus) => bus.close()));
    await locked.stop();
  });

  /**
   * Runs `act`, and returns the subjects that the broker denied to the identity. To know when all denials have arrived,
   * the function finally publishes on a forbidden subject and waits for that denial.
   */
  const refusedWhile = (identity: string, act: () => void): Promise<string[]> =>
    new Promise((done) => {
      const refused: string[] = [];
      listeners.set(identity, (subject) => (subject === 'the.end' ? done(refused) : refused.push(subject)));
      act();
      as(identity).publish('the.end', new Uint8Array(0));
    });
  /**
   * Returns those of `subjects` that the broker allows the identity to use. Each subject is tried separately, because
   * the broker's error does not show which queue group was denied.
   */
  async function allowed(
    identity: string,
    subjects: readonly string[],
    act: (subject: string) => void,
  ): Promise<string[]> {
    const open: string[] = [];
    for (const subject of subjects)
      if ((await refusedWhile(identity, () => act(subject))).length === 0) open.push(subject);
    return open;
  }
  const subscribe =
    (identity: string) =>
    (text: string): void => {
      const [subject = '', queue] = text.split(' ');
      as(identity).subscribe(subject, () => undefined, queue === undefined ? {} : { queue });
    };
  const expected = (table: Readonly<Record<string, readonly string[]>>, identity: string): string[] =>
    Object.keys(table).filter((subject) => table[subject]!.includes(identity));

  it.each(IDENTITIES)('lets %s publish only on the subjects that its role needs', async (identity) => {
    const open = await allowed(identity, Object.keys(PUBLISH), (subject) =>
      as(identity).publish(subject, new Uint8Array(0)),
    );
    expect(open).toEqual(expected(PUBLISH, identity));
  });

  it.each(IDENTITIES)('lets %s subscribe only to the subjects that its role needs', async (identity) => {
    const open = await allowed(identity, Object.keys(SUBSCRIBE), subscribe(identity));
    expect(open).toEqual(expected(SUBSCRIBE, identity));
  });

  it('lets only the owner of a reply inbox subscribe to it', async () => {
    for (const identity of IDENTITIES) {
      const seed = Buffer.from(readFileSync(locked.file(identity, 'nats.nk'), 'latin1').trim());
      const inbox = `_INBOX.${fromSeed(seed).getPublicKey()}.>`;
      for (const other of IDENTITIES) {
        const open = await allowed(other, [inbox], subscribe(other));
        expect([other, open.length]).toEqual([other, other === identity ? 1 : 0]);
      }
    }
  });

  it("blocks a member's response when a client sets the reply subject to a subject for consensus votes", async () => {
    const heard: string[] = [];
    const listener = as('node-1').subscribe(`${S}.consensus.>`, (_, subject) => heard.push(subject));
    const refusal = new Promise<string>((done) => listeners.set('node-0', done));
    const service = as('node-0').connection.subscribe(`${S}.api.health.node-0`, {
      queue: 'node-0',
      callback: (_, message) => void message.respond('{}'),
    });
    await Promise.all([as('node-0').flush(), as('node-1').flush()]);
    const target = `${S}.consensus.node-1.commit`;
    as('client').connection.publish(`${S}.api.health.node-0`, '{}', { reply: target });
    expect(await refusal).toBe(target);
    expect(heard).toEqual([]);
    const { bytes } = await as('client').request(`${S}.api.health.node-0`, Buffer.from('{}'), {
      timeoutMs: REQUEST_TIMEOUT_MS,
    });
    expect(Buffer.from(bytes).toString()).toBe('{}');
    service.unsubscribe();
    listener.unsubscribe();
  });

  it('does not let a member eavesdrop on requests and direct messages by creating a JetStream stream on their subjects', async () => {
    const { streams } = await as('node-0').connection.jetstreamManager();
    const name = `decisions_${SWARM}`;
    await streams.add({ name, subjects: [`${S}.event.decisions`, `${S}.api.>`, `${S}.direct.>`, '_INBOX.>'] });
    as('client').publish(`${S}.api.propose`, Buffer.from('for the members alone'));
    as('node-1').publish(`${S}.direct.node-9.node-1.status`, Buffer.from('for node-9 alone'));
    await Promise.all([as('client').flush(), as('node-1').flush()]);
    const decided = await as('node-1').connection.jetstream().publish(`${S}.event.decisions`, 'what it is for');
    expect(decided.seq).toBe(1);
    expect((await streams.info(name)).state.messages).toBe(1);
  });

  it('cannot be connected to with an unknown nkey, without credentials, or without the CA certificate', async () => {
    const stranger = { credentials: { kind: 'nkey', seed: createUser().getSeed() } } as const;
    const tls = { caFile: locked.file('client', 'ca.pem') };
    await expect(connectBus({ ...stranger, url: locked.natsUrl, tls, name: 'stranger' })).rejects.toThrow(
      'Authorization',
    );
    await expect(connectBus({ url: locked.natsUrl, tls, name: 'nobody' })).rejects.toThrow('Authorization');
    // Without the CA certificate, the client cannot authenticate the broker.
    await expect(connectBus({ ...stranger, url: locked.natsUrl, name: 'credulous' })).rejects.toThrow('certificate');
  });
});
