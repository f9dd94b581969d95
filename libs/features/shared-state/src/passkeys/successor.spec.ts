import { Reader, type Digest } from '@concordat/protocol';
import { SharedState } from '../shared-state';
import { successorState } from '../successor-state';
import { basisOf } from '../testing/bench';
import { PasskeyBench } from '../testing/passkey-bench';

const SUCCESSOR = '1'.repeat(64) as Digest;

it('a passkey votes in a successor, which rejects every assertion for the old swarm', () => {
  const bench = new PasskeyBench();
  const unsent = bench.signed();
  const basis = { ...basisOf(), swarmId: SUCCESSOR };
  const old = { pages: bench.state.commit(), limits: bench.state.limits };
  const { counters, pages, revision } = successorState(basis.hash, old, Date.UTC(2030, 0));
  bench.state = SharedState.read(basis, new Reader(counters), pages, revision);
  bench.run('operator', { op: 'resume', scope: 'all' });
  const ticket = bench.ticketIn('asked', { key: 'after the succession' });

  for (const vote of [unsent, bench.signed({ ticket })])
    expect(bench.run('n0', vote).reason).toBe('assertion_for_other_vote');
  expect(bench.run('n0', bench.signed({ ticket }, {}, SUCCESSOR)).ticket).toMatchObject({
    id: ticket,
    votes: [{ voter: bench.alice.id }],
  });
});
