import { totalmem } from 'node:os';
import { memoryProblems, processMemory, stateBytesMax } from './memory-budget';

const GIB = 2 ** 30;
const messagesFor = (gibibytes: number, heap: number, limit: number, records = 0): string[] =>
  memoryProblems({ bytes: gibibytes * GIB, heapBytes: heap * GIB }, limit * GIB, records * GIB).map(
    ({ message }) => message,
  );

afterEach(() => jest.restoreAllMocks());

it.each([
  ['a laptop with the default limit', 8, 2, 1],
  ['a pod of the chart with the default limit', 4, 2, 1],
  ['a pod of an earlier chart with the limit of an upgraded swarm', 2, 1, 0.25],
])('reports no problem on %s', (_, gibibytes, heap, limit) => {
  expect(messagesFor(gibibytes, heap, limit)).toEqual([]);
});

it('names the memory that the limit needs', () => {
  expect(messagesFor(2, 1, 1)).toEqual([
    "the limit 'bytes' lets the shared state grow to 1024 MiB, but this member has memory for 512 MiB: give it 3584 MiB in place of 2048 MiB, or lower the limit with `concordat state limits --bytes`",
  ]);
});

it('counts the stored idempotency records', () => {
  expect(messagesFor(4, 2, 1, 0.125)).toEqual([]);
  expect(messagesFor(4, 2, 1, 0.25)).toEqual([expect.stringContaining('memory for 938 MiB: give it 4352 MiB')]);
});

it("names the flag if only Node's heap is too small", () => {
  expect(messagesFor(256, 4, 16)).toEqual([
    expect.stringContaining(': set NODE_OPTIONS=--max-old-space-size=8320, or'),
  ]);
});

it('has no room for a state if the member itself hardly fits', () => {
  expect(stateBytesMax({ bytes: GIB / 4, heapBytes: GIB }, 0)).toBe(0);
});

it.each([
  [GIB / 2, GIB / 2],
  [0, totalmem()],
  [undefined, totalmem()],
  [2 ** 64, totalmem()],
])('uses a control group that reports %s bytes as %i', (reported, bytes) => {
  jest.spyOn(process, 'constrainedMemory').mockReturnValue(reported!);
  expect(processMemory().bytes).toBe(bytes);
});
