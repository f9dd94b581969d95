import { nativeHash } from '@concordat/crypto';
import { Committee, utf8Text } from '@concordat/protocol';
import { FakeMember } from '../testing/fake-member';
import { buildSweeper } from './build-sweeper';

describe('a member that finds the replicated table of known clients full', () => {
  /** Returns the requests that a member with the given protocol version submits within five seconds. */
  function orderedBy(protocol: number, changed: Partial<FakeMember> = {}): string[][] {
    const member = new FakeMember();
    const { table } = member.committee;
    const members = table.members.map((each) => ({ ...each, protocol }));
    const state = { ...member.state(), clients: table.clientsMax };
    Object.assign(member, { committee: new Committee({ ...table, members }, nativeHash), state: () => state }, changed);
    const ordered: string[][] = [];
    const sweeper = buildSweeper(
      member,
      (category, value) => Promise.resolve(void ordered.push([category, utf8Text(value)])),
      () => 1,
    );
    for (; member.elapsedMs < 5_000; member.elapsedMs += 500) sweeper.check();
    return ordered;
  }

  it('triggers eviction of old clients by submitting a no-op key-value request, in protocol version 2', () => {
    expect(orderedBy(2)).toEqual([['state', '{"op":"tick"}']]);
  });

  it('triggers eviction of old clients by proposing a dummy value in protocol version 1, which has no key-value store', () => {
    expect(orderedBy(1)).toEqual([['general', '{"concordat":"tick"}']]);
  });

  it('submits no request to evict old clients while it is shutting down', () => {
    expect(orderedBy(2, { isLeaving: true })).toEqual([]);
  });
});
