import { sequence } from '@concordat/protocol';
import { type SlotVoteKind } from '@concordat/replica-host';
import { DURATION_UNKNOWN } from '@concordat/records';
import { PhaseClock } from './phase-clock';

/** A vote or a decision for a sequence. A decision also lists how long each of its requests waited at this member. */
type Event = readonly [ms: number, kind: SlotVoteKind | 'decided', sequence: number, durationsMs?: readonly number[]];

function run(events: readonly Event[]) {
  let now = 0;
  const measured: string[] = [];
  const observe = (phase: string, seconds: number): number => measured.push(`${phase} ${Math.round(seconds * 1_000)}`);
  const clock = new PhaseClock({ phaseSeconds: { observe } as never }, () => now);
  for (const [ms, kind, at, durationsMs = []] of events) {
    now = ms;
    if (kind === 'decided')
      clock.onDecided({ sequence: sequence(at), outcomes: new Uint8Array(durationsMs.length) }, durationsMs);
    else clock.onVote(kind, at);
  }
  return { measured, underWay: clock.underWay };
}

const rows: readonly { name: string; events: readonly Event[]; measured: readonly string[]; underWay: number }[] = [
  {
    name: 'measures the waiting, prepare and commit phases of PBFT',
    events: [
      [10, 'prepare', 1],
      [13, 'commit', 1],
      [18, 'decided', 1, [9, 12, DURATION_UNKNOWN]],
    ],
    measured: ['waiting 4', 'prepare 3', 'commit 5'],
    underWay: 0,
  },
  {
    name: 'measures HotStuff phases by the votes for the following blocks',
    events: [
      [10, 'vote', 1],
      [12, 'vote', 2],
      [15, 'vote', 3],
      [19, 'decided', 1, [9]],
    ],
    measured: ['waiting 0', 'prepare 2', 'pre-commit 3', 'commit 4'],
    underWay: 2,
  },
  {
    name: 'restarts the measurement after a view change',
    events: [
      [10, 'prePrepare', 1],
      [11, 'commit', 1],
      [500, 'prepare', 1],
      [501, 'commit', 1],
      [503, 'decided', 1, [510]],
    ],
    measured: ['waiting 507', 'prepare 1', 'commit 2'],
    underWay: 0,
  },
  {
    name: 'measures nothing if the member did not vote in every phase',
    events: [
      [10, 'prepare', 1],
      [10, 'prepare', 2],
      [10, 'prepare', 3],
      [15, 'decided', 1, [DURATION_UNKNOWN]],
      [15, 'decided', 4, [3]],
    ],
    measured: [],
    underWay: 0,
  },
  {
    name: 'measures nothing for an empty batch',
    events: [
      [10, 'prepare', 1],
      [11, 'commit', 1],
      [12, 'decided', 1],
    ],
    measured: [],
    underWay: 0,
  },
];

it.each(rows)('the timer for consensus phase latency $name', ({ events, measured, underWay }) =>
  expect(run(events)).toEqual({ measured, underWay }),
);

it('the measurement of consensus phase latency tracks at most 4,096 undecided batches at a time', () => {
  const votes = Array.from({ length: 5_000 }, (_, index): Event => [index, 'prepare', index + 1]);
  expect(run(votes).underWay).toBe(4_096);
});

it('when a batch is decided in a single voting round, its prepare-phase latency is measured up to the decision', () => {
  const times = [10, 14];
  const clock = new PhaseClock({ phaseSeconds: { observe: () => undefined } as never }, () => times.shift()!);
  clock.onVote('prepare', 1);
  const block = { sequence: 1, outcomes: Uint8Array.of(0), certificate: { unanimous: true } };
  expect(clock.onDecided(block as never, [])).toEqual([{ phase: 'prepare', fromMs: 10, toMs: 14 }]);
});
