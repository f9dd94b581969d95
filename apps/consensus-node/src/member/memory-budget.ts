import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { type Problem } from '@concordat/service';

const MIB = 2 ** 20;
/** The memory of a busy member without its shared state, and for each byte of that state (docs/operating/capacity.md). */
const BASE_BYTES = 512 * MIB;
const PER_STATE_BYTE = 3;
/** The part of that memory that is in Node's heap, which has its own limit. The pages are outside the heap. */
const BASE_HEAP_BYTES = 128 * MIB;
const HEAP_PER_STATE_BYTE = 0.5;

/** The memory that a member may use, and the limit of its heap. */
export interface MemoryBounds {
  readonly bytes: number;
  readonly heapBytes: number;
}

/** Returns the bounds of this process. Without a limit in its control group, that is the machine's memory. */
export const processMemory = (): MemoryBounds => ({
  // Depending on its version, Node.js reports no limit as undefined, 0 or a huge number.
  bytes: Math.min(totalmem(), process.constrainedMemory() || Infinity),
  heapBytes: getHeapStatistics().heap_size_limit,
});

const mebibytes = (bytes: number): number => Math.ceil(bytes / MIB);

/** Returns the largest shared state that fits into the bounds beside the idempotency records, in whole MiB. */
export function stateBytesMax({ bytes, heapBytes }: MemoryBounds, recordBytes: number): number {
  const fitting = Math.min((bytes - BASE_BYTES) / PER_STATE_BYTE, (heapBytes - BASE_HEAP_BYTES) / HEAP_PER_STATE_BYTE);
  return Math.max(0, Math.floor((fitting - recordBytes) / MIB)) * MIB;
}

/** Reports a limit `bytes` up to which this member could not store the shared state. */
export function memoryProblems(bounds: MemoryBounds, limitBytes: number, recordBytes: number): Problem[] {
  const fitting = stateBytesMax(bounds, recordBytes);
  if (limitBytes <= fitting) return [];
  const bytes = BASE_BYTES + PER_STATE_BYTE * (limitBytes + recordBytes);
  const heapBytes = BASE_HEAP_BYTES + HEAP_PER_STATE_BYTE * (limitBytes + recordBytes);
  const remedies = [
    ...(bytes > bounds.bytes ? [`give it ${mebibytes(bytes)} MiB in place of ${mebibytes(bounds.bytes)} MiB`] : []),
    ...(heapBytes > bounds.heapBytes ? [`set NODE_OPTIONS=--max-old-space-size=${mebibytes(heapBytes)}`] : []),
  ];
  const message = `the limit 'bytes' lets the shared state grow to ${mebibytes(limitBytes)} MiB, but this member has memory for ${mebibytes(fitting)} MiB: ${remedies.join(' and ')}, or lower the limit with \`concordat state limits --bytes\``;
  return [{ code: 'limit_exceeds_memory', message }];
}
