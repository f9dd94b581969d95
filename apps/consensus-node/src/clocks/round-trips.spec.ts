import { nodeId } from '@concordat/protocol';
import { FakeMember } from '../testing/fake-member';
import { RoundTrips } from './round-trips';

const { committee } = new FakeMember();

/** Returns the round trips of member n1 in a swarm of four, after the given measurements. */
function after(measured: Readonly<Record<string, readonly number[]>>): RoundTrips {
  const roundTrips = new RoundTrips();
  for (const [node, times] of Object.entries(measured))
    for (const ms of times) {
      roundTrips.toQuorumMs(committee);
      roundTrips.add(nodeId(node), ms);
    }
  return roundTrips;
}

it.each([
  [
    'is that of the farthest member that a quorum needs',
    { n0: [2, 2, 2], n2: [160, 160, 160], n3: [320, 320, 320] },
    160,
  ],
  ['is not raised by one slow member', { n0: [900, 900, 900], n2: [2, 2, 2], n3: [3, 3, 3] }, 3],
  ['is not raised by one slow member while another has never responded', { n0: [900, 900, 900], n2: [2, 2, 2] }, 2],
  ['is not raised by slow first responses', { n0: [400, 200], n2: [400, 200] }, 0],
  ['is not raised by a pause', { n0: [2, 700, 800], n2: [2, 700, 800] }, 2],
  ['rises after three long measurements', { n0: [2, 300, 300, 300], n2: [2, 300, 300, 300] }, 300],
  ['falls after one short measurement', { n0: [300, 300, 2], n2: [300, 300, 2] }, 2],
])('the round trip to a quorum %s', (_, measured, expectedMs) => {
  expect(after(measured).toQuorumMs(committee)).toBe(expectedMs);
});

it('a long round trip to a member is uncertain until three measurements agree', () => {
  const series = [[5], [300], [5, 300, 300], [300, 310, 305]];
  expect(series.map((n0) => after({ n0 }).isUncertain(nodeId('n0')))).toEqual([false, true, true, false]);
});
