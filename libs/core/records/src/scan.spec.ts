import * as fc from 'fast-check';
import { encodeGroup, GROUP_HEADER_BYTES, type GroupPosition, type LogRecord } from './group';
import { scanSegment } from './scan';

// The tests run thousands of cases. The timeout is generous, to allow for busy machines.
jest.setTimeout(120_000);

const SEGMENT = 3;
const SALT = 0x1234_5678_9abc;

interface Written {
  readonly bytes: Uint8Array;
  /** The start offset of each group of records, followed by the end offset of the last group. */
  readonly offsets: readonly number[];
  readonly records: readonly (readonly LogRecord[])[];
}

/**
 * Builds a log file from groups of records, as if each group had been written after the previous group was synced to
 * disk.
 */
function write(groups: readonly (readonly LogRecord[])[], overrides: Partial<GroupPosition> = {}): Written {
  const parts: Uint8Array[] = [];
  const offsets = [0];
  for (const records of groups) {
    const durableOffset = offsets.at(-1)!;
    const role = durableOffset === 0 ? 'base' : 'records';
    const place = { role, segment: SEGMENT, salt: SALT, durableOffset, previousBytes: 0, oldestSegment: 1 } as const;
    const part = encodeGroup({ ...place, ...overrides }, records);
    parts.push(part);
    offsets.push(durableOffset + part.length);
  }
  return { bytes: Uint8Array.from(parts.flatMap((part) => [...part])), offsets, records: groups };
}

const record = (sequence: number, ...payload: number[]): LogRecord => ({
  kind: 1,
  sequence,
  payload: Uint8Array.from(payload),
});
const plain = (records: readonly LogRecord[]): unknown[] => records.map((r) => ({ ...r, payload: [...r.payload] }));

const FILE = write([[], [record(1, 1, 2, 3), record(2)], [record(3, 0xf5, 0x43, 0x4c, 0x01)], [record(4, 9)]]);

function flipped(bytes: Uint8Array, bit: number): Uint8Array {
  const damaged = bytes.slice();
  damaged[bit >> 3]! ^= 1 << (bit & 7);
  return damaged;
}

describe('scanning a log file for checksummed groups of records', () => {
  it('reads all records of an intact log file', () => {
    const scan = scanSegment(FILE.bytes, { segment: SEGMENT, durableBytes: 'all' });
    expect(scan).toMatchObject({ verdict: 'clean', validBytes: FILE.bytes.length });
    expect(scan.groups.map(({ offset }) => offset)).toEqual(FILE.offsets.slice(0, -1));
    expect(plain(scan.records)).toEqual(plain(FILE.records.flat()));
  });

  it('reports a bit flip as a torn write in the last record group, and as corruption elsewhere', () => {
    const lastOffset = FILE.offsets.at(-2)!;
    for (let bit = 0; bit < FILE.bytes.length * 8; bit++) {
      const hit = FILE.offsets.findLast((offset) => offset <= bit >> 3);
      const scan = scanSegment(flipped(FILE.bytes, bit), { segment: SEGMENT });
      expect(scan).toMatchObject({
        verdict: hit === lastOffset ? 'torn-tail' : 'corrupt',
        badOffset: hit,
        validBytes: hit,
      });
    }
  });

  it('reports any bit flip as corruption, never as a torn write, if the whole file is known to have been synced', () => {
    for (let bit = 0; bit < FILE.bytes.length * 8; bit++) {
      for (const durableBytes of ['all', FILE.bytes.length] as const) {
        const scan = scanSegment(flipped(FILE.bytes, bit), { segment: SEGMENT, durableBytes });
        expect(scan.verdict).toBe('corrupt');
      }
    }
  });

  it('returns only complete record groups from a file truncated at any length', () => {
    for (let length = 0; length <= FILE.bytes.length; length++) {
      const whole = FILE.offsets.filter((offset) => offset <= length).length - 1;
      const scan = scanSegment(FILE.bytes.subarray(0, length), { segment: SEGMENT });
      expect(scan.validBytes).toBe(FILE.offsets[whole]);
      expect(scan.verdict).toBe(FILE.offsets[whole] === length ? 'clean' : 'torn-tail');
      expect(plain(scan.records)).toEqual(plain(FILE.records.slice(0, whole).flat()));
      const known = scanSegment(FILE.bytes.subarray(0, length), {
        segment: SEGMENT,
        durableBytes: FILE.bytes.length,
      });
      expect(known.verdict).toBe(length === FILE.bytes.length ? 'clean' : 'corrupt');
    }
  });

  it("reports a damaged group as corruption if the next group's header shows it was synced, even if that next group is torn", () => {
    const start = FILE.offsets.at(-2)!;
    const torn = FILE.bytes.slice(0, start + GROUP_HEADER_BYTES);
    expect(scanSegment(torn, { segment: SEGMENT })).toMatchObject({ verdict: 'torn-tail', badOffset: start });
    torn[start - 1]! ^= 1;
    expect(scanSegment(torn, { segment: SEGMENT })).toMatchObject({
      verdict: 'corrupt',
      badOffset: FILE.offsets.at(-3),
    });
  });

  it('reports a zeroed group as a torn write, not as corruption, if nothing later in the file proves it was synced', () => {
    const { bytes, offsets } = write([[], [record(1, 1)], [record(2, 2)]], { durableOffset: 0 });
    expect(scanSegment(bytes, { segment: SEGMENT }).verdict).toBe('clean');
    bytes.fill(0, offsets[1], offsets[2]);
    expect(scanSegment(bytes, { segment: SEGMENT })).toMatchObject({ verdict: 'torn-tail', badOffset: offsets[1] });
  });

  it('treats zeros after the last record group as a torn write', () => {
    const longer = new Uint8Array(FILE.bytes.length + 4096);
    longer.set(FILE.bytes);
    expect(scanSegment(longer, { segment: SEGMENT })).toMatchObject({
      verdict: 'torn-tail',
      validBytes: FILE.bytes.length,
    });
  });

  it("is not fooled by a payload that imitates a group header without knowing the file's salt", () => {
    const place = { role: 'records', segment: SEGMENT, previousBytes: 0, oldestSegment: 1 } as const;
    const hidden = encodeGroup({ ...place, salt: SALT + 1, durableOffset: GROUP_HEADER_BYTES + 1 }, []);
    const { bytes } = write([[], [{ kind: 1, sequence: 1, payload: hidden }]]);
    const torn = bytes.subarray(0, -1);
    expect(scanSegment(torn, { segment: SEGMENT })).toMatchObject({
      verdict: 'torn-tail',
      badOffset: GROUP_HEADER_BYTES,
    });
    const known = encodeGroup({ ...place, salt: SALT, durableOffset: GROUP_HEADER_BYTES + 1 }, []);
    const forged = write([[], [{ kind: 1, sequence: 1, payload: known }]]).bytes.subarray(0, -1);
    expect(scanSegment(forged, { segment: SEGMENT }).verdict).toBe('corrupt');
  });

  it('reports corruption if the file carries an unexpected log segment number, or lacks its first group', () => {
    expect(scanSegment(FILE.bytes, { segment: SEGMENT + 1 })).toMatchObject({ verdict: 'corrupt', badOffset: 0 });
    const headless = FILE.bytes.subarray(FILE.offsets[1]);
    expect(scanSegment(headless, { segment: SEGMENT })).toMatchObject({ verdict: 'corrupt', badOffset: 0 });
  });

  it('finishes scanning 4 MiB of incomplete group headers', () => {
    const header = FILE.bytes.subarray(FILE.offsets[3], FILE.offsets[3]! + GROUP_HEADER_BYTES - 1);
    const hostile = new Uint8Array(4 << 20);
    for (let at = 0; at + header.length < hostile.length; at += header.length) hostile.set(header, at);
    expect(scanSegment(hostile, { segment: SEGMENT })).toMatchObject({ verdict: 'torn-tail', validBytes: 0 });
  });

  it('never throws on random damage, and returns only the intact prefix of the records', async () => {
    const edit = fc.record({ at: fc.nat(FILE.bytes.length - 1), value: fc.nat(255) });
    await fc.assert(
      fc.property(fc.array(edit, { minLength: 1, maxLength: 12 }), fc.nat(FILE.bytes.length), (edits, length) => {
        const damaged = FILE.bytes.slice();
        for (const { at, value } of edits) damaged[at] = value;
        const scan = scanSegment(damaged.subarray(0, length), { segment: SEGMENT });
        expect(FILE.offsets).toContain(scan.validBytes);
        const whole = FILE.offsets.indexOf(scan.validBytes);
        expect(plain(scan.records)).toEqual(plain(FILE.records.slice(0, whole).flat()));
      }),
    );
  });
});
