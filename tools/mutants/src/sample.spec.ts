import { sampleOf, shardOf } from '../sample.mjs';
import type { Mutant } from '../types';

const mutants: readonly Mutant[] = Array.from({ length: 100 }, (_, n) => ({
  name: `m${String(n)}`,
  section: '1',
  rule: 'a rule',
  patches: [{ file: `source-${String(n)}.ts`, find: 'a', replace: 'b' }],
  killers: [{ kind: 'test', file: `test-${String(n)}.spec.ts`, title: 'a test' }],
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

  it('puts each mutant into exactly one shard', () => {
    const all = ['1/3', '2/3', '3/3'].flatMap((shard) => shardOf(mutants, shard));
    expect([all.length, new Set(all).size]).toEqual([100, 100]);
  });

  it.each(['0/2', '3/2', '2'])('rejects the invalid shard %s', (shard) => {
    expect(() => shardOf(mutants, shard)).toThrow('must be K/N');
  });
});
