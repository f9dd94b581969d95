import { resolve } from 'node:path';
import { planOf } from '../plan.mjs';
import { findSpecs, tierOf } from '../specs.mjs';
import type { Step } from '../types';

const SETTING = { reporter: 'reporter.cjs', node: '24.0.0', hasVectors: false };
const specsOf = (steps: readonly Step[]) => steps.flatMap(({ specs = [] }) => specs).sort();
const usesCurrentBroker = ({ command }: Step) => command.includes('scripts/with-current-broker.mjs');
const specs = findSpecs(resolve(__dirname, '../../..'));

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
    const { quick, gate, full } = planOf(specs, SETTING);
    expect(specs).toContain('tools/checks/src/plan.spec.ts');
    const steps = [...gate, ...Object.values(full).flat()];
    expect(specsOf(steps.filter((step) => !usesCurrentBroker(step)))).toEqual(specs);
    expect(specsOf([...quick, ...gate])).toEqual(specs.filter((spec) => tierOf(spec) !== 'full'));
  });

  it('repeats the suites of the NATS library and of the broker with a current NATS server', () => {
    const repeated = specsOf(Object.values(planOf(specs, SETTING).full).flat().filter(usesCurrentBroker));
    const ofLibrary = specs.filter((spec) => spec.startsWith('libs/platform/nats/'));
    expect(repeated).toEqual(expect.arrayContaining([...ofLibrary, 'e2e/src/broker-servers.spec.ts']));
  });

  it.each(['libs/platform/nats/', 'e2e/src/broker-servers.spec.ts'])(
    'throws if a suite for the current NATS server has moved (%s)',
    (path) => {
      const others = specs.filter((spec) => !spec.startsWith(path));
      expect(() => planOf(others, SETTING)).toThrow(`there is no spec at ${path}`);
    },
  );

  it.each(['other/a.spec.ts', 'other/a.gate.spec.ts'])(
    'throws for a test file in a directory that no run covers (%s)',
    (spec) => {
      expect(() => planOf([spec], SETTING)).toThrow(`no test run includes ${spec}`);
    },
  );
});
