import type { View } from '@concordat/protocol';
import { NOTHING_RECOVERED, type Recovered } from '../replica';
import { envelopeOf, testCommittee } from '../testing/fixtures';
import { LinearDriver } from '../testing/linear-driver';

// Member 0 leads views 1 to 4,095, member 1 leads 4,096 to 8,191, and so on.

function started(self: number, recovered?: Partial<Recovered>): LinearDriver {
  const committee = testCommittee(4, { engine: 'hotstuff', protocol: 6 });
  const options = recovered === undefined ? {} : { recovered: { ...NOTHING_RECOVERED, ...recovered } };
  return new LinearDriver(self, { committee, ...options }).start();
}

const viewsOf = ({ signed }: LinearDriver, kind: string): number[] =>
  signed.flatMap((message) => (message.kind === kind ? [message.view] : []));

const leavings = (member: LinearDriver): string[] =>
  member.takeEffects(['leave ']).filter((effect) => effect.startsWith('leave '));

/** Delivers one block in each of the first views, each after a delay. A request waits, and all members are reachable. */
function followLeader(member: LinearDriver, views: number, delayMs: number): void {
  member.submit(envelopeOf('waiting')).drained();
  let block = member.root;
  for (let view = 1; view <= views; view++) {
    block = member.block(`null ${String(view)}`, view, block);
    member.now += delayMs;
    for (const peer of [0, 1, 2]) member.status(peer, view);
    member.propose(block);
  }
}

describe('with long terms, a HotStuff member', () => {
  it('enters the first view of the next term after a timeout certificate, and doubles its timeout once', () => {
    const member = started(3).submit(envelopeOf('A')).drained();
    member.takeEffects();
    member.timeoutOf(1, 1).timeoutOf(2, 1);
    expect(member.replica.state().view).toBe(4_096);
    expect(member.takeEffects(['start '])).toContain('start progress 250');
  });

  it('follows a timeout certificate for an earlier view of its term', () => {
    const member = started(3);
    member.propose(...member.row(1, 2, 3));
    const timeouts = member.timeoutCertificate(1, member.root);
    member.from(2, {
      kind: 'syncInfo',
      view: 4_096 as View,
      sequence: member.root.sequence,
      justify: undefined,
      timeouts,
    });
    expect(member.replica.state().view).toBe(4_096);
  });

  it('times out instead of voting once the term is over, and reports that once', () => {
    const member = started(3);
    followLeader(member, 8, 900);
    expect([viewsOf(member, 'vote'), viewsOf(member, 'timeout')]).toEqual([
      [1, 2, 3, 4, 5],
      [6, 7, 8],
    ]);
    expect(leavings(member)).toEqual(['leave view 6: term']);
  });

  it('ends the timer of the last view with the term', () => {
    const member = started(3);
    followLeader(member, 5, 1_010);
    expect(member.takeEffects(['start ']).findLast((each) => each.startsWith('start progress'))).toBe(
      'start progress 75',
    );
  });

  it('abandons the view of a leader that passes over the oldest envelope', () => {
    const member = started(3);
    followLeader(member, 18, 40);
    expect(leavings(member)).toEqual(['leave view 18: slow-leader']);
  });

  it.each([
    [2_499, 'joined'],
    [2_500, 'term'],
  ])('that follows the leader %d ms into its term gives the reason %s', (afterMs, reason) => {
    const member = started(3).submit(envelopeOf('A')).drained();
    member.now += afterMs;
    member.timeoutOf(0, 1);
    expect(leavings(member)).toEqual([`leave view 1: ${reason}`]);
  });

  it('reserves its whole term and its next one before it proposes', () => {
    const member = started(0).submit(envelopeOf('A')).drained();
    expect(member.records.flatMap((record) => (record.kind === 'reservation' ? record.through : []))).toEqual([
      4_095, 20_479,
    ]);
  });

  it('abstains after a torn log in every view that four timeout certificates can reach', () => {
    const member = started(3, { tornTail: true });
    for (const view of [4_096, 8_192, 16_384]) member.propose(member.block(`null ${String(view)}`, view));
    expect(viewsOf(member, 'vote')).toEqual([]);
    member.propose(member.block('null last', 20_480));
    expect(viewsOf(member, 'vote')).toEqual([20_480]);
  });
});
