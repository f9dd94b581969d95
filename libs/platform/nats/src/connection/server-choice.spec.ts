import { CALM_MS, GUESSES_MAX, ServerChoice, type Trouble } from './server-choice';

/**
 * A period of the simulation during which the state of the NATS servers is constant. The simulated process may still
 * switch servers during the period.
 */
interface Phase {
  readonly ms: number;
  /** The problem on each server. Servers without an entry are healthy. */
  readonly trouble?: Readonly<Record<string, Trouble>>;
  readonly scores: Readonly<Record<string, number>>;
  readonly isUnexplained?: boolean;
}

const STEP_MS = 250;
const HOUR_MS = 3_600_000;
const everywhere = (trouble: Trouble): Record<string, Trouble> => ({ a: trouble, b: trouble, c: trouble });
const EQUAL = { a: 3, b: 3, c: 3 };

/**
 * Simulates a process that prefers the NATS server `a`. Returns the switches that the process made between servers, and
 * how often it surveyed the servers to compare them.
 */
function run(phases: readonly Phase[], random = 0.5, start = 'a') {
  const choice = new ServerChoice({ own: 'a', surveyAfterMs: 1_000, guessAfterMs: 3_000, random: () => random });
  const switches: { atMs: number; to: string }[] = [];
  let current = start;
  let nowMs = 0;
  let surveys = 0;
  for (const { ms, trouble, scores, isUnexplained = false } of phases) {
    for (const endMs = nowMs + ms; nowMs < endMs; nowMs += STEP_MS) {
      const survey = choice.observe(nowMs, current, trouble?.[current]);
      if (survey === undefined) continue;
      surveys += 1;
      const to = choice.conclude(nowMs, current, survey, { scores: new Map(Object.entries(scores)), isUnexplained });
      if (to !== undefined) switches.push({ atMs: nowMs, to });
      current = to ?? current;
    }
  }
  return { switches, surveys, route: switches.map(({ to }) => to).join('') };
}

const CUT_OFF: Phase = { ms: 60_000, trouble: { a: 'cut-off' }, scores: { a: 1, b: 2, c: 3 } };

it.each<[string, readonly Phase[], string]>([
  ['does not switch while there is no problem', [{ ms: HOUR_MS, scores: { a: 1, b: 3 } }], ''],
  [
    'does not switch during a brief outage',
    [
      { ...CUT_OFF, ms: 1_000 },
      { ms: 60_000, scores: EQUAL },
    ],
    '',
  ],
  [
    'does not switch if no server reaches a quorum',
    [{ ms: HOUR_MS, trouble: everywhere('cut-off'), scores: EQUAL }],
    '',
  ],
  [
    'does not switch only because a peer reports a stall',
    [{ ms: HOUR_MS, trouble: everywhere('reported'), scores: EQUAL }],
    '',
  ],
  ['does not switch if no other server responds', [{ ...CUT_OFF, scores: { a: 0 }, isUnexplained: true }], ''],
  ['does not try a worse server', [{ ...CUT_OFF, scores: { a: 2, b: 1 }, isUnexplained: true }], ''],
  ['switches to the best server while its default one is worse', [CUT_OFF], 'c'],
  ['stays on a fallback server while its default server is down', [CUT_OFF, { ms: HOUR_MS, scores: {} }], 'c'],
  ['returns to its default server after it recovers', [CUT_OFF, { ms: 10_000, scores: EQUAL }], 'ca'],
  [
    'fails over to its default server if that ties with another for the best connectivity',
    [CUT_OFF, { ms: 3_000, trouble: { c: 'stalled' }, scores: { a: 2, b: 2, c: 1 } }],
    'ca',
  ],
])('a member choosing among NATS servers %s', (_, phases, route) => {
  expect(run(phases).route).toBe(route);
});

it('does not probe other NATS servers while the default server works', () => {
  expect(run([{ ms: HOUR_MS, scores: EQUAL }]).surveys).toBe(0);
});

it('a member switches back to its default NATS server if a reconnect left it on another, equally healthy server', () => {
  expect(run([{ ms: 10_000, scores: EQUAL }], 0.5, 'b').route).toBe('a');
});

it.each([
  [0, 1_000],
  [0.99, 2_000],
])('adds jitter to a server switch: the random number %d gives a delay of %d ms', (random, atMs) => {
  expect(run([CUT_OFF], random).switches).toEqual([{ atMs, to: 'c' }]);
});

it('a member that cannot reach its peers switches to a better-connected NATS server within about 5 s, even after an hour-long outage', () => {
  const outage = { ms: HOUR_MS, trouble: everywhere('cut-off'), scores: EQUAL };
  expect(run([outage, { ...CUT_OFF, ms: 5_250 }], 0.99).route).toBe('c');
});

describe('a consensus stall while all NATS servers appear equally healthy', () => {
  const stall: Phase = { ms: 10_000, trouble: everywhere('stalled'), scores: EQUAL, isUnexplained: true };

  it('makes a member switch NATS servers only a limited number of times, even if the stall keeps stopping and resuming', () => {
    const phases = Array.from({ length: 500 }, () => [stall, { ms: 1_000, scores: {} }]).flat();
    expect(run(phases).switches).toHaveLength(GUESSES_MAX);
  });

  it('makes a member that had reached its limit of server switches switch again, if a long healthy period preceded the stall', () => {
    const long = { ...stall, ms: HOUR_MS };
    expect(run([long, { ms: CALM_MS + 1_000, scores: {} }, long]).switches).toHaveLength(2 * GUESSES_MAX);
  });

  it("doubles a member's wait before it retries its default server, each time the stall recurs on that server", () => {
    const { switches } = run([{ ...stall, ms: 900_000, trouble: { a: 'stalled' } }], 0);
    const away = switches.flatMap(({ atMs, to }, index) =>
      to === 'a' ? [atMs - (switches[index - 1]?.atMs ?? 0)] : [],
    );
    expect(away).toEqual([60_000, 120_000, 240_000]);
  });
});
