import { patch, test } from './build.mjs';

const SWARM = 'simulator/attack/quiet-swarm';

/** Mutants of the quiet interval. */
export const QUIET = [
  {
    name: 'quiet-interval-under-load',
    section: '10.1',
    rule: 'A member with work ignores the quiet interval that a peer announces.',
    patches: [patch('member/quiet-mode', '? Infinity : this.endedAt', '? Infinity : Infinity')],
    killers: [
      test(
        SWARM,
        "does not delay detecting a member's crash if that member alone announced the mode while the cluster was busy",
      ),
    ],
  },
  {
    name: 'quiet-interval-unbounded',
    section: '10.1',
    rule: 'A STATUS announces at most 1 s.',
    patches: [patch('protocol/messages/catch-up-codec', ' || intervalMs > QUIET_INTERVAL_MS', '')],
    killers: [
      test(
        'protocol/messages/codec.gate',
        'rejects a status message whose idle heartbeat interval is outside 1 to 1,000 ms',
      ),
    ],
  },
  {
    name: 'quiet-interval-before-migration',
    section: '10.1',
    rule: 'A member announces no quiet interval before a migration.',
    patches: [patch('member/quiet-mode', 'isServed(context.committee.table) &&', '')],
    killers: [test(SWARM, 'is not used before a migration')],
  },
];
