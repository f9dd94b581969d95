import { SCRATCH_BYTES_MAX, ScratchBuffer } from './scratch-buffer';

it('ScratchBuffer reuses its memory up to the limit, and does not keep a larger buffer', () => {
  const { take } = new ScratchBuffer();
  expect(take(10)).toHaveLength(10);
  const { buffer } = take(SCRATCH_BYTES_MAX);
  expect(buffer.byteLength).toBe(SCRATCH_BYTES_MAX);
  expect(take(SCRATCH_BYTES_MAX + 1)).toHaveLength(SCRATCH_BYTES_MAX + 1);
  expect(take(10).buffer).toBe(buffer);
});
