import { type Policy, type SwarmTickets } from '@concordat/client';
import { LoneMember, partyId } from '@concordat/tooling/testing';
import { type PolicyEdit, updatePolicy } from './policy-edit';

const ANN = partyId('a');
const BOB = partyId('b');
const EVE = partyId('e');
const NONE = { add: [], remove: [] };
const NO_EDIT: PolicyEdit = { kinds: NONE, requesters: NONE, approvers: NONE, executors: NONE, settings: {} };
const TERMS = {
  name: 'pay',
  kinds: ['pay'],
  requesters: 'anybody',
  approvers: [{ id: ANN, weight: 3 }],
  executors: [EVE],
  rule: 1,
  exclusive: true,
} as const;

let tickets: SwarmTickets;
let first: Policy;
const update = (edit: Partial<PolicyEdit>): Promise<Policy> =>
  updatePolicy(tickets, 'pay', { ...NO_EDIT, ...edit }, {});

beforeEach(async () => {
  ({ tickets } = new LoneMember().operator);
  first = await tickets.setPolicy(TERMS);
});

describe('updating single settings of a policy', () => {
  it.each<[Partial<PolicyEdit>, Partial<Policy>]>([
    [{ approvers: { add: [{ id: BOB }], remove: [ANN] } }, { approvers: [{ id: BOB }] }],
    [{ approvers: { ...NONE, add: [{ id: ANN, name: 'Ann' }] } }, { approvers: [{ id: ANN, name: 'Ann', weight: 3 }] }],
    [{ requesters: { add: [BOB], remove: ['anybody'] } }, { requesters: [BOB] }],
    [{ executors: { ...NONE, add: [BOB, EVE] } }, { executors: [EVE, BOB] }],
    [{ settings: { settle_ms: 2_000 } }, { settle_ms: 2_000, receipt_ms: 2_000 }],
    [{ settings: { exclusive: true } }, { version: 1 }],
  ])('keeps all other settings (case %#)', async (edit, changed) => {
    expect(await update(edit)).toEqual({ ...first, version: 2, ...changed });
  });

  it('keeps the `remember_ms` of 0 that a policy of protocol 6 implies', async () => {
    const stored = { ...first, keep_ms: 5_000 };
    const old = { policy: () => Promise.resolve(stored), setPolicy: tickets.setPolicy.bind(tickets) };
    expect(await updatePolicy(old, 'pay', NO_EDIT, {})).toBe(stored);
    const changed = await updatePolicy(old, 'pay', { ...NO_EDIT, settings: { halt_after: 9 } }, {});
    expect(changed).toMatchObject({ keep_ms: 5_000, remember_ms: 0, halt_after: 9 });
  });

  it('loses neither of two updates that run at the same time', async () => {
    await Promise.all([BOB, EVE].map((id) => update({ approvers: { ...NONE, add: [{ id }] } })));
    expect((await tickets.policy('pay')).approvers.map(({ id }) => id).sort()).toEqual([ANN, BOB, EVE]);
  });

  it.each<[Partial<PolicyEdit>, string]>([
    [{ approvers: { ...NONE, remove: [BOB] } }, 'the policy has no approver'],
    [{ executors: { add: [EVE], remove: [EVE] } }, 'both added and removed'],
    [{ requesters: { ...NONE, add: [BOB] } }, '--remove-requester anybody'],
    [{ kinds: { ...NONE, add: ['refund'] } }, 'already belongs to the policy'],
  ])('rejects an edit that cannot have its effect (case %#)', async (edit, message) => {
    await tickets.setPolicy({ ...TERMS, name: 'other', kinds: ['refund'] });
    await expect(update(edit)).rejects.toThrow(message);
    expect(await tickets.policy('pay')).toEqual(first);
  });
});
