import { digestOfBytes } from '@concordat/protocol';
import { assembleEnvelope, portableHash } from '@concordat/protocol';
import { basisIn, delegation, idOf, keyOf, signedBy } from '../testing/bench';
import { ClientBench } from '../testing/client-bench';
import { replacement } from '../testing/replacement';
import { outcomeOf } from '../testing/ticket-bench';

let bench: ClientBench;
const replace = (client = 'agent', key = 'renewed') => bench.run('operator', replacement(client, key));
const tick = (name: string): string | undefined => bench.run(name, { op: 'tick' }).reason;

beforeEach(() => {
  bench = new ClientBench({ requesters: [idOf('agent'), idOf('ann')] });
  for (const name of ['agent', 'ann', 'payer']) bench.admit('n0', name, { role: 'restricted' });
});

describe("a client's new key", () => {
  it('takes over its policies, tickets, data, namespaces and applications', () => {
    const ticket = bench.ticketIn('asked', { key: 'waiting' });
    const own = `~${idOf('agent')}/notes`;
    bench.put('agent', own);
    bench.run('operator', { op: 'set_namespace', prefix: 'prod/', writers: [idOf('agent')] });
    bench.run('operator', { op: 'deploy_app', app: 'board', code: 'x', callers: [idOf('agent')] });
    expect(replace()).toMatchObject({ client: { id: idOf('agent'), key_id: idOf('renewed'), name: 'agent' } });
    expect(bench.ask({ key: 'waiting' }, 'renewed').ticket).toEqual(bench.get(ticket));
    expect(bench.ask({ key: 'new' }, 'renewed').ticket?.requester).toBe(idOf('agent'));
    expect(outcomeOf(bench.revoke(ticket, 'renewed'))).toBe('revoked');
    expect(bench.run('renewed', { op: 'get', key: own })).toMatchObject({ entry: { value: 'v' } });
    expect([bench.put('renewed', 'prod/a').error, bench.put('renewed', 'b').reason]).toEqual([
      undefined,
      'outside_scope',
    ]);
    const call = { op: 'call_app', app: 'board', function: 'run', input: '[["context"]]' } as const;
    expect(JSON.stringify(bench.run('renewed', call))).toContain(idOf('agent'));
  });

  it('is the only key that members accept, also after a second replacement and a succession', () => {
    replace();
    replace('agent', 'third');
    bench.succeed();
    expect(['agent', 'renewed', 'third'].map(tick)).toEqual(['key_replaced', 'key_replaced', undefined]);
    expect(bench.run('session', { op: 'tick', as: delegation('agent', 'session') }).reason).toBe('key_replaced');
    const proposalOf = (name: string) =>
      assembleEnvelope(portableHash, { ...signedBy(name), firstNonce: 1n, requests: [] }, keyOf(name), keyOf(name));
    expect(['agent', 'third'].map((name) => bench.state.permits(proposalOf(name), 0))).toEqual([false, true]);
  });

  it('counts as the same voter and the same requester as the old one', () => {
    const [voted, own] = [bench.ticketIn('asked'), bench.ask({ key: 'own' }, 'ann').revision];
    bench.vote(voted, 'ann');
    replace('ann');
    expect(bench.vote(voted, 'renewed').ticket).toMatchObject({ state: 'asked', votes: [{ voter: idOf('ann') }] });
    expect(bench.vote(own, 'renewed').reason).toBe('own_ticket');
  });

  it('stays under the halt of its client, which operators may also name by the new key', () => {
    bench.run('operator', { op: 'halt', scope: 'agent', name: idOf('agent') });
    replace();
    expect(bench.ask({}, 'renewed').error).toBe('HALTED');
    bench.run('operator', { op: 'resume', scope: 'agent', name: idOf('renewed') });
    expect(outcomeOf(bench.ask({}, 'renewed'))).toBe('asked');
    bench.run('operator', { op: 'halt', scope: 'agent', name: idOf('renewed') });
    expect(bench.ask({ key: 'more' }, 'renewed').error).toBe('HALTED');
  });

  it('stays under a halt that named it before the replacement, until that is resumed', () => {
    const name = { scope: 'agent', name: idOf('renewed') } as const;
    bench.run('operator', { op: 'halt', ...name, reason: 'leaked' });
    replace();
    expect(bench.ask({}, 'renewed')).toMatchObject({ error: 'HALTED', params: { note: 'leaked' } });
    bench.run('operator', { op: 'resume', ...name });
    expect(bench.state.tickets.halts.all).toEqual([]);
  });

  it('cannot become a second approver', () => {
    replace('ann');
    const approvers = ['ann', 'renewed'].map((name) => ({ id: idOf(name) }));
    expect(bench.policy({ approvers }).reason).toBe('key_of_two_approvers');
  });

  it('can finish a ticket that the old key started', () => {
    const ticket = bench.ticketIn('started');
    replace('payer');
    expect(outcomeOf(bench.finish(ticket, 'done', {}, 'renewed'))).toBe('done');
  });

  it("ends the keep-alives of the old key's leases, but not of its own", () => {
    const grant = (name: string) => ({
      id: bench.run(name, { op: 'grant', ttl_ms: 1000 }).revision,
      owner: idOf('agent'),
    });
    const old = grant('agent');
    replace();
    expect([old, grant('renewed')].map((lease) => bench.state.clients.mayRenew(lease, 0))).toEqual([false, true]);
  });

  it('is restricted to the same scope when it is named as a reader', () => {
    replace();
    expect(bench.state.scopeOf(idOf('renewed')).client).toBe(idOf('agent'));
  });

  it('acts under its own id, without the rights and limits of the client, once a member has it', () => {
    bench.run('operator', { op: 'set_namespace', prefix: 'prod/', writers: [idOf('agent')] });
    replace();
    bench.nextEpoch(['n0', 'n1', 'n2', 'renewed']);
    expect(bench.put('renewed', 'prod/a')).toMatchObject({ reason: 'not_writer', params: { caller: idOf('renewed') } });
    expect(bench.put('renewed', 'b').error).toBeUndefined();
  });

  it('keeps its id when its party changes its terms, which the old key cannot do', () => {
    replace();
    expect(bench.admit('n0', 'renewed', { name: 'agent', role: 'reader' })).toMatchObject({
      client: { id: idOf('agent'), key_id: idOf('renewed'), role: 'reader' },
    });
    expect(bench.admit('n0', 'agent').reason).toBe('key_revoked');
    expect(tick('agent')).toBe('key_replaced');
  });

  it('continues a revoked client, unless its name is taken or it was freed', () => {
    for (const name of ['agent', 'ann', 'payer']) bench.revokeClient('n0', name);
    bench.admit('n0', 'newcomer', { name: 'ann' });
    bench.run('n0', { op: 'free_client', id: idOf('payer') });
    expect([replace('ann').reason, replace('payer').reason]).toEqual(['name_taken', 'client_freed']);
    expect(replace()).toMatchObject({ client: { state: 'admitted' } });
    expect(['agent', 'renewed'].map(tick)).toEqual(['key_replaced', undefined]);
  });
});

describe('replacing a key', () => {
  it("needs the new key's signature over this swarm and this client", () => {
    const proofs = [
      replacement('agent', 'other'),
      replacement('ann', 'renewed'),
      replacement('agent', 'renewed', digestOfBytes(keyOf('another swarm'))),
    ];
    for (const { proof } of proofs)
      expect(bench.run('operator', { ...replacement('agent', 'renewed'), proof }).reason).toBe(
        'invalid_replacement_proof',
      );
  });

  it("is not permitted to the client's party, nor in protocol 4", () => {
    expect(bench.run('n0', replacement('agent', 'renewed')).reason).toBe('not_operator');
    bench = new ClientBench({}, basisIn(4));
    expect(replace().error).toBe('INVALID_FIELD');
  });

  it('changes nothing when it is repeated, and does not undo a later revocation', () => {
    const { revision } = replace();
    expect(replace()).toMatchObject({ revision, client: { key_id: idOf('renewed') } });
    bench.revokeClient('n0', 'renewed');
    expect([replace().reason, tick('renewed')]).toEqual(['key_revoked', 'client_revoked']);
  });

  it('refuses a key that has another role', () => {
    replace('ann', 'second');
    replace('ann', 'third');
    const keys = ['operator', 'n1', 'agent', 'payer', 'second', 'third'];
    expect(keys.map((key) => replace('agent', key).reason)).toEqual([
      ...['key_in_member_table', 'key_in_member_table', 'key_admitted', 'key_admitted'],
      ...['key_revoked', 'key_admitted'],
    ]);
  });

  it('refuses a key that a policy lists, or that has voted on an open ticket', () => {
    const ticket = bench.ticketIn('asked');
    bench.vote(ticket, 'bob');
    expect(replace('ann', 'cat').reason).toBe('key_in_policy');
    bench.policy({ approvers: [{ id: idOf('ann') }], rule: 1 });
    expect(replace('ann', 'bob')).toMatchObject({ reason: 'key_in_ticket', params: { ticket } });
  });
});
