import { type LogEvent } from '@concordat/audit-log';
import { Gate } from './gate';

const decision: LogEvent = { kind: 'gap', from: 1, through: 2 };
const note: LogEvent = { kind: 'note', subject: 'threat', speaker: 'monitor', note: {} };

it('a full audit log rejects threat reports, but still appends consensus decisions that were already fetched from members', () => {
  const written: LogEvent[] = [];
  let fill = 0;
  const gate = new Gate(
    (event) => written.push(event),
    () => fill,
  );
  gate.open();
  expect([gate.isOpen, gate.pass(note, true)]).toEqual([true, true]);
  fill = 1;
  expect([gate.isOpen, gate.pass(note, true)]).toEqual([false, false]);
  // A fetched decision is written even when the log is full, because dropping the decision would leave a gap in the
  // log.
  expect(gate.pass(decision, false)).toBe(true);
  expect(written).toEqual([note, decision]);
});

it("decisions and threat reports leave room in the audit log for tickets, operators' overrides and evidence", () => {
  const override: LogEvent = { ...note, subject: 'response', note: { value: { content: { operator: 'ann' } } } };
  let fill = 0.75;
  const gate = new Gate(
    () => undefined,
    () => fill,
  );
  gate.open();
  expect([gate.isNearlyFull, gate.pass(note, true)]).toEqual([true, false]);
  expect([gate.isOpen, gate.pass(override, true)]).toEqual([true, true]);
  fill = 1;
  expect(gate.pass({ kind: 'proof', proof: '', member: 'n1', fault: 'equivocation', epoch: 0 }, true)).toBe(true);
});
