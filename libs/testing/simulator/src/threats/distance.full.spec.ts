import { ATTACKS } from './attacks';
import { BENIGN_FAULTS } from './benign-faults';
import { watchTrace } from './evaluate';
import { recordTrace, type SwarmShape, type Trace } from './scenario';

function traceOf(name: string, shape: SwarmShape): Trace {
  const scenario = [...ATTACKS, ...BENIGN_FAULTS].find((each) => each.name === name);
  if (scenario === undefined) throw new Error(`there is no scenario "${name}"`);
  return recordTrace(scenario, scenario.fresh[0] ?? 0, 1, { members: 4, ...shape });
}

/** The first term ends after this time at the shorter distance. HotStuff then sends planned TIMEOUTs. */
const TERM_MS = 9_600;

const timeoutsIn = ({ observations }: Trace): number =>
  observations.filter(
    (each) => each.atMs < TERM_MS && each.kind === 'heard' && ['viewChange', 'timeout'].includes(each.message.kind),
  ).length;

describe.each([80, 160])('with %i ms between simulated members and default settings,', (distanceMs) => {
  it.each(['pbft', 'hotstuff'] as const)('membership changes cause no timeout and no threat (%s)', (engine) => {
    const trace = traceOf('two epoch changes', { engine, distanceMs });
    expect([trace.violations, timeoutsIn(trace), watchTrace(trace)]).toEqual([[], 0, []]);
  });

  it.each(['silent leader', 'censor'])('the members time out on a %s, and the monitor accuses it', (attack) => {
    const trace = traceOf(attack, { distanceMs });
    expect(timeoutsIn(trace)).toBeGreaterThan(0);
    expect([...new Set(watchTrace(trace).flatMap(({ threat }) => threat.members))]).toEqual(trace.liars);
  });
});
