import { type KeyPair, nativeHash, signatureSuite } from '@concordat/crypto';
import { Committee, nodeId, type NodeId } from '@concordat/protocol';
import { FakeMember, MEMBER_KEYS } from '../testing/fake-member';
import { Attesters, EARLY_REQUESTS_MAX } from './attesters';

const QUESTION = { envelope: 'a'.repeat(64) };
const ANSWER = [{ revision: 1 }];

/** Returns the attesters of n1. Its peers sign with their current keys, unless they are silent. */
function createSwarm(silent: readonly string[] = [], isBusy = false, delaysMs: Record<string, number> = {}) {
  const member = new FakeMember();
  let { committee } = member;
  const keys: KeyPair[] = [...MEMBER_KEYS];
  const asked: string[] = [];
  const respond = (peer: string, response: unknown) => {
    asked.push(peer);
    if (peer in delaysMs) return new Promise((resolve) => setTimeout(resolve, delaysMs[peer], response));
    return new Promise((resolve) => silent.includes(peer) || resolve(response));
  };
  const attestersOf = (node: NodeId): Attesters => {
    const key = keys[committee.indexOf(node) ?? -1];
    return new Attesters({
      identity: { nodeId: node, swarmId: member.swarmId, keys: { in: () => key && { scheme: 'ed25519', ...key } } },
      committee: () => committee,
      isBusy: () => isBusy,
      ask: (peer, question) => respond(peer, attestersOf(peer).attest(question, ANSWER)),
      askForGroup: (peer, envelopes) =>
        respond(peer, {
          signatures: envelopes.map((envelope) => attestersOf(peer).attest({ envelope }, ANSWER)?.signature),
        }),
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
  it.each([
    ['idle', 50],
    ['busy', 250],
  ])('if it is %s, asks all members %d ms after the request is decided', async (load, waitMs) => {
    const { attesters, asked } = createSwarm(['n2'], load === 'busy');
    const early = attesters.askEarly(QUESTION);
    await jest.advanceTimersByTimeAsync(1000);
    const gathering = attesters.gather(QUESTION, ANSWER, early);
    await jest.advanceTimersByTimeAsync(waitMs - 1);
    expect(asked).toEqual(['n2']);
    await jest.advanceTimersByTimeAsync(2);
    expect((await gathering)?.attestations).toMatchObject([{ node_id: 'n1' }, { node_id: 'n3' }]);
  });

  it.each([
    ['signs in time', [], { n2: 40 }, 'n2'],
    ['signs just before all are asked', [], { n2: 240 }, 'n3'],
    ['is silent, and the others are slow', ['n2'], { n3: 60, n0: 70 }, 'n0'],
  ])('if it is busy and its first peer %s, chooses the next peer accordingly', async (_, silent, delaysMs, next) => {
    const { attesters } = createSwarm(silent, true, delaysMs);
    const gathering = attesters.gather(QUESTION, ANSWER, attesters.askEarly(QUESTION));
    await jest.advanceTimersByTimeAsync(400);
    expect((await gathering)?.attestations).toHaveLength(2);
    expect([...attesters.askEarly(QUESTION).keys()]).toEqual([next]);
  });

  it.each(['n2', 'n2b'])(
    "discards the signature of peer n2 if a member with a new key then replaces that peer (replacement's id: %s)",
    async (name) => {
      const { attesters, replaceN2, signatureOf } = createSwarm(['n0', 'n3']);
      const early = attesters.askEarly(QUESTION);
      replaceN2(name);
      const gathering = attesters.gather(QUESTION, ANSWER, early);
      await jest.advanceTimersByTimeAsync(100);
      expect((await gathering)?.attestations).toEqual([signatureOf('n1'), signatureOf(name)]);
    },
  );

  it('postpones asking until after execution if too many advance requests are already pending', async () => {
    const { attesters } = createSwarm();
    const within = Array.from({ length: EARLY_REQUESTS_MAX }, () => attesters.askEarly(QUESTION));
    const beyond = attesters.askEarly(QUESTION);
    expect([within.at(-1)?.size, beyond.size]).toEqual([1, 0]);
    const gathering = attesters.gather(QUESTION, ANSWER, beyond);
    await jest.advanceTimersByTimeAsync(1);
    expect((await gathering)?.attestations).toHaveLength(2);
    await Promise.all(within.flatMap((early) => [...early.values()]));
    expect(attesters.askEarly(QUESTION).size).toBe(1);
  });

  it('sends two messages for ten envelopes', async () => {
    const { attesters, asked, signatureOf } = createSwarm();
    const early = Array.from({ length: 10 }, () => [...attesters.askEarly(QUESTION).values()]);
    expect(await Promise.all(early.flat())).toEqual(Array(10).fill(signatureOf('n2')));
    expect(asked).toHaveLength(2);
  });
});
