import { createBatch, millis, portableHash, sequence as toSequence } from '@concordat/protocol';
import type { VoteLogEntry, LogRecord } from '@concordat/records';
import { Random } from '../index';
import { SimulatedLog } from './log';
import { SimulatedSegment } from './segment';

const batch = createBatch(portableHash, millis(1), []);
const append = (sequence: number): VoteLogEntry => ({ kind: 'batch', sequence: toSequence(sequence), batch });

const sequences = (records: readonly LogRecord[]): number[] => records.map(({ sequence }) => sequence);

/** Returns a log segment with two groups of two records each. */
function segment(): SimulatedSegment {
  const file = new SimulatedSegment({ segment: 1, salt: 7, previousBytes: 0 });
  file.write('base', 1, []);
  file.write('records', 1, [append(1), append(2)]);
  file.write('records', 1, [append(3), append(4)]);
  return file;
}

describe('a simulated write-ahead log segment', () => {
  it('returns the written records in order', () => {
    const file = segment();
    expect(file.records).toBe(4);
    expect(file.greatestSequence).toBe(4);
    expect(file.scan()).toMatchObject({ verdict: 'clean', validBytes: file.bytes });
    expect(sequences(file.scan().records)).toEqual([1, 2, 3, 4]);
  });

  it('detects every single-bit flip in headers and records', () => {
    const verdicts = { clean: 0, 'torn-tail': 0, corrupt: 0 };
    const hit = new Set<string>();
    for (let bit = 0; bit < segment().bytes * 8; bit++) {
      const file = segment();
      const entry = file.flip(() => bit);
      hit.add(entry?.kind === 'batch' ? String(entry.sequence) : 'header');
      const { verdict, records } = file.scan();
      verdicts[verdict]++;
      expect(file.wasWritten(records)).toBe(true);
      expect(records.length).toBeLessThan(4);
    }
    expect(verdicts.clean).toBe(0);
    expect(verdicts.corrupt).toBeGreaterThan(verdicts['torn-tail']);
    expect([...hit].sort()).toEqual(['1', '2', '3', '4', 'header']);
  });

  it('can tell whether a list of records matches what was written to it, or has altered or missing records', () => {
    const file = segment();
    const written = file.scan().records;
    file.flip(() => 0);
    expect(file.wasWritten(written)).toBe(true);
    expect(file.wasWritten(written.slice(1))).toBe(false);
    expect(file.wasWritten(written.map((record) => ({ ...record, sequence: 9 })))).toBe(false);
    expect(file.wasWritten(written.map((record) => ({ ...record, payload: Uint8Array.of(0, 0, 0) })))).toBe(false);
  });
});

describe('the simulated write-ahead log', () => {
  it('after a crash keeps synced records, loses queued ones, and may tear the write in progress', () => {
    const seen = new Set<string>();
    for (let seed = 0; seed < 60; seed++) {
      const disk = new SimulatedLog(seed);
      disk.waiting.push(append(1));
      disk.begin();
      disk.complete();
      disk.waiting.push(append(2));
      disk.begin();
      disk.waiting.push(append(3));
      const { survived, lost, torn } = disk.crash(new Random(seed), 1);
      const { records, tornTail } = disk.read();
      expect(sequences(records)).toEqual(survived.length > 0 ? [1, 2] : [1]);
      expect(tornTail).toBe(torn.length > 0);
      expect(lost.length + survived.length).toBe(2);
      expect(disk.read().tornTail).toBe(false);
      seen.add(survived.length > 0 ? 'survived' : tornTail ? 'torn' : 'lost');
    }
    expect([...seen].sort()).toEqual(['lost', 'survived', 'torn']);
  });

  it('deletes a file only when all of its records are obsolete', () => {
    const disk = new SimulatedLog(1);
    disk.waiting.push(append(1));
    disk.begin();
    disk.complete();
    disk.rotate([append(5)]);
    disk.dropBelow(0);
    expect(sequences(disk.read().records)).toEqual([1, 5]);
    disk.dropBelow(1);
    expect(sequences(disk.read().records)).toEqual([5]);
  });
});
