import { encodeJson } from '../layout';
import { validateRequest } from '../read-request';
import { idOf } from '../testing/bench';
import { ClientBench } from '../testing/client-bench';
import { outcomeOf, TERMS } from '../testing/ticket-bench';

const withKeys = (keys: Record<string, string[]>) => ({
  approvers: Object.entries(keys).map(([name, own]) => ({ id: idOf(name), keys: own.map(idOf) })),
});
const KEYS = { ann: ['ann', 'phone'], bob: ['bob'], cat: ['cat'] };

describe('an approver with several keys', () => {
  let bench: ClientBench;
  let id: number;
  beforeEach(() => {
    bench = new ClientBench(withKeys(KEYS));
    id = bench.ticketIn('asked');
  });

  it('has one vote', () => {
    bench.vote(id, 'phone');
    expect(bench.vote(id, 'ann').ticket).toMatchObject({
      state: 'asked',
      votes: [{ voter: idOf('ann'), key: idOf('phone') }],
      waiting_for: [idOf('bob'), idOf('cat')],
    });
    expect(bench.vote(id, 'ann', { approve: false }).error).toBe('HAS_VOTED');
  });

  it('reads and votes on a waiting ticket with a replacement key, but not with the removed key', () => {
    bench.admit('n0', 'new', { role: 'restricted' });
    bench.policy({ ...withKeys({ ...KEYS, ann: ['new'] }), requesters: [] });
    for (const old of ['ann', 'phone']) expect(bench.vote(id, old).reason).toBe('not_approver');
    expect(bench.run('new', { op: 'get_policy', name: TERMS.name, version: 1 }).error).toBeUndefined();
    expect(bench.vote(id, 'new').ticket?.votes).toMatchObject([{ voter: idOf('ann') }]);
  });

  it('cannot vote on a ticket that another of the keys requested', () => {
    const own = bench.ask({}, 'phone').ticket?.id ?? 0;
    expect(bench.get(own).waiting_for).toEqual([idOf('bob'), idOf('cat')]);
    bench.policy(withKeys({ ...KEYS, ann: ['ann', 'agent'] }));
    for (const each of [own, id]) expect(bench.vote(each, 'ann').reason).toBe('own_ticket');
  });

  it.each([
    ['a key has moved', { ann: ['ann'], bob: ['bob', 'phone'] }, 'phone'],
    ['two approvers were merged', { cat: ['cat'], bob: ['bob', 'ann'] }, 'bob'],
  ])('gets no second vote after %s', (_, keys, second) => {
    bench.vote(id, 'phone');
    bench.policy(withKeys(keys));
    expect(bench.vote(id, second).reason).toBe('voted_as_other_approver');
  });

  it.each([
    ['ann', 'phone', 'HALTED'],
    ['phone', 'phone', 'HALTED'],
    ['phone', 'ann', 'asked'],
  ])('during a halt of %s, votes with %s: %s', (halted, key, outcome) => {
    bench.run('operator', { op: 'halt', scope: 'agent', name: idOf(halted) });
    expect(outcomeOf(bench.vote(id, key))).toBe(outcome);
  });

  it('shares no key and no id with another approver', () => {
    for (const keys of [{ bob: ['phone'] }, { ann: ['phone'], bob: ['ann'] }])
      expect(bench.policy(withKeys({ ...KEYS, ...keys })).reason).toBe('key_of_two_approvers');
  });

  it('has 1 to 8 keys, from protocol 4 on', () => {
    const reasonFor = (length: number) =>
      bench.policy(withKeys({ ...KEYS, ann: Array.from({ length }, (_, at) => `k${at}`) })).reason;
    expect([0, 9, 8].map(reasonFor)).toEqual(['empty_text', 'not_list', undefined]);
    expect(validateRequest({ op: 'set_policy', ...TERMS, ...withKeys(KEYS) }, 3)?.reason).toBe('unknown_field');
  });

  it('stores no larger vote than an approver with one key', () => {
    const others = Array.from({ length: 20 }, (_, at): [string, string[]] => [`v${at}`, [`v${at}`]]);
    bench.policy(withKeys({ ...KEYS, ...Object.fromEntries(others) }));
    const ticket = bench.ticketIn('asked');
    for (const key of ['phone', 'bob']) bench.vote(ticket, key, { reason: 'r'.repeat(512) });
    const [first, second] = bench.get(ticket).votes.map((vote) => encodeJson(vote).length);
    expect(first).toBe(second);
  });
});

describe('an approver', () => {
  it.each([2, 3, 4])('cannot be listed twice in protocol %d', (protocol) => {
    const approvers = [{ id: idOf('ann') }, { id: idOf('ann') }];
    expect(validateRequest({ op: 'set_policy', ...TERMS, approvers }, protocol)?.reason).toBe('repeated_item');
  });
});
