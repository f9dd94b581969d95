import { resolve } from 'node:path';
import { checksOf } from '../full-plan.mjs';
import { gatePlanOf } from '../gate-plan.mjs';
import { findSpecs, tierOf } from '../specs.mjs';
import type { Step } from '../types';

const SETTING = { reporter: 'reporter.cjs', hasVectors: false, sharesSwarm: () => false };
const specsOf = (steps: readonly Step[]) => steps.flatMap(({ specs = [] }) => specs).sort();
const specs = findSpecs(resolve(__dirname, '../../..'));
const specsInGroups = (isWanted: (group: string) => boolean) =>
  checksOf(specs, [], SETTING).flatMap(({ group, spec }) => (isWanted(group) ? (spec ?? []) : []));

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

  it('runs every test file exactly once', () => {
    const { quick, gate } = gatePlanOf(specs, SETTING);
    expect(specs).toContain('tools/checks/src/plans.spec.ts');
    expect([...specsOf([...quick, ...gate]), ...specsInGroups((group) => group !== 'current-nats')].sort()).toEqual(
      specs,
    );
    expect(specsOf([...quick, ...gate])).toEqual(specs.filter((spec) => tierOf(spec) !== 'full'));
  });

  it('runs the fixed schedules in the gate', () => {
    expect(specsOf(gatePlanOf(specs, SETTING).gate)).toContain('e2e/src/schedules/fixed-seeds.gate.spec.ts');
  });

  it('repeats the suites of the NATS library and of the broker with a current NATS server', () => {
    const ofLibrary = specs.filter((spec) => spec.startsWith('libs/platform/nats/'));
    expect(specsInGroups((group) => group === 'current-nats')).toEqual(
      expect.arrayContaining([...ofLibrary, 'e2e/src/broker-servers.spec.ts']),
    );
  });

  it.each(['libs/platform/nats/', 'e2e/src/broker-servers.spec.ts', 'e2e/acceptance/helm.spec.ts'])(
    'throws if a listed suite has moved (%s)',
    (path) => {
      const others = specs.filter((spec) => !spec.startsWith(path));
      expect(() => checksOf(others, [], SETTING)).toThrow(`there is no spec at ${path}`);
    },
  );

  it('throws for a test file in a directory that no run covers', () => {
    expect(() => gatePlanOf(['other/a.gate.spec.ts'], SETTING)).toThrow('no test run includes other/a.gate.spec.ts');
    expect(() => checksOf([...specs, 'other/a.spec.ts'], [], SETTING)).toThrow('no test run includes other/a.spec.ts');
  });
});
