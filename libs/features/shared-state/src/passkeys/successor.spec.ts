import { Reader, type Digest } from '@concordat/protocol';
import { SharedState } from '../shared-state';
import { successorState } from '../successor-state';
import { basisOf, Bench } from '../testing/bench';
import { PasskeyBench } from '../testing/passkey-bench';

const SUCCESSOR = '1'.repeat(64) as Digest;

it('a passkey votes in a successor, which rejects every assertion for the old swarm', () => {
  const bench = new PasskeyBench();
  const unsent = bench.signed();
  const basis = { ...basisOf(), swarmId: SUCCESSOR };
  const old = { pages: bench.state.commit(), limits: bench.state.limits };
  const { counters, pages, revision } = successorState(basis.hash, old, Date.UTC(2030, 0));
  const successor = new Bench(basis);
  successor.state = SharedState.read(basis, new Reader(counters), pages, revision);
  successor.ask('operator', { op: 'resume', scope: 'all' });
  const { kind, digest } = bench.get(bench.ticket);
  successor.ask('agent', { op: 'ask', kind, key: 'after the succession', digest, cost_max: 0 });
  const ticket = successor.state.revision;
  const fields = { ticket, revision: ticket, cost_max: 0 };

  for (const vote of [unsent, bench.signed(fields)])
    expect(successor.ask('n0', vote)).toMatchObject({ reason: 'assertion_for_other_vote' });
  expect(successor.ask('n0', bench.signed(fields, {}, SUCCESSOR))).toMatchObject({
    ticket: { id: ticket, votes: [{ voter: bench.alice.id }] },
  });
});
