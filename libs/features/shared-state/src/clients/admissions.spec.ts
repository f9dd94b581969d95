import { digest } from '@concordat/protocol';
import type { Outcomes } from '../results';
import { Bench, delegation, idOf } from '../testing/bench';
import { admissionOf, ClientBench } from '../testing/client-bench';
import { validateRequest } from '../read-request';
import { CLIENT_BOUNDS } from './types';

let bench: ClientBench;
beforeEach(() => (bench = new ClientBench()));

describe('admitting a client', () => {
  it('needs protocol 4', () => {
    expect([3, 4].map((protocol) => validateRequest(admissionOf('n0', 'ann'), protocol)?.error)).toEqual([
      'INVALID_FIELD',
      undefined,
    ]);
  });

  it("is permitted only to the named party's gateway and member key", () => {
    for (const caller of ['n1', 'operator', 'ann'])
      expect(bench.run(caller, admissionOf('n0', 'ann')).error).toBe('NOT_PERMITTED');
    expect(bench.admit('n0', 'ann')).toMatchObject({ client: { id: idOf('ann'), party: 'n0', name: 'ann' } });
    expect(
      bench.run('session', { ...admissionOf('n0', 'bob'), as: delegation('n0', 'session') }).error,
    ).toBeUndefined();
  });

  it("needs the client's signature over this swarm, party and name", () => {
    const others = [
      admissionOf('n0', 'bob', 'ann'),
      admissionOf('n1', 'ann'),
      admissionOf('n0', 'ann', 'boss'),
      admissionOf('n0', 'ann', 'ann', digest('1'.repeat(64))),
    ];
    for (const { proof } of [...others, { proof: undefined }])
      expect(bench.admit('n0', 'ann', { proof }).error).toBe('INVALID_FIELD');
  });

  it("rejects an operator's or a member's key", () => {
    for (const key of ['operator', 'n1']) expect(bench.admit('n0', key).error).toBe('INVALID_FIELD');
  });

  it('gives a key one name, and a name one key', () => {
    bench.admit('n0', 'ann');
    expect(bench.admit('n1', 'ann').error).toBe('CONFLICT');
    expect(bench.admit('n0', 'bob', { name: 'ann' }).error).toBe('CONFLICT');
    expect(bench.admit('n1', 'bob', { name: 'ann' }).error).toBeUndefined();
    expect(['n0/ann', 'n1/ann'].map((name) => bench.state.clients.get(name)?.id)).toEqual([idOf('ann'), idOf('bob')]);
  });

  it('can be repeated, but a delayed copy does not undo a later change', () => {
    const first = bench.admit('n0', 'ann', { if_revision: 0 });
    expect(bench.admit('n0', 'ann', { if_revision: 0 })).toEqual(first);
    expect(bench.admit('n0', 'ann', { role: 'reader', proof: undefined }).error).toBeUndefined();
    expect(bench.admit('n0', 'ann', { if_revision: 0 }).error).toBe('CONFLICT');
  });

  it("stops at the party's share of clients, until one is freed", () => {
    bench.run('operator', { op: 'set_share', party: 'n0', clients: 1 });
    bench.admit('n0', 'ann');
    expect(bench.admit('n0', 'bob')).toMatchObject({ error: 'STATE_FULL', limit: 'clients', holder: 'n0' });
    bench.revokeClient('n0', 'ann');
    bench.run('n0', { op: 'free_client', id: idOf('ann') });
    expect(bench.admit('n0', 'bob').error).toBeUndefined();
  });

  it("adds it to its party's list, which has pages", () => {
    const many = new Bench();
    const names = Array.from({ length: CLIENT_BOUNDS.listed + 1 }, (_, at) => `a${at}`);
    for (const name of names) many.ask('n0', admissionOf('n0', name));
    many.ask('n1', admissionOf('n1', 'other'));
    const list = (after = '') =>
      many.ask('ann', { op: 'list_clients', party: 'n0', after }) as Outcomes['list_clients'];
    const [first, second] = [list(), list(list().next!)];
    expect([...first.clients, ...second.clients].map(({ name }) => name)).toEqual(names.sort());
    expect(second.next).toBeNull();
  });
});

describe('an admitted client', () => {
  beforeEach(() => bench.admit('n0', 'ann'));

  it('can be revoked only by its party or the operators', () => {
    bench.admit('n0', 'bob');
    for (const caller of ['n1', 'bob']) expect(bench.revokeClient(caller, 'ann').error).toBe('NOT_PERMITTED');
    expect(bench.revokeClient('n0', 'ann')).toMatchObject({ client: { state: 'revoked' } });
    expect(bench.revokeClient('operator', 'bob')).toMatchObject({ client: { state: 'revoked' } });
    expect(bench.revokeClient('n0', 'cat').error).toBe('UNKNOWN_CLIENT');
  });

  it('is refused for ever once revoked, together with its session keys', () => {
    const ticket = bench.ticketIn('asked');
    for (const op of ['revoke_client', 'free_client'] as const) {
      bench.run('n0', { op, id: idOf('ann') });
      expect(bench.vote(ticket, 'ann').error).toBe('NOT_ADMITTED');
      expect(bench.run('session', { op: 'get', key: 'a', as: delegation('ann', 'session') }).error).toBe(
        'NOT_ADMITTED',
      );
      for (const party of ['n0', 'n1']) expect(bench.admit(party, 'ann').error).toBe('CONFLICT');
    }
  });

  it('does not pass its vote to a new key under the same name', () => {
    bench.revokeClient('n0', 'ann');
    bench.admit('n0', 'eve', { name: 'ann' });
    bench.run('n0', { op: 'free_client', id: idOf('ann') });
    expect(bench.state.clients.get('n0/ann')?.id).toBe(idOf('eve'));
    expect(bench.vote(bench.ticketIn('asked'), 'eve').error).toBe('NOT_PERMITTED');
  });

  it('is refused from its expiry until its party extends it', () => {
    bench.admit('n0', 'ann', { expires_at: bench.time + 1 });
    expect(bench.put('ann', 'a').error).toBeUndefined();
    bench.time++;
    expect(bench.put('ann', 'a').error).toBe('NOT_ADMITTED');
    bench.admit('n0', 'ann');
    expect(bench.put('ann', 'a').error).toBeUndefined();
  });

  it('cannot write with the role reader', () => {
    bench.admit('n0', 'ann', { role: 'reader' });
    expect(bench.put('ann', 'a').error).toBe('NOT_PERMITTED');
    expect(bench.run('ann', { op: 'get', key: 'a' }).error).toBeUndefined();
  });

  it('is refused after its party has left, until another party admits it with its holdings', () => {
    bench.put('ann', 'a');
    bench.nextEpoch(['n1', 'n2', 'n3', 'n4']);
    expect(bench.put('ann', 'b').error).toBe('NOT_ADMITTED');
    expect(bench.admit('n4', 'ann', { proof: undefined }).error).toBe('INVALID_FIELD');
    bench.admit('n4', 'ann');
    expect(bench.put('ann', 'b').error).toBeUndefined();
    expect([bench.share('n4')?.used.keys, bench.share('n0')]).toEqual([2, undefined]);
  });

  it('is served in a closed swarm, which refuses keys that nobody admitted', () => {
    bench.run('operator', { op: 'set_access', closed: true });
    for (const caller of ['ann', 'operator', 'n1']) expect(bench.put(caller, 'a').error).toBeUndefined();
    expect(bench.put('bob', 'a').error).toBe('NOT_ADMITTED');
    bench.run('operator', { op: 'set_access', closed: false });
    expect(bench.put('bob', 'a').error).toBeUndefined();
  });

  it('keeps its admission, revocation and permanent holdings in a successor', () => {
    bench.admit('n1', 'bob');
    bench.revokeClient('n1', 'bob');
    bench.run('operator', { op: 'set_access', closed: true });
    bench.put('ann', 'a');
    const held = bench.heldBy('ann');
    const { revision: lease } = bench.run('ann', { op: 'grant', ttl_ms: 1000 });
    bench.run('ann', { op: 'put', key: 'alive', value: '', lease });
    bench.run('ann', { op: 'acquire', name: 'deploy', lease });
    bench.succeed();
    expect(bench.heldBy('ann')).toEqual(held);
    expect(['ann', 'bob', 'cat'].map((client) => bench.put(client, 'b').error)).toEqual([
      undefined,
      'NOT_ADMITTED',
      'NOT_ADMITTED',
    ]);
  });
});
