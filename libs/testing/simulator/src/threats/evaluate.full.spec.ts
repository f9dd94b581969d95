import { ATTACKS } from './attacks';
import { attackFigures, framedBy, tryOut, type Outcome } from './evaluate';
import { BENIGN_FAULTS } from './benign-faults';

/**
 * The random seed. The test runs one simulation per scenario. Neither this seed nor the attack strengths that the test
 * chooses were used to tune the detectors. `npx nx run threat-detection:evaluate` runs all simulations.
 */
const SEED = 5_003;
const middle = (strengths: readonly number[]): number => strengths[strengths.length >> 1] ?? 0;
const corpus: Outcome[] = [];

describe.each([...ATTACKS, ...BENIGN_FAULTS])('the simulated threat detection scenario "$name"', (scenario) => {
  let outcome: Outcome;

  beforeAll(() => {
    const [members] = scenario.members;
    outcome = tryOut(scenario, middle(scenario.fresh), SEED, members === undefined ? {} : { members });
    corpus.push(outcome);
  });

  it('violates no invariant, and gets no honest member accused', () => {
    expect(outcome.trace.violations).toEqual([]);
    expect(framedBy(outcome)).toEqual([]);
  });

  it(scenario.truth === undefined ? 'raises no false alarm' : 'is detected and classified correctly', () => {
    const { truth, also } = scenario;
    const kinds = new Set(outcome.reports.map(({ threat }) => threat.kind));
    const expected = truth === undefined ? [] : [truth];
    expect([...kinds].filter((kind) => !also.includes(kind) || kind === truth)).toEqual(expected);
  });
});

it('threat detection reports every simulated attack within five seconds', () => {
  const figures = attackFigures(corpus);
  expect(figures.map(({ name, recall, precision }) => [name, recall, precision])).toEqual(
    ATTACKS.map(({ name }) => [name, 1, 1]),
  );
  for (const { detectP95Ms } of figures) expect(detectP95Ms).toBeLessThanOrEqual(5_000);
});
