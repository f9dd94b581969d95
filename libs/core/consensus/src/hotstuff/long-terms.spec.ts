import type { View } from '@concordat/protocol';
import { NOTHING_RECOVERED, type Recovered } from '../replica';
import { envelopeOf, testCommittee } from '../testing/fixtures';
import { LinearDriver } from '../testing/linear-driver';

// Member 0 leads views 1 to 127, member 1 leads 128 to 255, and so on.

function started(self: number, recovered?: Partial<Recovered>): LinearDriver {
  const committee = testCommittee(4, { engine: 'hotstuff', protocol: 6 });
  const options = recovered === undefined ? {} : { recovered: { ...NOTHING_RECOVERED, ...recovered } };
  return new LinearDriver(self, { committee, ...options }).start();
}

const viewsOf = ({ signed }: LinearDriver, kind: string): number[] =>
  signed.flatMap((message) => (message.kind === kind ? [message.view] : []));

/** Delivers one block in each of the first views, each after a delay. All members stay reachable. */
function followLeader(member: LinearDriver, views: number, delayMs: number): void {
  for (const block of member.row(...Array.from({ length: views }, (_, at) => at + 1))) {
    member.now += delayMs;
    for (const peer of [0, 1, 2]) member.status(peer, block.view);
    member.propose(block);
  }
}

describe('with long terms, a HotStuff member', () => {
  it('enters the first view of the next term after a timeout certificate, and doubles its timeout once', () => {
    const member = started(3).submit(envelopeOf('A')).drained();
    member.takeEffects();
    member.timeoutOf(1, 1).timeoutOf(2, 1);
    expect(member.replica.state().view).toBe(128);
    expect(member.takeEffects(['start progress']).at(-1)).toBe('start progress 250');
  });

  it('follows a timeout certificate for an earlier view of its term', () => {
    const member = started(3);
    member.propose(...member.row(1, 2, 3));
    const timeouts = member.timeoutCertificate(1, member.root);
    member.from(2, {
      kind: 'syncInfo',
      view: 128 as View,
      sequence: member.root.sequence,
      justify: undefined,
      timeouts,
    });
    expect(member.replica.state().view).toBe(128);
  });

  it('times out instead of voting once the leader is too slow, and reports that once', () => {
    const member = started(3);
    followLeader(member, 7, 100);
    expect([viewsOf(member, 'vote'), viewsOf(member, 'timeout')]).toEqual([
      [1, 2, 3, 4],
      [5, 6, 7],
    ]);
    expect(member.takeEffects(['leave '])).toEqual(['leave view 5: term']);
  });

  it.each([
    [10, 'term'],
    [100, 'joined'],
  ])('that joins the others %d ms into a view gives the reason %s', (afterMs, reason) => {
    const member = started(3).submit(envelopeOf('A')).drained();
    member.now += afterMs;
    member.timeoutOf(1, 1).timeoutOf(2, 1);
    expect(member.takeEffects(['leave '])).toEqual([`leave view 1: ${reason}`]);
  });

  it('reserves its whole term and its next one before it proposes', () => {
    const member = started(0).submit(envelopeOf('A')).drained();
    expect(member.records.flatMap((record) => (record.kind === 'reservation' ? record.through : []))).toEqual([
      127, 639,
    ]);
  });

  it('abstains after a torn log in every view that four timeout certificates can reach', () => {
    const member = started(3, { tornTail: true });
    for (const view of [128, 256, 512]) member.propose(member.block(`null ${String(view)}`, view));
    expect(viewsOf(member, 'vote')).toEqual([]);
    member.propose(member.block('null 640', 640));
    expect(viewsOf(member, 'vote')).toEqual([640]);
  });
});
