import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { acceptedByFlags } from './ed25519';
import { main } from './main';
import { resultTable, runSuite, type Suite } from './suite';

const numbers = (
  implementations: Suite<number>['implementations'],
  expected: Suite<number>['expected'],
): Suite<number> => ({
  name: 'even numbers',
  implementations,
  cases: [1, 2, 3, 4],
  nameOf: String,
  expected,
});
const isEven = (asked: number): boolean => asked % 2 === 0;
const right = { name: 'right', accepts: isEven };

describe('the test vector runner', () => {
  it('counts accepted and rejected cases when all implementations give the expected result', () => {
    const result = runSuite(numbers([right, right], isEven));
    expect(result).toMatchObject({ cases: 4, accepted: 2, refused: 2, divergent: [] });
    expect(resultTable([result]).split('\n').at(-1)).toMatch(/^even numbers +right, right +4 +2 +2 +0$/);
  });

  it.each([
    ['one implementation gives a wrong result', [right, { name: 'lax', accepts: () => true }], isEven, 2],
    ['all implementations give the same wrong result', [right, right], (asked: number) => asked > 2, 2],
    [
      'implementations disagree on an unspecified case',
      [right, { name: 'strict', accepts: () => false }],
      () => undefined,
      2,
    ],
  ])('reports a divergence if %s', (_, implementations, expected, divergent) => {
    expect(runSuite(numbers(implementations, expected)).divergent).toHaveLength(divergent);
  });

  it('throws for a suite without cases', () =>
    expect(() => runSuite({ ...numbers([right], isEven), cases: [] })).toThrow('there are no cases'));
});

describe('the expected verdict for an Ed25519 test vector', () => {
  it.each([
    [[], true],
    [['low_order_component_A'], false],
    [['low_order_R', 'non_canonical_R'], false],
    [['low_order_component_R', 'low_order_residue'], false],
  ])(
    'is "accept" only if the vector is not flagged as a forbidden edge case (flags %j, accepted: %s)',
    (flags, accepted) => expect(acceptedByFlags(flags)).toBe(accepted),
  );

  it('cannot be computed if the vector has an unknown edge-case flag', () =>
    expect(() => acceptedByFlags(['new'])).toThrow('the flag new'));
});

it.each(['', join(tmpdir(), 'nothing-is-here')])(
  'the test vector runner fails with a one-line hint if its input directory is unset or missing (path: "%s")',
  (folder) => {
    const said = jest.spyOn(console, 'error').mockImplementation(() => undefined);
    expect(main(folder)).toBe(1);
    expect(said.mock.calls).toEqual([
      ['Set VECTORS_DIR to a directory with the test vectors that docs/testing.md lists.'],
    ]);
    said.mockRestore();
  },
);
