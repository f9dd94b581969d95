import type { Outcomes } from '../results';
import { Bench, idOf } from '../testing/bench';
import { admissionOf, ClientBench } from '../testing/client-bench';
import { TICKET_STATES } from '../tickets/types';

const FREE = { op: 'free_client', id: idOf('agent') } as const;
let bench: ClientBench;
beforeEach(() => {
  bench = new ClientBench({ budget: null });
  bench.put('agent', `~${FREE.id}/before-admission`);
  bench.admit('n0', 'agent');
});

describe('freeing a client', () => {
  it('needs its revocation, and its party or the operators', () => {
    expect(bench.run('n0', FREE).error).toBe('WRONG_STATE');
    bench.revokeClient('n0', 'agent');
    expect(['n1', 'operator'].map((caller) => bench.run(caller, FREE).error)).toEqual(['NOT_PERMITTED', undefined]);
  });

  it("removes its keys, leases and locks, but nobody else's", () => {
    for (const client of ['agent', 'bob']) {
      for (const key of [client, 'shared']) bench.put(client, key);
      bench.run(client, { op: 'lock', name: 'deploy', ttl_ms: 1000, call_id: 'a'.repeat(16) });
    }
    const { id } = bench.ask({}, 'eve').ticket!;
    bench.revokeClient('n0', 'agent');
    expect(bench.run('n0', FREE)).toMatchObject({ keys: 2, leases: 1, next: null });
    expect(bench.state.list({ prefix: '' }).entries.map(({ key }) => key)).toEqual(['bob', 'shared']);
    expect(bench.state.lock('deploy').holders).toMatchObject([{ owner: idOf('bob') }]);
    expect([bench.heldBy('agent')?.bytes, bench.get(id).state]).toEqual([0, 'asked']);
  });

  it('keeps a key that the client may no longer write', () => {
    bench.put('agent', 'prod/model');
    bench.run('operator', { op: 'set_namespace', prefix: 'prod/', writers: [] });
    bench.revokeClient('n0', 'agent');
    expect(bench.run('n0', FREE)).toMatchObject({ kept_keys: 1 });
    expect(bench.state.get('prod/model')).not.toBeNull();
  });

  it('keeps exactly the tickets that may have run, or have a rejection', () => {
    for (const state of TICKET_STATES) bench.ticketIn(state);
    bench.revokeClient('n0', 'agent');
    expect(bench.run('n0', FREE)).toMatchObject({ tickets: 5, kept_tickets: 5 });
    const kept = bench.state.tickets.registry.list({}).tickets.map(({ state }) => state);
    expect(kept.sort()).toEqual(['done', 'failed', 'refused', 'started', 'unsure']);
  });

  it('continues over several requests if one would do too much work', () => {
    const large = new Bench();
    large.ask('n0', admissionOf('n0', 'agent'));
    for (let at = 0; at < 4000; at++) large.ask(at % 4 ? 'agent' : 'bob', { op: 'put', key: `${at}`, value: '' });
    large.ask('n0', { op: 'revoke_client', id: FREE.id });
    const states = [];
    for (let after: string | null | undefined; after !== null;) {
      after = (large.ask('n0', { ...FREE, ...(after && { after }) }) as Outcomes['free_client']).next;
      states.push(large.state.clients.get(FREE.id)?.state);
      large.restart();
    }
    expect([states, large.state.usage.keys]).toEqual([['revoked', 'revoked', 'freed'], 1000]);
  });
});
