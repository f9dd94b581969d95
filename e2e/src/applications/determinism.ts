import { join } from 'node:path';
import { StateError, type SwarmClient } from '@concordat/client';
import { nativeHash } from '@concordat/crypto';
import { connectBus, type NatsBus } from '@concordat/nats';
import { decodeFrame, decodePayload, type EngineName, isRejection, subjectsOf, wireLimits } from '@concordat/protocol';
import { until } from '@concordat/until';
import { metric } from '../testing/metrics';
import { Swarm } from '../testing/swarm';
import { connectTo, localQuery } from './app-swarm';
import { FAULTY_APPS, moduleOf, SIZED_CODE, type FaultyFunction } from './faulty-apps';

const HOSTS = [
  { zone: 'UTC', locale: 'en-US' },
  { zone: 'America/St_Johns', locale: 'de-DE' },
  { zone: 'Pacific/Chatham', locale: 'tr-TR' },
  { zone: 'Asia/Tokyo', locale: 'sv-SE' },
];
const QUERIED = 2;
const RESTARTED = 3;
/** A size that exceeds every limit. */
const SIZE_MAX = 2 ** 24;
const FUNCTIONS = Object.entries(FAULTY_APPS).flatMap(([app, functions]) =>
  Object.entries(functions).map(([name, { outcome }]) => ({ app, name, outcome })),
);

/** An earlier release, whose members take the first two places in the swarm. */
interface Released {
  readonly protocol: number;
  readonly program: () => string;
}

/** Defines the tests that members on different hosts compute the same results for faulty applications. */
export function testDeterminism(engine: EngineName, released?: Released): void {
  /** The state digests that members have signed, by sequence. */
  const checkpoints = new Map<number, { readonly senders: Set<number>; readonly digests: Set<string> }>();
  const largestSizes = new Map<string, number>();
  let swarm: Swarm;
  let bus: NatsBus;
  let client: SwarmClient;

  const viewChanges = (): Promise<number[]> =>
    Promise.all(swarm.members.map((member) => metric(member, 'byzantine_view_changes')));

  function recordCheckpoint(bytes: Uint8Array): void {
    const limits = wireLimits(swarm.genesis.table);
    const frame = decodeFrame(bytes, limits);
    const message = isRejection(frame) ? frame : decodePayload(nativeHash, frame, limits);
    if (isRejection(message) || message.kind !== 'checkpoint') return;
    const signed = checkpoints.get(message.sequence) ?? { senders: new Set(), digests: new Set() };
    signed.senders.add(message.sender);
    signed.digests.add(message.content.stateDigest);
    checkpoints.set(message.sequence, signed);
  }

  async function outcomeOf(app: string, name: string, input?: object): Promise<FaultyFunction['outcome']> {
    try {
      return { output: await client.app(app).call(name, input) };
    } catch (error) {
      if (error instanceof StateError) return { code: error.code };
      throw error;
    }
  }

  async function expectOutcomes(): Promise<void> {
    for (const { app, name, outcome } of FUNCTIONS) {
      const { body } = await localQuery(swarm.member(QUERIED), app, name);
      expect({ name, query: body['error'] ?? body }).toMatchObject({ name, query: outcome });
      expect({ name, call: await outcomeOf(app, name) }).toEqual({ name, call: outcome });
    }
  }

  /** Requires that all four have executed every call themselves, without a view change, and signed equal states. */
  async function expectAgreement(earlierViewChanges = HOSTS.map(() => 0)): Promise<void> {
    const executed = await metric(swarm.member(0), 'consensus_executed_sequence');
    await until('all members sign a later checkpoint', async () => {
      await swarm.decideEverywhere('next');
      // On HotStuff, the member that collects a checkpoint does not send its own.
      const compared = [...checkpoints].filter(([sequence, { senders }]) => sequence > executed && senders.size >= 3);
      return new Set(compared.flatMap(([, { senders }]) => [...senders])).size === HOSTS.length;
    });
    expect([...checkpoints].filter(([, { digests }]) => digests.size > 1)).toEqual([]);
    for (const member of swarm.members) {
      expect(member.unexpectedExits).toEqual([]);
      if (engine === 'pbft') expect(await metric(member, 'consensus_view')).toBe(0);
      expect(await metric(member, 'consensus_snapshots_installed_total')).toBe(0);
    }
    expect(await viewChanges()).toEqual(earlierViewChanges);
  }

  beforeAll(async () => {
    const hosts = HOSTS.map(({ zone, locale }, index) => {
      const language = `${locale.replace('-', '_')}.UTF-8`;
      return {
        ...(released !== undefined && index < 2 && { program: released.program() }),
        environment: { TZ: zone, LANG: language, LC_ALL: language },
      };
    });
    const environment = { NODE_OPTIONS: `--require ${JSON.stringify(join(__dirname, 'log-runtime.cjs'))}` };
    swarm = await Swarm.start({
      engine,
      timeouts: 'production',
      checkpointInterval: 32,
      hosts,
      environment,
      ...(released && { protocol: released.protocol }),
    });
    bus = await connectBus({ url: swarm.nats.url, name: 'checkpoints' });
    const { allConsensus, allDirects } = subjectsOf(swarm.genesis.swarm);
    for (const subject of [allConsensus, allDirects]) bus.subscribe(subject, recordCheckpoint);
    client = await connectTo(swarm.folder, swarm.member(0).url, swarm.operator.privateKey);
    for (const [app, functions] of Object.entries(FAULTY_APPS))
      await client.apps.deploy(app, moduleOf(functions), { callers: 'anybody', sandbox: app === 'version1' ? 1 : 2 });
    await client.apps.deploy('sized', SIZED_CODE, { callers: 'anybody' });
    await swarm.decideEverywhere('deployed');
  });
  afterAll(async () => {
    try {
      await client.close();
      await bus.close();
    } finally {
      await swarm.stop();
    }
  });

  it('really run with these settings', () => {
    for (const [index, { zone, locale }] of HOSTS.entries()) {
      expect(swarm.member(index).log()).toContain(`runtime ${zone} ${locale}\n`);
    }
  });

  it('agree on faulty applications, while one member also runs them as queries', async () => {
    await expectOutcomes();
    const { entries } = await client.state.list('~app/');
    const stored = FUNCTIONS.flatMap(({ app, name, outcome }) =>
      'output' in outcome ? `~app/${app}/${name} ${JSON.stringify(outcome.output)}` : [],
    );
    expect(entries.map(({ key, value }) => `${key} ${value}`)).toEqual(stored.sort());
    await expectAgreement();
  });

  it('agree on the exact size at which a call exceeds its steps, depth or memory', async () => {
    for (const resource of ['steps', 'depth', 'memory']) {
      let size = 0;
      for (let more = SIZE_MAX / 2; more >= 1; more /= 2)
        if ('output' in (await outcomeOf('sized', resource, { size: size + more }))) size += more;
      expect(size).toBeGreaterThan(50);
      largestSizes.set(resource, size);
    }
    await expectAgreement();
  });

  it('still agree after one member has been killed, and has replayed calls from its log and from the others', async () => {
    const restarted = swarm.member(RESTARTED);
    await outcomeOf('memory', 'keepGlobals');
    await outcomeOf('limits', 'caughtExhaustion');
    await swarm.decideEverywhere('before the crash');
    await restarted.end('SIGKILL');
    await outcomeOf('limits', 'caughtRecursion');
    await outcomeOf('memory', 'changePrototypes');
    restarted.start();
    await restarted.serving();
    await swarm.decideEverywhere('after the restart');
    // HotStuff rotates its leader, so the views of a stopped member time out.
    const whileStopped = engine === 'hotstuff' ? await viewChanges() : undefined;
    for (const [resource, size] of largestSizes) {
      expect(await outcomeOf('sized', resource, { size })).toEqual({ output: null });
      expect(await outcomeOf('sized', resource, { size: size + 1 })).toEqual({ code: 'APP_LIMIT' });
    }
    await expectOutcomes();
    await expectAgreement(whileStopped);
  });
}
