import { utf8Text } from '@concordat/protocol';
import { FakeMember } from '../testing/fake-member';
import { buildSweeper } from './build-sweeper';

describe('a member that finds the replicated table of known clients full', () => {
  /** Returns the requests that a member submits within five seconds. */
  function orderedBy(changed: Partial<FakeMember> = {}): string[][] {
    const member = new FakeMember();
    const { table } = member.committee;
    const state = { ...member.state(), clients: table.clientsMax };
    Object.assign(member, { state: () => state }, changed);
    const ordered: string[][] = [];
    const sweeper = buildSweeper(
      member,
      (category, value) => Promise.resolve(void ordered.push([category, utf8Text(value)])),
      () => 1,
    );
    for (; member.elapsedMs < 5_000; member.elapsedMs += 500) sweeper.check();
    return ordered;
  }

  it('triggers eviction of old clients by submitting a no-op key-value request', () => {
    expect(orderedBy()).toEqual([['state', '{"op":"tick"}']]);
  });

  it('submits no request during a migration', () => {
    expect(orderedBy({ migration: { message: '', awaitsRollout: false } })).toEqual([]);
  });

  it('submits no request to evict old clients while it is shutting down', () => {
    expect(orderedBy({ isLeaving: true })).toEqual([]);
  });
});
