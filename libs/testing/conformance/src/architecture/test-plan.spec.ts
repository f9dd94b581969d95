import { LONG_UNITS, planTests, QUICK } from '../../test-plan.mjs';

const NAMED = [
  'e2e/src/interface.spec.ts',
  'e2e/src/clients.spec.ts',
  'e2e/src/orchestrator.spec.ts',
  'e2e/src/released-data.spec.ts',
  ...LONG_UNITS,
];
const plan = (specs: readonly string[], read = (): string => '') => planTests([...NAMED, ...specs], read);

describe('which tests run when', () => {
  it('units are in the quick test, end-to-end suites in the longer part unless they are named', () => {
    const { quick, longer } = plan([
      'libs/platform/new/src/a/b.spec.ts',
      'e2e/src/new.spec.ts',
      'e2e/browser/new.spec.ts',
    ]);
    expect(quick).toEqual({ unit: ['libs/platform/new/src/a/b.spec.ts'], e2e: NAMED.slice(0, 4) });
    expect(longer).toEqual({
      pure: LONG_UNITS.filter((spec) => /core|features|simulator/.test(spec)),
      unit: LONG_UNITS.filter((spec) => !/core|features|simulator/.test(spec)),
      e2e: ['e2e/src/new.spec.ts'],
      browser: ['e2e/browser/new.spec.ts'],
    });
  });

  it('specs that only compute are a kind of their own in the quick test', () => {
    const specs = ['libs/core/new/src/a.spec.ts', 'libs/testing/simulator/src/a.spec.ts'];
    const { quick } = plan([...specs, 'libs/testing/conformance/src/a.spec.ts']);
    expect(quick).toMatchObject({ pure: specs, unit: ['libs/testing/conformance/src/a.spec.ts'] });
  });

  it('one that does less in the quick test runs once more in full', () => {
    const { quick, longer } = plan(['apps/new/src/a.spec.ts'], () => `process.env['${QUICK}'] ? 1 : 9`);
    expect(quick['unit']).toEqual(['apps/new/src/a.spec.ts']);
    expect(longer['unit']).toContain('apps/new/src/a.spec.ts');
  });

  it.each(['tools/new.spec.ts', 'libs/core/new/a.spec.ts'])(
    'none is left out: %s is in no folder that is run',
    (spec) => expect(() => plan([spec])).toThrow(`no part of the tests runs ${spec}`),
  );

  it('what is named has to be there', () => expect(() => planTests([], () => '')).toThrow('interface.spec.ts'));
});
