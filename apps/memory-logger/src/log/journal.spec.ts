import { type LogEvent } from '@concordat/audit-log';
import { Gate } from './gate';
import { Journal } from './journal';

const event: LogEvent = { kind: 'gap', from: 1, through: 1 };

describe("the audit log's buffered writer", () => {
  beforeEach(() => jest.useFakeTimers());
  afterEach(() => jest.useRealTimers());

  function begun(fails = false) {
    const told: (boolean | string)[] = [];
    const files = {
      waiting: 0,
      append: () => {
        files.waiting++;
        return '';
      },
      flush: () => {
        files.waiting = 0;
        return fails ? Promise.reject(new Error('EIO')) : Promise.resolve();
      },
    };
    const onFailed = (error: unknown): void => void told.push(String(error));
    return {
      told,
      files,
      journal: new Journal({ files, now: () => 7, onFlushed: (it) => void told.push(it), onFailed }),
    };
  }

  it.each([
    ['B6: flushes after ten entries', 10, false, 0, [false]],
    ['flushes after one second', 1, false, 1_000, [false]],
    ['does not flush nine entries within the first second', 9, false, 999, []],
    ['flushes a critical entry immediately', 1, true, 0, [true]],
  ])('%s', async (_, count, critical, afterMs, expected) => {
    const { told, journal } = begun();
    for (let at = 0; at < count; at++) journal.record(event, critical);
    await jest.advanceTimersByTimeAsync(afterMs);
    expect(told).toEqual(expected);
  });

  it('reports a failed flush to the error callback instead of rejecting the promise', async () => {
    const { told, journal } = begun(true);
    journal.record(event);
    await journal.flush();
    expect(told).toEqual(['Error: EIO']);
  });
});

describe("the audit logger's startup buffer", () => {
  const gateOf = () => {
    const written: boolean[] = [];
    const write = (_: LogEvent, critical: boolean): void => void written.push(critical);
    return { written, gate: new Gate(write, () => 0) };
  };

  it('holds events back until writing to the audit log is enabled', () => {
    const { written, gate } = gateOf();
    expect([gate.pass(event, true), gate.pass(event, false), written.length]).toEqual([true, true, 0]);
    gate.open();
    gate.pass(event, true);
    expect(written).toEqual([true, false, true]);
  });

  it('passes on neither buffered nor new events after writing to the audit log is disabled', () => {
    const { written, gate } = gateOf();
    gate.pass(event, true);
    gate.close();
    expect([gate.pass(event, true), written]).toEqual([false, []]);
  });

  it('buffers at most 1,024 events, of which reports may take 768', () => {
    const { gate } = gateOf();
    const proof = { kind: 'proof', proof: '', member: 'n1', fault: 'equivocation', epoch: 0 } as const;
    const passed = [event, proof].map((each) => Array.from({ length: 1_025 }).filter(() => gate.pass(each, false)));
    expect(passed.map(({ length }) => length)).toEqual([768, 256]);
  });
});
