import { ZERO_DIGEST } from '@concordat/protocol';
import { basisIn, Bench } from '../testing/bench';
import { ClientBench } from '../testing/client-bench';
import { ASK, TERMS } from '../testing/ticket-bench';

const KEEP_MS = TERMS.keep_ms!;
const PUT = { op: 'put', key: 'a', value: 'x'.repeat(1500) } as const;

/** Returns a state whose tickets have all passed their retention time, and a function that counts the stored ones. */
function withOldTickets(count: number, protocol = 4) {
  const bench = new Bench(basisIn(protocol));
  bench.ask('operator', { op: 'set_policy', ...TERMS, budget: null });
  const ids = Array.from({ length: count }, (_, serial) => bench.ask('agent', { ...ASK, key: `${serial}` })!.revision);
  for (const ticket of ids) bench.ask('agent', { op: 'revoke_ticket', ticket });
  bench.time += KEEP_MS;
  return { bench, stored: () => ids.filter((id) => bench.state.tickets.registry.get(id)).length };
}

describe('the first write of a batch', () => {
  it.each([4, 5])(
    'gets the quota that old tickets used, but not before their retention time has passed (protocol %i)',
    (protocol) => {
      const bench = new ClientBench({ budget: null }, basisIn(protocol));
      bench.admit('n0', 'agent', { quota: { bytes: 2000 } });
      bench.ticketIn('done');
      bench.time += KEEP_MS - 1;
      expect(bench.run('agent', PUT).error).toBe('STATE_FULL');
      bench.time++;
      expect(bench.run('agent', PUT).error).toBeUndefined();
    },
  );

  it('frees the quota that expired uploads used', () => {
    const bench = new ClientBench({ budget: null });
    bench.admit('n0', 'agent');
    bench.run('agent', { op: 'upload_arguments', kind: 'pay', key: 'large', data: 'AAAA' });
    expect(bench.heldBy('agent')?.bytes).toBeGreaterThan(0);
    bench.time += 600_000;
    bench.run('other', PUT);
    expect(bench.heldBy('agent')?.bytes).toBe(0);
  });

  it('drops at most 256 old tickets, while reads and later writes drop none', () => {
    const { bench, stored } = withOldTickets(300);
    bench.envelope('other', [{ op: 'get', key: 'a' }]);
    expect(stored()).toBe(300);
    bench.envelope('other', [PUT, PUT]);
    expect(stored()).toBe(44);
    bench.state.endBatch();
    bench.ask('other', PUT);
    expect(stored()).toBe(0);
  });

  it('drops tickets at a new revision, from which unordered reads report them as absent', () => {
    const { bench } = withOldTickets(1);
    const { revision } = bench.state;
    bench.ask('other', PUT);
    expect(
      bench.state.evaluate([{ nonce: ZERO_DIGEST, reads: [{ op: 'find_ticket', kind: 'pay', key: '0' }] }]),
    ).toEqual([{ results: [{ ticket: null }], since: revision + 1 }]);
  });

  it('drops no ticket in protocol 3', () => {
    const { bench, stored } = withOldTickets(1, 3);
    bench.ask('other', PUT);
    expect(stored()).toBe(1);
  });
});
