import { setImmediate as nextTurn } from 'node:timers/promises';
import { VERSION } from '@concordat/api';
import { memberIndex, sequence, utf8Bytes } from '@concordat/protocol';
import { FakeMember } from '../testing/fake-member';
import { REQUEST_INTERVAL_MS } from './peer-health';
import { PeerReleases } from './peer-releases';
import { splitProblems } from './split-report';
import { unreadyBecause } from './unready';

/** Returns member n1, which knows of the given sides at sequence 64. */
function memberWith(sides: readonly number[][], isProven: boolean, reachable = [0, 2, 3]): FakeMember {
  const split = {
    sequence: sequence(64),
    sides: sides.map((side) => side.map(memberIndex)),
    isCheckpoint: true,
    isProven,
  };
  return Object.assign(new FakeMember(), { split, reachable });
}

describe('a member that knows of different states', () => {
  it('is not ready after a proven split, and names each release that it has learned', async () => {
    let nowMs = 0;
    const member = Object.assign(memberWith([[0, 1], [2], [3]], true), { monotonicMs: () => nowMs });
    const responses: Record<string, string> = {
      n0: '{"release":"0.6.0"}',
      n2: '{"protocol":7,"release":"0.7.0-rc.1"}',
      n3: '{"protocol":6,"release":"0.6.0) versus n0 (1.0.0"}',
    };
    const request = (subject: string) => Promise.resolve({ bytes: utf8Bytes(responses[subject.slice(-2)] ?? '') });
    const releases = new PeerReleases(member, { request });
    member.releases = releases;
    const named = async (): Promise<string | undefined> => {
      releases.check();
      await nextTurn();
      nowMs += REQUEST_INTERVAL_MS;
      return splitProblems(member)[0]?.message;
    };
    expect(await named()).toContain(
      `after sequence 64: n0 (0.6.0), n1 (${VERSION}) versus n2 (0.7.0-rc.1) versus n3 (unknown release).`,
    );
    Object.assign(responses, { n2: 'null', n3: '{"release":"0.6.1"}' });
    expect(await named()).toContain('versus n2 (0.7.0-rc.1) versus n3 (0.6.1).');
    expect(splitProblems(member)[0]?.code).toBe('states_differ');
    expect(member.swarm().health).toBe('degraded');
    expect(unreadyBecause(member)).toEqual(['the members report different states after sequence 64']);
  });

  it('reports nothing while a member in reach can still complete a quorum', () => {
    const member = memberWith([[0, 1], [3]], false);
    expect([member.swarm().health, splitProblems(member), unreadyBecause(member)]).toEqual(['healthy', [], []]);
  });

  it('stays ready if one member differs and another is down, and reports the blocked checkpoint', () => {
    const member = memberWith([[0, 1], [3]], false, [0, 3]);
    expect(splitProblems(member)).toMatchObject([{ code: 'checkpoint_blocked' }]);
    expect(unreadyBecause(member)).toEqual([]);
  });
});
