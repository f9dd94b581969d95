import { CHANGE_BOUNDS, type OperatorChange, type StateRequest } from '@concordat/shared-state';
import { clientOf, OperatedLedger, statusOf } from '../testing/operators';

const asChange = (request: StateRequest) => ({ kind: 'state', request }) as OperatorChange;
const POLICY = {
  op: 'set_policy',
  name: 'pay',
  kinds: ['pay'],
  requesters: 'anybody',
  rule: 0,
  executors: [clientOf('agent')],
} as const;
const HALT = { op: 'halt', scope: 'all' } as const;
const RESUME = { op: 'resume', scope: 'all' } as const;
const KEY = `~${clientOf('agent')}/key`;
const DIGEST = 'a'.repeat(64);

let swarm: OperatedLedger;
const alone = (request: StateRequest, name = 'ann') => statusOf(swarm.request(name, request));
/** Executes an agent's request, and returns the revision, which is the id of a new lease or ticket. */
const created = (request: StateRequest) => swarm.request('agent', request)?.revision ?? 0;
beforeEach(() => (swarm = new OperatedLedger()));

function ticket(): number {
  swarm.approve(asChange(POLICY), 'ann', 'ben');
  return created({ op: 'ask', kind: 'pay', key: 'invoice', digest: DIGEST });
}

function unsureTicket(): number {
  const id = ticket();
  created({ op: 'start', ticket: id, kind: 'pay', resource: '', digest: DIGEST, store: 'store' });
  created({ op: 'finish', ticket: id, outcome: 'unsure' });
  swarm.time += 60_000;
  return id;
}

describe('a single operator, when administrative changes require two operators', () => {
  it.each<[string, () => StateRequest]>([
    ['set a policy', () => POLICY],
    ['set a budget', () => ({ op: 'set_budget', name: 'all', limit: 1 })],
    ['set limits', () => ({ op: 'set_limits', keys: 1 })],
    ['set a namespace', () => ({ op: 'set_namespace', prefix: 'a', writers: [] })],
    ['write the key of a client', () => ({ op: 'put', key: KEY, value: 'other' })],
    ['delete the key of a client', () => ({ op: 'delete', key: KEY })],
    ['delete the prefix of a client', () => ({ op: 'delete_prefix', prefix: '~' })],
    ["delete a client's key in a transaction", () => ({ op: 'txn', then: [{ op: 'delete', key: KEY }] })],
    ['revoke a lease', () => ({ op: 'revoke', lease: created({ op: 'grant', ttl_ms: 500 }) })],
    ['revoke a ticket', () => ({ op: 'revoke_ticket', ticket: ticket() })],
    ['settle a ticket', () => ({ op: 'finish', ticket: unsureTicket(), outcome: 'no_effect' })],
  ])('needs a second operator to %s', (_, prepare) => {
    created({ op: 'put', key: KEY, value: 'own' });
    const request = prepare();
    const { revision } = swarm.state;
    expect(swarm.request('ann', request)).toMatchObject({ error: 'THRESHOLD_REQUIRED', revision });
    expect(swarm.approve(asChange(request), 'ann', 'ben')).toEqual(['pending', 'applied']);
  });

  it("can still create leases and write their own keys, but cannot take a lock under another client's private prefix", () => {
    expect(alone({ op: 'grant', ttl_ms: 500 })).toBe('ok');
    expect(alone({ op: 'put', key: `~${clientOf('ann')}/key`, value: '' })).toBe('ok');
    expect(alone({ op: 'acquire', name: KEY, lease: 1 })).toBe('NOT_PERMITTED');
  });

  it('can suspend all tickets alone, but cannot lift the suspension alone', () => {
    expect([alone(RESUME), alone(HALT), alone(RESUME)]).toEqual(['ok', 'ok', 'THRESHOLD_REQUIRED']);
    expect(swarm.state.tickets.halts.all).toHaveLength(1);
  });

  it('cannot suspend tickets again until a day after their own previous suspension was lifted', () => {
    alone(HALT);
    swarm.approve(asChange(RESUME), 'ben', 'cat');
    swarm.time += CHANGE_BOUNDS.haltCooldownMs - 1;
    const ofKind = { op: 'halt', scope: 'kind', name: 'pay' } as const;
    expect([alone(HALT), alone(ofKind), alone(ofKind, 'ben')]).toEqual([
      'THRESHOLD_REQUIRED',
      'THRESHOLD_REQUIRED',
      'ok',
    ]);
    swarm.time++;
    expect(alone(HALT)).toBe('ok');
  });

  it('can suspend only a limited number of ticket kinds one by one, but can still suspend all tickets at once', () => {
    const ofKind = (index: number) => ({ op: 'halt', scope: 'kind', name: `kind-${index}` }) as const;
    for (let index = 1; index <= CHANGE_BOUNDS.loneHalts; index++) expect(alone(ofKind(index))).toBe('ok');
    expect([alone(ofKind(0)), alone(HALT)]).toEqual(['THRESHOLD_REQUIRED', 'ok']);
    expect(swarm.approve(asChange(ofKind(0)), 'ann', 'ben')).toEqual(['pending', 'applied']);
  });

  it("cannot lift a suspension of tickets by using a second operator's approval that predates the suspension", () => {
    const early = swarm.sign('ben', asChange(RESUME));
    expect(swarm.approve(asChange(RESUME), 'cat')).toEqual(['CHANGE_REFUSED']);
    alone(HALT, 'cat');
    expect([swarm.submit(early), ...swarm.approve(asChange(RESUME), 'ann')]).toEqual(['CHANGE_REFUSED', 'pending']);
  });
});
