import { SCRATCH_BYTES_MAX, ScratchBuffer } from './scratch-buffer';

it('a scratch buffer reuses its memory for allocations within its size limit, and uses temporary memory for larger ones', () => {
  const { take } = new ScratchBuffer();
  expect(take(10)).toHaveLength(10);
  const { buffer } = take(SCRATCH_BYTES_MAX);
  expect(buffer.byteLength).toBe(SCRATCH_BYTES_MAX);
  expect(take(SCRATCH_BYTES_MAX + 1)).toHaveLength(SCRATCH_BYTES_MAX + 1);
  expect(take(10).buffer).toBe(buffer);
});
