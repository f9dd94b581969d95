import { VOTER_TAGS } from '@concordat/ballots';
import { ENTRY_BYTES_MAX } from '@concordat/page-tree';
import { encodeJson } from '../layout';
import { BOUNDS } from '../limits';
import { Bench, idOf } from '../testing/bench';
import { TERMS, TicketBench } from '../testing/ticket-bench';
import { TICKET_BOUNDS } from './bounds';

const times = <T>(length: number, each: (at: number) => T): T[] => Array.from({ length }, (_, at) => each(at));
/** Strings that become longer when encoded as JSON: a quote becomes two bytes, and a control character six. */
const [quotes, controls] = [(length: number) => '"'.repeat(length), '\u0001'.repeat(TICKET_BOUNDS.reasonBytes)];

describe('ticket storage', () => {
  it('keeps the largest possible ticket, with all its votes, within the size limit of one stored record', () => {
    const [name, { cost, approvers: count }] = ['n'.repeat(64), TICKET_BOUNDS];
    const approvers = times(count, (at) => ({ id: idOf(`v${at}`), name: quotes(64) }));
    const [key, reason, digest] = [quotes(BOUNDS.keyBytes), 'r'.repeat(TICKET_BOUNDS.reasonBytes), '0'.repeat(64)];
    const bench = new Bench();
    bench.time = 2 ** 50;
    bench.ask('operator', { op: 'set_budget', name, limit: cost });
    const field = quotes(TICKET_BOUNDS.pointerBytes - 1);
    bench.ask('operator', {
      op: 'set_policy',
      ...TERMS,
      name,
      kinds: [name],
      budget: name,
      approvers,
      rule: count,
      cost_from: `/${field}`,
    });
    const room = TICKET_BOUNDS.argumentBytes - JSON.stringify({ '': '', [field]: cost }).length;
    const text = JSON.stringify({ '': quotes(room >> 1), [field]: cost });
    bench.ask('agent', {
      op: 'ask',
      kind: name,
      key,
      resource: key,
      purpose: controls,
      arguments: text,
      cost_max: cost,
    });
    const about = { ticket: 3, digest: bench.state.tickets.registry.get(3)?.digest ?? '' };
    expect(() => {
      for (let at = 0; at < count; at++)
        bench.ask(`v${at}`, {
          op: 'vote',
          ...about,
          cost_max: cost,
          approve: true,
          reason: at % 8 ? reason : controls,
        });
      bench.ask('payer', { op: 'start', ...about, kind: name, resource: key, store: name });
      bench.ask('payer', { op: 'finish', ticket: 3, outcome: 'failed', result: digest, reason: controls });
    }).not.toThrow();
    const ticket = bench.state.tickets.registry.get(3);
    // The encoded ticket must be more than 512 bytes below the entry size limit. That room is needed for longer
    // revision numbers, and for the extra fields of a history entry.
    expect([ticket?.state, ENTRY_BYTES_MAX - encodeJson(ticket).length > 512]).toEqual(['failed', true]);
  });

  it.each([
    [16, 'r'.repeat(512), 'r'.repeat(512)],
    [17, 'r'.repeat(512), `${'r'.repeat(478)}…`],
    [64, '\u{1f600}'.repeat(33), `${'\u{1f600}'.repeat(31)}…`],
    [64, controls, `${controls.slice(0, 20)}…`],
  ])(
    "truncates a vote's comment if it exceeds an equal share of the ticket's space for comments (%d approvers, case %#)",
    (count, reason, kept) => {
      const bench = new TicketBench({ approvers: times(count, (at) => ({ id: idOf(`v${at}`) })) });
      expect(bench.vote(bench.ticketIn('asked'), 'v0', { reason }).ticket?.votes).toMatchObject([{ reason: kept }]);
    },
  );

  it('rejects an approval policy that is larger than 64 KiB', () => {
    const tags = Object.fromEntries(VOTER_TAGS.map((tag) => [tag, quotes(64)]));
    const approvers = times(TICKET_BOUNDS.approvers, (at) => ({ id: idOf(`v${at}`), name: quotes(64), tags }));
    const parties = times(TICKET_BOUNDS.parties, (at) => idOf(`p${at}`));
    const bench = new TicketBench();
    expect(bench.policy({ approvers, requesters: parties }).error).toBeUndefined();
    const setLarge = () => bench.policy({ approvers, requesters: parties, executors: parties });
    expect(setLarge).not.toThrow();
    expect(setLarge()).toMatchObject({ error: 'INVALID_FIELD', reason: 'policy_too_large', params: { max: 65_536 } });
  });
});
