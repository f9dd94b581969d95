import { blsGroup } from '@concordat/threshold';
import { nativeBlsGroup } from './native-group';

const ORDER = blsGroup.order;

it.each([0n, 1n, 2n, ORDER - 1n, ORDER, ORDER + 5n, -3n, 0x1234567890abcdefn ** 3n])(
  'the native and JavaScript BLS libraries get the same result when multiplying the base point by a scalar (%i)',
  (scalar) => {
    for (const scale of ['scale', 'scalePublic'] as const) {
      const [native, portable] = [nativeBlsGroup, blsGroup].map((group) => group[scale](group.base, scalar));
      expect(native?.equals(portable!)).toBe(true);
      if (portable!.is0()) continue;
      expect(nativeBlsGroup.encode(native!)).toEqual(blsGroup.encode(portable!));
      expect(blsGroup.equal(nativeBlsGroup[scale](native!, 7n), blsGroup[scale](portable!, 7n))).toBe(true);
    }
  },
);
