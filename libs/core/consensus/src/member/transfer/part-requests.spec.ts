import { portableHash, STATE_CHUNK_BYTES, ZERO_DIGEST, type NodeId } from '@concordat/protocol';
import { PartRequests } from './part-requests';
import { StateParts } from './state-parts';

const nodes = (count: number): NodeId[] => Array.from({ length: count }, (_, index) => `n${String(index)}` as NodeId);

/** Returns the requests for a state with `chunks` chunks, when up to `faults` suppliers may be Byzantine. */
function requestsFor(chunks: number, faults: number): PartRequests {
  const shape = { bytes: chunks * STATE_CHUNK_BYTES, root: ZERO_DIGEST };
  return new PartRequests(new StateParts(portableHash, shape, undefined, undefined), faults, 'n0' as NodeId);
}

describe('state transfer requests', () => {
  it('go to f + 1 peers at a time, so that at least one is honest', () => {
    expect([...requestsFor(100, 5).assign(nodes(15), 0).keys()]).toEqual(nodes(6));
  });

  it('move on to the next peer every two timer ticks while Byzantine peers stall, until they reach an honest peer', () => {
    const requests = requestsFor(1, 3);
    const askedAt = new Map<NodeId, number>();
    for (let tick = 0; tick <= 6; tick++) {
      requests.expire(tick);
      for (const node of requests.assign(nodes(9), tick).keys()) askedAt.set(node, tick);
      for (const liar of nodes(3)) requests.onMessage(liar, tick);
    }
    expect(Object.fromEntries(askedAt)).toEqual({ n0: 0, n1: 2, n2: 4, n3: 6 });
  });

  it('are retried with exponential backoff while a peer does not respond', () => {
    const requests = requestsFor(1, 1);
    const askedAt: number[] = [];
    for (let tick = 0; tick < 100; tick++) {
      requests.expire(tick);
      if (requests.assign(nodes(1), tick).size > 0) askedAt.push(tick);
    }
    expect(askedAt).toEqual([0, 2, 6, 14, 30, 62, 94]);
  });

  it('ask for more chunks after fast responses, and for fewer after slow ones', () => {
    const requests = requestsFor(100, 1);
    const sizes: number[] = [];
    let now = 0;
    for (const ticks of [0, 0, 0, 0, 9, 9, 0])
      for (const [node, range] of requests.assign(nodes(1), now)) {
        sizes.push(range.length);
        now += ticks;
        requests.onDelivered(node, range, now);
      }
    expect(sizes).toEqual([1, 2, 4, 8, 8, 4, 2]);
  });
});
