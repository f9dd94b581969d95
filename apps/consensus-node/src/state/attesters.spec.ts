import { type KeyPair, nativeHash, signatureSuite } from '@concordat/crypto';
import { Committee, nodeId, type NodeId } from '@concordat/protocol';
import { FakeMember, MEMBER_KEYS } from '../testing/fake-member';
import { Attesters, EARLY_REQUESTS_MAX } from './attesters';

const QUESTION = { envelope: 'a'.repeat(64) };
const ANSWER = [{ revision: 1 }];

/** Returns the attesters of n1. Its peers sign with their current keys, unless they are silent. */
function createSwarm(silent: readonly string[] = []) {
  const member = new FakeMember();
  let { committee } = member;
  const keys: KeyPair[] = [...MEMBER_KEYS];
  const asked: string[] = [];
  const attestersOf = (node: NodeId): Attesters => {
    const key = keys[committee.indexOf(node) ?? -1];
    return new Attesters({
      identity: { nodeId: node, swarmId: member.swarmId, keys: { in: () => key && { scheme: 'ed25519', ...key } } },
      committee: () => committee,
      ask: (peer, question) => {
        asked.push(peer);
        return new Promise((resolve) => {
          if (!silent.includes(peer)) resolve(attestersOf(peer).attest(question, ANSWER));
        });
      },
    });
  };
  /** Gives the place of n2 to a member with a new key. */
  const replaceN2 = (name: string): void => {
    const key = signatureSuite('ed25519').generate();
    keys[2] = key;
    const members = committee.table.members.map((each) =>
      each.nodeId === 'n2' ? { ...each, nodeId: nodeId(name), publicKey: key.publicKey } : each,
    );
    committee = new Committee({ ...committee.table, members }, nativeHash);
  };
  return {
    attesters: attestersOf(member.nodeId),
    asked,
    replaceN2,
    signatureOf: (name: string) => attestersOf(nodeId(name)).attest(QUESTION, ANSWER),
  };
}

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

describe('a member that asks peers in advance to sign the result of a still undecided request', () => {
  it('starts the timeout for their signatures only when the request is decided', async () => {
    const { attesters, asked } = createSwarm(['n2']);
    const early = attesters.askEarly(QUESTION);
    await jest.advanceTimersByTimeAsync(1000);
    const gathering = attesters.gather(QUESTION, ANSWER, early);
    await jest.advanceTimersByTimeAsync(49);
    expect(asked).toEqual(['n2']);
    await jest.advanceTimersByTimeAsync(1);
    expect((await gathering)?.attestations).toMatchObject([{ node_id: 'n1' }, { node_id: 'n3' }]);
  });

  it.each(['n2', 'n2b'])(
    "discards the signature of peer n2 if a member with a new key then replaces that peer (replacement's id: %s)",
    async (name) => {
      const { attesters, replaceN2, signatureOf } = createSwarm(['n0', 'n3']);
      const early = attesters.askEarly(QUESTION);
      replaceN2(name);
      const attested = await attesters.gather(QUESTION, ANSWER, early);
      expect(attested?.attestations).toEqual([signatureOf('n1'), signatureOf(name)]);
    },
  );

  it('postpones asking until after execution if too many advance requests are already pending', async () => {
    const { attesters, asked } = createSwarm();
    const within = Array.from({ length: EARLY_REQUESTS_MAX }, () => attesters.askEarly(QUESTION));
    const beyond = attesters.askEarly(QUESTION);
    expect(asked).toHaveLength(EARLY_REQUESTS_MAX);
    expect((await attesters.gather(QUESTION, ANSWER, beyond))?.attestations).toHaveLength(2);
    await Promise.all(within.flatMap((early) => [...early.values()]));
    expect(attesters.askEarly(QUESTION).size).toBe(1);
  });
});
