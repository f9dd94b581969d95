import { sampleOf } from '../sample.mjs';
import type { Mutant } from '../types';

const mutants: readonly Mutant[] = Array.from({ length: 100 }, (_, n) => ({
  name: `m${String(n)}`,
  section: '1',
  rule: 'a rule',
  patches: [{ file: `source-${String(n)}.ts`, find: 'a', replace: 'b' }],
  killers: [{ kind: 'test', file: `test-${String(n)}.spec.ts` }],
}));
const sampled = (...changed: string[]): string[] => sampleOf(mutants, changed).map(({ name }) => name);

describe('the selection of mutants', () => {
  it('starts with the mutants whose source or test changed last', () => {
    expect(sampled('README.md', 'source-50.ts', 'test-13.spec.ts').slice(0, 3)).toEqual(['m50', 'm13', 'm0']);
  });

  it('has the same size whether no file or every file has changed', () => {
    expect(sampled()).toHaveLength(32);
    expect(sampled(...mutants.flatMap(({ patches }) => patches.map(({ file }) => file)))).toHaveLength(32);
  });
});
