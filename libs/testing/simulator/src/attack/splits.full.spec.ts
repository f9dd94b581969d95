import { envelopeOf, testCommittee } from '@concordat/consensus/testing';
import type { EngineName } from '@concordat/protocol';
import { Cluster, type Node } from './cluster';

const MEMBERS = 4;
const ROUNDS = 4;
/**
 * All ways to split the nodes into two groups, encoded with one bit per node. The fifth node is the twin, a second copy
 * of one member. Its bit is always 0, because inverting all bits describes the same split.
 */
const SPLITS = Array.from({ length: 2 ** MEMBERS }, (_, split) => split);
const CONFIG = {
  phaseTimeoutMs: 40,
  viewChangeTimeoutMs: 40,
  viewChangeTimeoutMaxMs: 200,
  statusIntervalMs: 30,
} as const;

const sideOf = (split: number, node: number): number => (split >> node) & 1;

/**
 * Runs four rounds that alternate between two network partitions, and then heals the network. In each round, both sides
 * of the partition receive different requests.
 */
function play(
  engine: EngineName,
  twin: number,
  first: number,
  second: number,
): { readonly swarm: Cluster; readonly good: Node[] } {
  const swarm = new Cluster(MEMBERS, { committee: testCommittee(MEMBERS, { engine }), twinOf: [twin], config: CONFIG });
  let split = first;
  swarm.filter = (from, to) => sideOf(split, from) === sideOf(split, to);
  const submit = (text: string): void => {
    for (const node of swarm.nodes)
      swarm.submit(node.index, envelopeOf(`${text} of ${String(node.index)}`, { expiresAt: swarm.now + 100_000 }));
  };
  for (let round = 0; round < ROUNDS; round++) {
    split = round % 2 === 0 ? first : second;
    submit(`round ${String(round)}`);
    swarm.run(90);
  }
  swarm.filter = () => true;
  submit('after healing');
  swarm.run(1500);
  return { swarm, good: swarm.nodes.filter(({ self }) => self !== twin) };
}

describe.each<EngineName>(['pbft', 'hotstuff'])('%s under every two-way network partition', (engine) => {
  it.each([0, 1, 2, 3])(
    'keeps agreement and decides all requests while a Byzantine member runs as two copies with one key (member %i)',
    (twin) => {
      const decided: number[] = [];
      for (const first of SPLITS) {
        // The formula is a permutation, so each partition is used exactly once as the second partition.
        const { swarm, good } = play(engine, twin, first, (first * 5 + 3) % SPLITS.length);
        expect(() => swarm.checkAgreement((node) => good.includes(node))).not.toThrow();
        expect(good.flatMap((node) => node.accused).filter(({ accused }) => accused !== twin)).toEqual([]);
        expect(good.map((node) => node.replica.state().poolEnvelopes)).toEqual([0, 0, 0]);
        decided.push(Math.min(...good.map((node) => node.replica.state().totalDecided)));
      }
      // Every honest member's request is decided: three in each round, and three after the network heals.
      expect(Math.min(...decided)).toBeGreaterThanOrEqual((ROUNDS + 1) * (MEMBERS - 1));
    },
  );
});
