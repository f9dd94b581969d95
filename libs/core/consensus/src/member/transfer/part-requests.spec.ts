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

  it('repeat only the last overdue chunk at first, and more once that has arrived', () => {
    const shape = { bytes: 15 * STATE_CHUNK_BYTES, root: ZERO_DIGEST };
    const parts = new StateParts(portableHash, shape, undefined, undefined);
    const requests = new PartRequests(parts, 1, 'n0' as NodeId);
    const delivered: number[][] = [];
    const next = parts.next.bind(parts);
    parts.next = (skipped, share) => next(new Set([...skipped, ...delivered.flat()]), share);
    // The request of tick 3, for the chunks 7 to 14, is lost.
    for (let tick = 0; tick <= 6; tick++) {
      requests.expire(tick);
      for (const [node, range] of requests.assign(nodes(1), tick)) {
        if (tick === 3) continue;
        delivered.push(range);
        requests.onDelivered(node, range, tick);
      }
    }
    expect(delivered.slice(3)).toEqual([[14], [10, 11, 12, 13]]);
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
