import type { Outcomes } from '../results';
import { basisIn, Bench, idOf } from '../testing/bench';
import { admissionOf, ClientBench } from '../testing/client-bench';
import { TICKET_STATES } from '../tickets/types';

const FREE = { op: 'free_client', id: idOf('agent') } as const;
const FREE_ALL = { ...FREE, delete_shared: true } as const;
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
    expect(bench.run('n0', FREE_ALL)).toMatchObject({ keys: 2, leases: 1, next: null });
    expect(bench.state.list({ prefix: '' }).entries.map(({ key }) => key)).toEqual(['bob', 'shared']);
    expect(bench.state.lock('deploy').holders).toMatchObject([{ owner: idOf('bob') }]);
    expect([bench.heldBy('agent')?.bytes, bench.get(id).state]).toEqual([0, 'asked']);
  });

  it("keeps its shared keys unchanged, and counts them against its party's share", () => {
    const keysOf = (holder: string): number | undefined => bench.share(holder)?.used.keys;
    bench.put('agent', 'config/model');
    const entry = bench.state.get('config/model');
    bench.revokeClient('n0', 'agent');
    expect(bench.run('n0', FREE)).toMatchObject({ keys: 1, kept_keys: 1, next: null });
    expect(bench.state.list({ prefix: '' }).entries).toEqual([entry]);
    expect(bench.heldBy('agent')).toMatchObject({ keys: 0, bytes: 0 });
    expect([keysOf('n0'), keysOf('~pool')]).toEqual([1, 0]);
    const { bytes } = bench.share('n0')!.used;
    const totalBytes = bench.state.usage.bytes;
    bench.run('bob', { op: 'delete', key: 'config/model' });
    expect(bench.share('n0')?.used).toMatchObject({ keys: 0, bytes: bytes - (totalBytes - bench.state.usage.bytes) });
  });

  it('deletes shared keys in protocol 6, which has no choice', () => {
    const old = new Bench(basisIn(6));
    old.ask('n0', admissionOf('n0', 'agent'));
    old.ask('agent', { op: 'put', key: 'config/model', value: '' });
    old.ask('n0', { op: 'revoke_client', id: FREE.id });
    expect(old.ask('n0', { ...FREE, delete_shared: false })).toMatchObject({ error: 'INVALID_FIELD' });
    expect(old.ask('n0', FREE)).toMatchObject({ keys: 1, kept_keys: 0 });
  });

  it('lets one operator delete shared keys only if the operators have begun with that', () => {
    const large = new Bench();
    large.ask('n0', admissionOf('n0', 'agent'));
    for (let at = 0; at < 4000; at++) large.ask('agent', { op: 'put', key: `${at}`, value: '' });
    large.ask('n0', { op: 'revoke_client', id: FREE.id });
    const continuations = [FREE, FREE_ALL].map((begun) => {
      large.ask('operator', begun);
      return [FREE, FREE_ALL].map((request) => large.state.clients.isContinuation(request));
    });
    expect(continuations).toEqual([
      [true, false],
      [true, true],
    ]);
  });

  it('keeps a key that the client may no longer write', () => {
    bench.put('agent', 'prod/model');
    bench.run('operator', { op: 'set_namespace', prefix: 'prod/', writers: [] });
    bench.revokeClient('n0', 'agent');
    expect(bench.run('n0', FREE_ALL)).toMatchObject({ kept_keys: 1 });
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
      after = (large.ask('n0', { ...FREE_ALL, ...(after && { after }) }) as Outcomes['free_client']).next;
      states.push(large.state.clients.get(FREE.id)?.state);
      large.restart();
    }
    expect([states, large.state.usage.keys]).toEqual([['revoked', 'revoked', 'freed'], 1000]);
  });
});
