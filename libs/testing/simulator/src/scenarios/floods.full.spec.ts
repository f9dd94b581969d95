import type { EngineName } from '@concordat/protocol';
import { othersOf } from '../adversaries/adversary';
import { floods, relay, type Collusion } from '../testing/colluding-client';
import { shareBeside, SMALL_BATCHES } from '../testing/slow-leader-share';

const CLIENTS = 60;
const fullBatches = floods(20, SMALL_BATCHES.batchSize, 'normal');

/** Also relays full batches only to member 3. Leaders fetch these into a second backlog. */
const twoBacklogs: Collusion = (tools, client) => ({
  ...fullBatches(tools, client),
  act: () => relay(tools, othersOf(tools).slice(-1), client(tools.config.batchSize)),
});

// A flood looks like an honest member's load. It gets the quarter for the oldest envelopes, and an equal part of the rest.
describe.each<EngineName>(['pbft', 'hotstuff'])('with %s, clients that need all of each batch', (engine) => {
  it.each<[number, number[], string, Collusion]>([
    [0.45, [1, 2, 3], 'full batches', fullBatches],
    [0.38, [3], 'full batches', fullBatches],
    [0.42, [1, 2, 3], 'urgent requests', floods(20, 1, 'critical')],
    [0.35, [3], 'urgent requests', floods(20, 1, 'critical')],
    [0.3, [3], 'two backlogs', twoBacklogs],
  ])('keep %d of their throughput at the members %j if a slow leader floods with %s', (share, members, _, flood) => {
    const clients = Array.from({ length: CLIENTS }, (_, index) => members[index % members.length]!);
    expect(shareBeside(flood, engine, clients, SMALL_BATCHES)).toBeGreaterThan(share);
  });
});
