import { memberIndex, millis } from '@concordat/protocol';
import { DEFAULT_REPLICA_CONFIG } from '../../replica-config';
import { Resends } from './resends';

const PEER = memberIndex(1);

/** Calls `isSent` at each of the times, and returns those at which it was true. */
function sentAt(times: readonly number[], isSent: (resends: Resends) => boolean, intervalMs = 0): number[] {
  const context = { at: millis(0), config: DEFAULT_REPLICA_CONFIG };
  const resends = new Resends(context, intervalMs);
  return times.filter((at) => {
    context.at = millis(at);
    return isSent(resends);
  });
}

const TICKS = [0, 100, 200, 300, 400, 500, 600];

it.each([
  ['at once if it is small, and then after each interval', TICKS, 0, 500, [0, 500]],
  ['each time that it has been missing for its transit time', TICKS, 300, 0, [300, 600]],
  ['no sooner if the reports were queued on a link', [0, 900, 950, 1_000], 300, 0, [1_000]],
])('a broadcast item is resent %s', (_, times, transitMs, intervalMs, expected) => {
  expect(sentAt(times, (resends) => resends.isLost(PEER, 'item', transitMs), intervalMs)).toEqual(expected);
});

it('a request is answered at once, and again only after the transit time', () => {
  expect(sentAt(TICKS, (resends) => resends.mayAnswer(PEER, 'item', 400))).toEqual([0, 400]);
});

it("a member's many requests displace only its own oldest item", () => {
  const resends = new Resends({ at: millis(0), config: DEFAULT_REPLICA_CONFIG }, 500);
  const other = memberIndex(2);
  resends.mayAnswer(other, 'item 0', 0);
  for (let item = 0; item <= 512; item++) resends.mayAnswer(PEER, `item ${item}`, 0);
  expect(resends.mayAnswer(other, 'item 0', 0)).toBe(false);
  expect(resends.mayAnswer(PEER, 'item 1', 0)).toBe(false);
  expect(resends.mayAnswer(PEER, 'item 0', 0)).toBe(true);
});
