import { type LogEvent } from '@concordat/audit-log';
import { Gate } from './gate';

const decision: LogEvent = { kind: 'gap', from: 1, through: 2 };
const note: LogEvent = { kind: 'note', subject: 'threat', speaker: 'monitor', note: {} };

it('a full audit log rejects threat reports, but still appends consensus decisions that were already fetched from members', () => {
  const written: LogEvent[] = [];
  let hasRoom = true;
  const gate = new Gate(
    (event) => written.push(event),
    () => hasRoom,
  );
  gate.open();
  expect([gate.isOpen, gate.pass(note, true)]).toEqual([true, true]);
  hasRoom = false;
  expect([gate.isOpen, gate.pass(note, true)]).toEqual([false, false]);
  // A fetched decision is written even when the log is full, because dropping the decision would leave a gap in the
  // log.
  expect(gate.pass(decision, false)).toBe(true);
  expect(written).toEqual([note, decision]);
});
