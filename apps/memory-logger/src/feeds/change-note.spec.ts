import { ticketEvent, ticketNoteIn } from '@concordat/audit-log';
import { changeNoteOf } from './change-note';

const record = { id: 'a'.repeat(64), revision: 3, time: 1, role: 'operator', approvers: ['a', 'b'] };
const dismiss = { kind: 'dismiss', node_id: 'g' };
const put = { op: 'put', key: 'k' };

it.each([
  ['the full content of the action if it is a membership change', dismiss, dismiss],
  [
    'an approved write without the written value',
    { kind: 'state', request: { ...put, value: 'secret' } },
    { kind: 'state', request: put },
  ],
  ['the approvers even if the action is too large to include', null, null],
])('for an administrative action approved by operators, the audit log records %s', (_, change, logged) => {
  const note = changeNoteOf({ kind: 'terms', key: '', revision: 3, value: JSON.stringify({ ...record, change }) });
  expect(ticketNoteIn(ticketEvent(note))).toEqual({ about: 'change', ...record, change: logged });
});
