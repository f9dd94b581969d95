import { pooledBytes } from './pooled-bytes';

describe('pooledBytes', () => {
  it('returns zeroed arrays that never overlap, also across several buffers', () => {
    const lengths = Array.from({ length: 250 }, (_, index) => (index * 37) % 5_000);
    const arrays = lengths.map((length, index) => {
      const bytes = pooledBytes(length);
      expect(bytes.some((byte) => byte !== 0)).toBe(false);
      return bytes.fill(index + 1);
    });
    expect(arrays.map(({ length }) => length)).toEqual(lengths);
    expect(arrays.filter((bytes, index) => bytes.some((byte) => byte !== index + 1))).toEqual([]);
  });

  it('still works after a length that is not a number', () => {
    expect(pooledBytes(NaN)).toHaveLength(0);
    expect(pooledBytes(100)).toHaveLength(100);
  });
});
