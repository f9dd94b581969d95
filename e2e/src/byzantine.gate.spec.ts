import { join } from 'node:path';
import { nativeHash, readKeyFile, type KeyPair } from '@concordat/crypto';
import { connectBus, type NatsBus } from '@concordat/nats';
import { Committee, digest, sequence, subjectsOf, view, type Draft, type EngineName } from '@concordat/protocol';
import { until } from '@concordat/until';
import { signedMessage } from './testing/liar';
import { ProposingLiar } from './testing/proposing-liar';
import { Swarm } from './testing/swarm';

/** A Byzantine message, and the subject on which it is sent. */
interface Lie {
  readonly draft: Draft;
  readonly subject: string;
}

/** One kind of Byzantine behavior to test. */
interface Way {
  readonly name: string;
  readonly engine: EngineName;
  readonly timeouts?: 'production';
  /** The index of the Byzantine member. All other members must obtain evidence against it. */
  readonly liar: number;
  /** Starts the misbehavior. Returns a function that stops it if it is still running. */
  readonly lie: (place: Place) => Promise<() => Promise<void>>;
}

/** The swarm, connection and identity that the Byzantine member uses. */
interface Place {
  readonly swarm: Swarm;
  readonly bus: NatsBus;
  readonly committee: Committee;
  readonly name: string;
  readonly key: KeyPair;
}

/**
 * Returns a behavior that signs the given messages with the Byzantine member's key and publishes them. The member's
 * real process stays honest.
 */
const sends =
  (...lies: readonly Lie[]): Way['lie'] =>
  ({ swarm, bus, committee, name, key }) => {
    for (const { draft, subject } of lies) bus.publish(subject, signedMessage(swarm, name, key, committee, draft));
    return Promise.resolve(() => Promise.resolve());
  };

const subjects = subjectsOf('e2e');
const digestOf = (letter: string) => digest(letter.repeat(64));

/**
 * The sequence for the Byzantine messages. Every member accepts votes for this sequence, but the Byzantine member's
 * real process never reaches it.
 */
const LIE_AT = 24;
/**
 * Pairs of a view and the member that collects the votes of that view (the leader of the next view). The views are so
 * high that the Byzantine member's real process never reaches them.
 */
const COLLECTED = [
  [96, 0],
  [4_192, 1],
  [8_288, 2],
] as const;

const WAYS: readonly Way[] = [
  {
    name: 'two conflicting COMMITs',
    engine: 'pbft',
    liar: 3,
    lie: sends(
      ...['a', 'b'].map((letter): Lie => ({
        draft: { kind: 'commit', view: view(0), sequence: sequence(LIE_AT), digest: digestOf(letter) },
        subject: subjects.consensus('node-3', 'commit'),
      })),
    ),
  },
  {
    name: 'two conflicting votes to the next leader',
    engine: 'hotstuff',
    liar: 3,
    lie: sends(
      ...COLLECTED.flatMap(([at, collector]) =>
        ['a', 'b'].map((letter): Lie => ({
          draft: { kind: 'vote', view: view(at), sequence: sequence(LIE_AT), digest: digestOf(letter) },
          subject: subjects.direct(`node-${String(collector)}`, 'node-3', 'vote'),
        })),
      ),
    ),
  },
  {
    name: 'two conflicting proposals in one view',
    engine: 'hotstuff',
    // A view with conflicting proposals may end only by its timeout.
    timeouts: 'production',
    liar: 0,
    lie: async ({ swarm, committee, name, key }) => {
      const liar = await ProposingLiar.connect(swarm, name, key, committee);
      return () => liar.close();
    },
  },
];

describe.each(WAYS)('a $engine swarm with a Byzantine member that sends $name', ({ engine, timeouts, liar, lie }) => {
  const name = `node-${String(liar)}`;
  const others = [0, 1, 2, 3].filter((index) => index !== liar);
  let swarm: Swarm;
  let bus: NatsBus;

  beforeAll(async () => {
    swarm = await Swarm.start({ engine, timeouts: timeouts ?? 'generous' });
    bus = await connectBus({ url: swarm.nats.url, name: 'liar' });
  });

  afterAll(async () => {
    await bus.close();
    await swarm.stop();
  });

  it('keeps deciding, and every honest member records evidence against the sender that is not lost in a restart', async () => {
    const proofs: string[] = [];
    bus.subscribe(subjects.allThreats, (_, subject) => proofs.push(subject));
    await bus.flush();
    const [witness, restarted] = others.map((index) => swarm.member(index));
    if (witness === undefined || restarted === undefined) throw new Error('there are others');
    const committee = new Committee(swarm.genesis.table, nativeHash);
    const key = readKeyFile(join(swarm.folder, name, 'key.json'));
    const stopLying = await lie({ swarm, bus, committee, name, key });
    try {
      await witness.decide('before');
      for (const index of others) {
        const body = await until(`node-${String(index)} has a proof`, async () => {
          const answer = await swarm.member(index).get('/api/v1/health');
          await witness.decide('while it lies');
          const hasProof = (answer.body['byzantine_nodes'] as string[]).length > 0;
          return hasProof && answer.body['status'] === 'degraded' && answer.body;
        });
        expect(body).toMatchObject({ byzantine_nodes: [name], status: 'degraded' });
      }
    } finally {
      await stopLying();
    }
    await until('every honest member has published its evidence', () => new Set(proofs).size >= others.length);
    expect(new Set(proofs)).toEqual(new Set(others.map((index) => `bft.e2e.threat.node-${String(index)}.evidence`)));
    expect(await restarted.decide('after')).toMatchObject({ byzantine_detected: [name] });
    const metrics = await (await fetch(`${witness.url}/metrics`)).text();
    expect(metrics).toMatch(/^byzantine_detections\{kind="equivocation"\} 1$/m);
    await restarted.end('SIGKILL');
    restarted.start();
    await until(`${restarted.name} is back, and remembers`, async () => {
      const { body } = await restarted.get('/api/v1/health');
      return (body['byzantine_nodes'] as string[]).includes(name);
    });
  });
});
