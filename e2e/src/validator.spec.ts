import { join } from 'node:path';
import { nativeHash, readKeyFile, signatureSuite, type KeyPair } from '@concordat/crypto';
import { accusedStatement, evaluateProof } from '@concordat/evidence';
import { connectBus, type NatsBus } from '@concordat/nats';
import {
  Committee,
  digest,
  fromBase64Url,
  sequence,
  subjectsOf,
  swarmId,
  view,
  ZERO_DIGEST,
  type Draft,
  type EngineName,
} from '@concordat/protocol';
import { until } from '@concordat/until';
import { concordat } from './testing/command-line';
import { signedMessage } from './testing/liar';
import { Load } from './testing/load';
import { startViewWithALie } from './testing/new-view-liar';
import { ProposingLiar } from './testing/proposing-liar';
import { Swarm, type MemberProcess } from './testing/swarm';

const subjects = subjectsOf('e2e');

/** The swarm, connection and key that the Byzantine member uses. */
interface Place {
  readonly swarm: Swarm;
  readonly bus: NatsBus;
  readonly committee: Committee;
  readonly name: string;
  readonly key: KeyPair;
}

interface Lie {
  readonly name: string;
  /** The index of the Byzantine member. Default: the next leader. */
  readonly liar?: number;
  readonly message: string;
  readonly kind?: string;
  /** Performs the misbehavior, and resolves with a function that cleans up. */
  readonly tell: (place: Place) => Promise<() => Promise<void>>;
}

const nothingToEnd = (): Promise<void> => Promise.resolve();

/** Returns a misbehavior that signs two different messages for one slot. */
const twice =
  (say: (letter: string) => Draft): Lie['tell'] =>
  ({ swarm, bus, committee, name, key }) => {
    for (const draft of ['a', 'b'].map(say))
      bus.publish(subjects.consensus(name, draft.kind), signedMessage(swarm, name, key, committee, draft));
    return Promise.resolve(nothingToEnd);
  };

const vote = (kind: 'prePrepare' | 'vote', at: number): Lie['tell'] =>
  twice((letter) => ({ kind, view: view(at), sequence: sequence(20), digest: digest(letter.repeat(64)) }) as Draft);

const twoStates: Lie = {
  name: 'a member that signs two conflicting checkpoints',
  liar: 2,
  message: 'checkpoint',
  tell: twice((letter) => ({
    kind: 'checkpoint',
    sequence: sequence(16_000),
    content: { stateDigest: digest(letter.repeat(64)), boundary: sequence(0), nextTableHash: ZERO_DIGEST },
  })),
};

/** Freezes the leader, then sends an invalid NEW-VIEW with the next leader's key. */
const startsViewWithALie: Lie['tell'] = async ({ swarm, name, key, committee }) => {
  const leader = swarm.member(await swarm.leader());
  const awake = swarm.members.find((member) => member !== leader && member.name !== name);
  const { body } = await leader.get('/api/v1/health');
  leader.freeze();
  await awake?.post('/api/v1/propose', { value: 'nobody leads' });
  await startViewWithALie(swarm, name, key, committee, view(Number(body['current_view']) + 1));
  return () => {
    leader.thaw();
    return Promise.resolve();
  };
};

const LIES: Readonly<Record<EngineName, readonly Lie[]>> = {
  pbft: [
    { name: 'a leader that proposes two batches', liar: 0, message: 'prePrepare', tell: vote('prePrepare', 0) },
    twoStates,
    {
      name: 'a leader whose NEW-VIEW contains a batch that no member prepared',
      message: 'newView',
      kind: 'contradictory-new-view',
      tell: startsViewWithALie,
    },
  ],
  hotstuff: [
    { name: 'a member that votes twice in a view', liar: 3, message: 'vote', tell: vote('vote', 1_000_000) },
    twoStates,
    {
      name: 'a leader that proposes two blocks',
      liar: 0,
      message: 'proposal',
      tell: async ({ swarm, name, key, committee }) => {
        const liar = await ProposingLiar.connect(swarm, name, key, committee);
        const proposed = until('it leads', async () => {
          await swarm.member(1).post('/api/v1/propose', { value: 'something to propose' });
          return liar.proposed > 0;
        });
        await proposed.catch(async (error: unknown) => {
          await liar.close();
          throw error;
        });
        return () => liar.close();
      },
    },
  ],
};

/** A swarm, its validator, and a broker connection for the Byzantine member. */
interface Scene {
  readonly swarm: Swarm;
  readonly bus: NatsBus;
  readonly validator: MemberProcess;
}

async function startScene(engine: EngineName, timeouts: 'generous' | 'production'): Promise<Scene> {
  const swarm = await Swarm.start({ engine, timeouts });
  const bus = await connectBus({ url: swarm.nats.url, name: 'liar' });
  return { swarm, bus, validator: await swarm.startValidator() };
}

async function endScene({ swarm, bus }: Scene): Promise<void> {
  await bus.close();
  await swarm.stop();
}

const ENGINES = Object.keys(LIES) as EngineName[];

describe.each(ENGINES)('the validator (an auditing service) during member crashes, with %s', (engine) => {
  let scene: Scene;

  beforeAll(async () => {
    scene = await startScene(engine, 'production');
  });

  afterAll(() => endScene(scene));

  it('produces no evidence against members that restart under load', async () => {
    const { swarm, validator } = scene;
    const load = new Load(swarm.members);
    for (const member of swarm.members) {
      const { length } = load.acknowledged;
      await until('the swarm decides', () => load.acknowledged.length > length + 20);
      await member.end('SIGKILL');
      member.start();
      await member.serving();
    }
    await load.stop();
    const metrics = await (await fetch(`${validator.url}/metrics`)).text();
    expect(metrics).toMatch(/^validator_checks_total\{outcome="valid"\} [1-9]\d{2,}$/m);
    expect(metrics).toMatch(/^validator_checks_total\{outcome="bad_signature"\} 0$/m);
    expect((await validator.get('/api/v1/evidence')).body).toEqual({ evidence: [], next: null });
  });
});

describe.each(ENGINES)('the validator (an auditing service) with Byzantine members, with %s', (engine) => {
  let scene: Scene;

  beforeAll(async () => {
    // The PBFT cases need all members in view 0 until the last case freezes the leader.
    scene = await startScene(engine, engine === 'pbft' ? 'generous' : 'production');
  });

  afterAll(() => endScene(scene));

  it.each(LIES[engine])('publishes evidence against $name', async (lie) => {
    const { swarm, bus, validator } = scene;
    const name = `node-${String(lie.liar ?? ((await swarm.leader()) + 1) % 4)}`;
    const committee = new Committee(swarm.genesis.table, nativeHash);
    const suite = signatureSuite('ed25519');
    const basis = { swarmId: swarmId(nativeHash, swarm.genesis), hash: nativeHash, verify: suite.verify.bind(suite) };
    const about = { kind: lie.kind ?? 'equivocation', message: lie.message, node_id: name };
    const reported: { readonly proof: Uint8Array; readonly about: typeof about }[] = [];
    const subscription = bus.subscribe(subjects.threat('validator', 'evidence'), (bytes) => {
      const verdict = evaluateProof(basis, () => committee, bytes);
      if (!verdict.holds) throw new Error(verdict.reason);
      const { kind: message } = accusedStatement(verdict.evidence);
      const found = { kind: verdict.evidence.kind, message, node_id: verdict.accused };
      reported.push({ proof: new Uint8Array(bytes), about: found });
    });
    await bus.flush();
    const endLie = await lie.tell({
      ...{ swarm, bus, committee, name },
      key: readKeyFile(join(swarm.folder, name, 'key.json')),
    });
    const isIt = (found: object): boolean => JSON.stringify(found) === JSON.stringify(about);
    const report = await until('a report', () => reported.find((one) => isIt(one.about))).finally(endLie);
    subscription.unsubscribe();
    const { body } = await validator.get(`/api/v1/evidence?node_id=${name}`);
    const entries = body['evidence'] as (typeof about & { readonly id: string })[];
    const { id } = entries.find(({ kind, message, node_id }) => isIt({ kind, message, node_id })) ?? { id: 'none' };
    const kept = await validator.get(`/api/v1/evidence/${id}`);
    expect(fromBase64Url(String(kept.body['proof']))).toEqual(report.proof);
    const trusted = ['--genesis', join(swarm.folder, 'genesis.json'), '--server', validator.url];
    expect(await concordat('audit', 'evidence', id, ...trusted)).toMatchObject({ exitCode: 0 });
  });

  it('keeps its evidence after a restart', async () => {
    const { validator } = scene;
    const known = (await validator.get('/api/v1/evidence')).body;
    await validator.end('SIGKILL');
    validator.start();
    await until('it answers the same', async () => {
      const { body } = await validator.get('/api/v1/evidence');
      return JSON.stringify(body) === JSON.stringify(known);
    });
  });
});
