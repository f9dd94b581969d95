import { resolve } from 'node:path';
import { planOf } from '../plan.mjs';
import { findSpecs, tierOf } from '../specs.mjs';
import type { Step } from '../types';

const SETTING = { reporter: 'reporter.cjs', node: '24.0.0', hasVectors: false };
const specsOf = (steps: readonly Step[]) => steps.flatMap(({ specs = [] }) => specs).sort();

describe('the assignment of test files to test runs', () => {
  it.each([
    ['libs/core/protocol/src/a.spec.ts', 'quick'],
    ['libs/core/protocol/src/a.gate.spec.ts', 'gate'],
    ['apps/cli/src/a.full.spec.ts', 'full'],
    ['apps/cli/src/gate.spec.ts', 'quick'],
    ['e2e/src/a.spec.ts', 'full'],
    ['e2e/src/a.quick.spec.ts', 'quick'],
    ['e2e/browser/a.gate.spec.ts', 'gate'],
  ])('chooses the run from the file\'s directory and name suffix (%s: "%s" run)', (spec, tier) => {
    expect(tierOf(spec)).toBe(tier);
  });

  it('puts every test file either in the per-commit run or in exactly one part of the full run', () => {
    const specs = findSpecs(resolve(__dirname, '../../..'));
    const { quick, gate, full } = planOf(specs, SETTING);
    expect(specs).toContain('tools/checks/src/plan.spec.ts');
    expect(specsOf([...gate, ...Object.values(full).flat()])).toEqual(specs);
    expect(specsOf([...quick, ...gate])).toEqual(specs.filter((spec) => tierOf(spec) !== 'full'));
  });

  it.each(['other/a.spec.ts', 'other/a.gate.spec.ts'])(
    'throws for a test file in a directory that no run covers (%s)',
    (spec) => {
      expect(() => planOf([spec], SETTING)).toThrow(`no test run includes ${spec}`);
    },
  );
});
