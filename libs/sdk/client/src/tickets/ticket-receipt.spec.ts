import { verifierPrimitives } from '@concordat/crypto';
import { swarmId as idOfSwarm } from '@concordat/protocol';
import type { Ticket } from '@concordat/shared-state';
import { EpochHistory } from '../testing/epoch-history';
import { HISTORY, StateLink } from '../testing/state-link';
import { PAYMENT, TicketScene } from '../testing/ticket-scene';
import { type IntendedAction, type TicketReceipt, verifyGrant, verifyReceipt } from './ticket-receipt';

const primitives = verifierPrimitives('ed25519');
const scene = new TicketScene(new StateLink());
const { link } = scene;
const CHAIN = { chain: HISTORY.chain() };
let started: Ticket;
let receipt: TicketReceipt;

beforeAll(async () => {
  const { id } = await scene.ask({ resource: 'bank' });
  started = await scene.payer.tickets.start(id, { kind: 'pay', resource: 'bank', arguments: PAYMENT, store: 'disk' });
  receipt = link.receipt(started);
});

const refusal = (reason: string) => ({ holds: false, reason: expect.stringContaining(reason) as unknown });

describe("verification of a receipt (a ticket's state signed by members)", () => {
  const verify = (given: unknown, across = {}) => verifyReceipt(given, HISTORY.genesis, primitives, across);

  it('accepts a ticket receipt with f + 1 signatures, in any JSON key order', () => {
    const ticket = Object.fromEntries(Object.entries(started).reverse());
    expect(verify({ ...receipt, ticket })).toEqual({ holds: true, ticket: started, epoch: 0 });
  });

  it.each<[string, () => unknown, string]>([
    ['no signature', () => link.receipt(started, []), 'signatures do not match'],
    ['f signatures', () => link.receipt(started, [2]), 'signatures do not match'],
    ['a duplicate signer', () => link.receipt(started, [2, 2]), 'signatures do not match'],
    [
      'one signature under two names',
      () => ({ ...receipt, attestations: ['n0', 'n1'].map((name) => ({ ...receipt.attestations[0], node_id: name })) }),
      'signatures do not match',
    ],
    [
      'signatures made for another request',
      () => ({ ...receipt, attestations: link.attest({ envelope: 'e' }, started) }),
      'signatures do not match',
    ],
    [
      'an extra field in its ticket',
      () => ({ ...receipt, ticket: { ...started, paid: true } }),
      'signatures do not match',
    ],
    ['no list of signatures', () => ({ ...receipt, attestations: { length: 2 } }), 'signatures do not match'],
    ['no ticket', () => ({ ...receipt, ticket: null }), 'ticket is malformed'],
    ['another format', () => ({ ...receipt, format: 'concordat.ticket-receipt.v2' }), 'format'],
    ['a wrong member table hash', () => ({ ...receipt, table_hash: HISTORY.committee(1).hash }), 'table_hash'],
    ['an unknown field', () => ({ ...receipt, note: 'paid' }), 'note'],
    ['the value null', () => null, ''],
  ])('rejects a receipt with %s', (_, make, reason) => expect(verify(make())).toMatchObject(refusal(reason)));

  it('rejects a receipt if any field of its ticket is changed', () => {
    const changed = (value: unknown): unknown => (typeof value === 'number' ? value + 1 : `${JSON.stringify(value)}0`);
    const holding = Object.entries(started).filter(
      ([field, value]) => verify({ ...receipt, ticket: { ...started, [field]: changed(value) } }).holds,
    );
    expect(holding).toEqual([]);
  });

  it('rejects a receipt from another swarm with the same members', () => {
    const { swarmId, genesis } = new EpochHistory('b');
    const other = { ...HISTORY.genesis, random: genesis.random };
    expect(verifyReceipt(receipt, other, primitives)).toMatchObject(refusal('swarm_id'));
    expect(verify({ ...receipt, swarm_id: swarmId })).toMatchObject(refusal('swarm_id'));
    const renamed = { ...receipt, swarm_id: idOfSwarm(primitives.hash, other) };
    expect(verifyReceipt(renamed, other, primitives)).toMatchObject(refusal('signatures do not match'));
  });

  it('accepts a receipt issued after a membership change only with proof of the change and signatures from the new membership', () => {
    const later = link.receipt(started, [1, 4], 3);
    expect(verify(later)).toMatchObject({ holds: false, missing: 'epochs' });
    expect([verify(later, CHAIN), verify(receipt, CHAIN)]).toMatchObject(
      [3, 0].map((epoch) => ({ holds: true, epoch })),
    );
    const [withOldKey, withIsolated] = [
      { ...later, attestations: receipt.attestations },
      link.receipt(started, [0, 3], 3),
    ];
    for (const each of [withOldKey, withIsolated])
      expect(verify(each, CHAIN)).toMatchObject(refusal('signatures do not match'));
  });
});

describe('the check that a signed ticket receipt authorizes an action', () => {
  const useBy = (): number => started.use_by ?? 0;
  const verify = (changed: Partial<IntendedAction>, given = receipt, across = {}) => {
    const action = { executor: started.executor ?? '', kind: 'pay', resource: 'bank', arguments: PAYMENT, cost: 100 };
    return verifyGrant(given, { ...action, nowMs: useBy() - 251, ...changed }, HISTORY.genesis, primitives, across);
  };

  it('permits the approved action until the last millisecond before the receipt expires', () => {
    expect(verify({ arguments: { amount: 90, invoice: 17, note: undefined } }).holds).toBe(true);
  });

  it.each<[string, () => Partial<IntendedAction>, string]>([
    ['another executor', () => ({ executor: scene.agent.tickets.id ?? '' }), 'another executor'],
    ['another kind', () => ({ kind: 'refund' }), 'another kind'],
    ['another resource', () => ({ resource: undefined }), 'another kind'],
    ['a changed argument', () => ({ arguments: { ...PAYMENT, amount: 91 } }), 'another kind'],
    ['a salt that the ticket does not use', () => ({ salt: 'sixteen letters!' }), 'another kind'],
    ['an argument that is out of range', () => ({ arguments: { amount: 1e300 } }), 'arguments.amount'],
    ['a higher cost', () => ({ cost: 101 }), 'may cost 100'],
    ['a cost of NaN', () => ({ cost: NaN }), 'may cost 100'],
    ['a time within the clock error of the expiry', () => ({ nowMs: useBy() - 250 }), 'expired'],
    ['a clock error that reaches the expiry', () => ({ clockErrorMs: 251 }), 'expired'],
    ['a time of NaN', () => ({ nowMs: NaN }), 'expired'],
  ])('rejects an action with %s', (_, changed, reason) => expect(verify(changed())).toMatchObject(refusal(reason)));

  it.each(['granted', 'unsure', 'done'] as const)(
    'rejects a ticket in the state "%s", because only the state "started" (being executed) authorizes the action',
    (state) => {
      expect(verify({}, link.receipt({ ...started, state }))).toMatchObject(refusal('not started'));
    },
  );

  it('rejects a ticket of another kind, even if its action digest matches', () => {
    expect(verify({}, link.receipt({ ...started, kind: 'lax' }))).toMatchObject(refusal('another kind'));
  });

  it('rejects a receipt with only f signatures', () => {
    expect(verify({}, link.receipt(started, [0]))).toMatchObject(refusal('signatures do not match'));
  });

  it('rejects a receipt signed in an epoch that has ended', () => {
    expect(verify({}, receipt, CHAIN)).toMatchObject(refusal('epoch 0, which has ended'));
    expect(verify({}, link.receipt(started, [0, 1], 3), CHAIN).holds).toBe(true);
  });
});
