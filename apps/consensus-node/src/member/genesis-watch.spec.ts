import { setImmediate as nextTurn } from 'node:timers/promises';
import { utf8Bytes } from '@concordat/protocol';
import { FakeMember } from '../testing/fake-member';
import { GenesisWatch } from './genesis-watch';
import { REQUEST_INTERVAL_MS } from './peer-health';
import { explainUnready } from './unready';

const OTHER = JSON.stringify({ swarm_id: 'ab'.repeat(32) });

/** Returns member n1 after one round of requests, each of which gets `response`. */
async function watched(reachable: readonly number[], response: string | undefined): Promise<FakeMember> {
  let nowMs = 0;
  const member = Object.assign(new FakeMember(), { reachable, monotonicMs: () => nowMs });
  const request = () =>
    response === undefined
      ? Promise.reject(new Error('no responders'))
      : Promise.resolve({ bytes: utf8Bytes(response) });
  const watch = new GenesisWatch(member, { request, status: () => 'connected' });
  member.problems = () => watch.problems();
  watch.check();
  nowMs += REQUEST_INTERVAL_MS;
  watch.check();
  await nextTurn();
  return member;
}

describe('a member that compares its genesis file with those of its peers', () => {
  it('advises checking its own file first if most peers report a different one', async () => {
    expect(explainUnready(await watched([], OTHER))[1]).toMatch(/reported by n0, n2, n3, .* first on n1$/);
  });

  it('stays ready when one peer reports a different file, as long as a quorum is reachable', async () => {
    const member = await watched([0, 2], OTHER);
    expect(member.problems()[0]?.message).toMatch(/reported by n3, .* first on n3$/);
    expect(explainUnready(member)).toEqual([]);
  });

  it("ignores a report that a peer's file differs while it receives validly signed heartbeats from that peer", async () => {
    expect((await watched([0, 2, 3], OTHER)).problems()).toEqual([]);
    expect(Object.assign(await watched([], OTHER), { reachable: [0, 2, 3] }).problems()).toEqual([]);
  });

  it.each([JSON.stringify({ swarm_id: new FakeMember().swarmId }), '{}', '{"swarm_id":"x"}', 'null', '{', undefined])(
    "reports no mismatch if a peer's response matches, is malformed or is missing (response: %s)",
    async (response) => expect((await watched([0, 2], response)).problems()).toEqual([]),
  );

  it('reports that no peer responds, rather than a mismatch, when all peers are silent', async () => {
    expect((await watched([], undefined)).problems()).toMatchObject([{ code: 'no_peer_responds' }]);
  });
});
