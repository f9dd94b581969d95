import { ticketEvent, type TicketNote } from '@concordat/audit-log';
import { withoutRepetitions, describeEntry } from './entry-description';

const ASKED = {
  about: 'ticket',
  ...{ revision: 3, id: 3, state: 'asked', kind: 'pay', digest: 'd'.repeat(64) },
  ...{ policy: 'payments', policy_version: 1, requester: '', approved_by: [], rejected_by: [] },
  ...{ executor: null, ended_by: null, cost_max: 100, cost: null, fence: null },
} as const;
const [a, b, c] = ['a', 'b', 'c'].map((letter) => letter.repeat(32)) as [string, string, string];

it.each<[TicketNote, string, string]>([
  [ASKED, 'ticket', '3 (pay) is asked, cost up to 100, digest dddddddd, asked by a caller without a key'],
  [
    { ...ASKED, state: 'done', requester: a, approved_by: [b], executor: c, ended_by: c, cost: 90, fence: 5 },
    'ticket',
    '3 (pay) is done, cost 90, fence 5, digest dddddddd, asked by aaaaaaaa, approved by bbbbbbbb, started by cccccccc, ended by cccccccc',
  ],
  [
    {
      ...{ about: 'change', revision: 4, id: 'c'.repeat(64), time: 0, role: 'operator', approvers: ['alpha', 'beta'] },
      change: { kind: 'state', request: { op: 'replace_client_key', id: a, key: b, proof: c } },
    },
    'change',
    `cccccccc, approved by the operators alpha, beta: replace the key of ${a} by the key ${b}`,
  ],
  [{ about: 'terms', revision: 1, name: 'budget/b', terms: { limit: 5 } }, 'terms', 'budget/b {"limit":5}'],
  [{ about: 'terms', revision: 1, name: 'halt/kind/pay', terms: null }, 'terms', 'halt/kind/pay has ended'],
  [
    { about: 'gap', from: 2, through: 9 },
    'gap',
    'ticket changes in revisions 2 to 9 are missing, because the members had already deleted them',
  ],
])('describeEntry renders a ticket event of the audit log as text (case %#)', (note, about, what) => {
  const entry = { index: 0, at: 0, critical: false, event: ticketEvent(note) };
  expect(withoutRepetitions([entry]).map((entry) => describeEntry(entry))).toEqual([{ about, what }]);
});
