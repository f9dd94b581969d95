import { type ListedTicket, type TicketListProof } from '@concordat/client/internal';
import { ClientBench, idOf } from '@concordat/shared-state/testing';
import { Output } from '../../output/output';
import { csvFormat, jsonFormat, TABLE_ROWS_MAX, tableFormat } from './list-formats';
import { rowOf } from './ticket-row';
import { CapturedSurroundings } from '../../testing/captured';

const bench = new ClientBench();
const paid = bench.get(bench.ticketIn('done'));
const votes = [
  { voter: 'a', key: 'b', name: '', approve: true, reason: '', at: 60_000 },
  { voter: 'c', name: 'n0/ann', approve: false, reason: 'too much', at: 86_400_000 },
];
const names = { a: 'n0/ann', b: 'n0/ann-2', c: 'n1/eve', [idOf('agent')]: 'n0/agent' };
const listed = {
  ...{ ticket: { ...paid, votes }, note: { names, cost: 1, approved_by: ['c'] } },
  ...{ time: 0, entry: { index: 7 }, isSigned: false, arguments: '"\u001b[2J"' },
};
const row = rowOf(listed as unknown as ListedTicket);

function printed(formatOf: typeof csvFormat, count: number): { out: string; omissions: readonly string[] } {
  const surroundings = new CapturedSurroundings();
  const format = formatOf(new Output(surroundings, false));
  for (let id = 1; id <= count; id++) format.add({ ...row, id }, {});
  format.end({ count, query: {}, open: [], earlier: [] } as unknown as TicketListProof);
  return { out: surroundings.outText, omissions: format.omissions ?? [] };
}

it("the table shows the cost and votes of the receipt, and not those of the logger's summary", () => {
  expect(printed(tableFormat, 1).out).toMatch(
    /100 +│ n0\/agent │ n0\/ann with n0\/ann-2; rejected by n1\/eve \(labelled "n0\/ann"\) │ "\\u001b\[2J"/,
  );
});

it('every format has the time of each vote', () => {
  expect(printed(tableFormat, 1).out).toContain('│ 00:01, 1970-01-02 00:00 │');
  expect(printed(csvFormat, 1).out).toContain('"n0/ann-2: 1970-01-01T00:01:00.000Z, n1/eve: 1970-01-02T00:00:00.000Z"');
  expect(printed(jsonFormat, 1).out).toContain('"reason":"too much","time":"1970-01-02T00:00:00.000Z"');
});

it('no column of CSV counts a cost twice if two periods list its ticket', () => {
  const ticket = { ...listed, ticket: { ...paid, cost: 777 }, endedAt: 15 } as unknown as ListedTicket;
  let text = '';
  const format = csvFormat(
    new Output({ env: {}, interactive: false, out: (part) => void (text += part), err: jest.fn() }, false),
  );
  format.add(rowOf(ticket), { since: 0, until: 10 });
  format.end({ query: { since: 10, until: 20 }, open: [], earlier: [ticket] } as unknown as TicketListProof);
  expect(text.split('\r\n').slice(1, 3)).toEqual([
    expect.stringMatching(/"done",777,.*"finished",[^,]+,,/),
    expect.stringMatching(/"done",,.*"earlier",[^,]+,777,/),
  ]);
});

it('the table is incomplete only if it omits tickets', () => {
  expect(printed(tableFormat, TABLE_ROWS_MAX).omissions).toEqual([]);
  const { out, omissions } = printed(tableFormat, TABLE_ROWS_MAX + 1);
  expect(omissions).toEqual([expect.stringContaining('the last 1000 of 1001 tickets')]);
  expect(out.match(/^│ (1|2|1001) /gm)).toEqual(['│ 2 ', '│ 1001 ']);
});

it.each([0, 1, TABLE_ROWS_MAX + 1])('JSON and CSV have all of %i tickets', (count) => {
  expect(JSON.parse(printed(jsonFormat, count).out)).toHaveProperty('tickets.length', count);
  expect(printed(csvFormat, count).out.match(/\r\n/g)).toHaveLength(count + 1);
});
