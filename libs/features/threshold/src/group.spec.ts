import { blsGroup, ristrettoGroup, type Group } from './group';

const groups: Group<unknown>[] = [blsGroup, ristrettoGroup];

it.each(groups)('$name: batch encoding equals encoding each point, including the identity', (group) => {
  const points = Array.from({ length: 24 }, (_, at) => group.scale(group.base, BigInt(at) ** 9n));
  expect(group.isIdentity(points[0])).toBe(true);
  expect(group.encodeAll(points)).toEqual(points.map((point) => group.encode(point)));
  expect(group.encodeAll([])).toEqual([]);
});

it.each(groups)('$name: precomputation does not change the result of scalar multiplication', (group) => {
  const [prepared, plain] = [0, 1].map(() => group.scale(group.base, 12345n));
  group.prepare(prepared);
  for (const scalar of [1n, 77n, group.order - 1n, group.order / 3n])
    for (const scale of ['scale', 'scalePublic'] as const)
      expect(group.equal(group[scale](prepared, scalar), group[scale](plain, scalar))).toBe(true);
});

it.each(groups)('$name: multi-scalar multiplication equals the sum of the single products', (group) => {
  const scalars = [0n, 1n, -1n, 8n, 9n, group.order - 1n, group.order + 3n, group.order / 3n, 2n ** 128n - 1n];
  for (const count of [0, 1, scalars.length, 150]) {
    const terms = Array.from({ length: count }, (_, at) => ({
      point: group.scalePublic(group.base, BigInt(at % 7)),
      scalar: scalars[at % scalars.length]!,
    }));
    const sum = terms.reduce(
      (total, { point, scalar }) => group.add(total, group.scalePublic(point, scalar)),
      group.zero,
    );
    expect(group.equal(group.sumPublic(terms), sum)).toBe(true);
  }
});
