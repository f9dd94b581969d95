import { liar, patch, seeds, test } from './build.mjs';

/** @import { Mutant } from '../types' */

const SPEC = 'simulator/attack/slow-suppliers.gate';
const REQUESTS = 'member/transfer/part-requests';

/**
 * Mutants of the rules that prevent one slow supplier of state or decisions from slowing down catch-up.
 *
 * @type {readonly Mutant[]}
 */
export const SLOW_SUPPLIERS = [
  {
    name: 'silent-supplier-never-asked-again',
    section: '10',
    rule: 'A supplier whose response was lost is asked again.',
    patches: [patch(REQUESTS, 'pace.onLost();', 'source.availableAt = Infinity;')],
    killers: [
      test(
        SPEC,
        'returns to honest peers after temporary message loss, even though the Byzantine peer keeps slowly sending valid state chunks',
      ),
    ],
  },
  {
    name: 'parts-reserved-for-good',
    section: '10',
    rule: 'An overdue part of the state is also requested from the next supplier.',
    patches: [patch(REQUESTS, 'now - askedAt < RESERVED_TICKS', 'askedAt >= 0')],
    killers: [test(SPEC, 'is not delayed by a Byzantine member that keeps sending the same valid piece of the state')],
  },
  {
    name: 'liars-occupy-all-requests',
    section: '10',
    rule: 'At least f + 1 suppliers are asked for parts at a time.',
    patches: [patch(REQUESTS, 'Math.max(REQUESTS_MAX, this.faultsMax + 1)', 'REQUESTS_MAX')],
    killers: [test(REQUESTS)],
  },
  {
    name: 'slow-state-never-left',
    section: '10',
    rule: 'A state that only a slow supplier serves is abandoned for a newer state.',
    patches: [patch('member/transfer/snapshot-fetch', 'transfer.slowTicks++;', 'transfer.slowTicks = 0;')],
    killers: [test(SPEC, 'abandons an outdated state that only a slow Byzantine member offers')],
  },
  {
    name: 'any-progress-stops-fetching',
    section: '10',
    rule: 'A member that is far behind keeps fetching decisions, even while single decisions arrive.',
    patches: [patch('member/transfer/decided-fetch', 'this.request === undefined ? farAhead : []', '[]')],
    killers: [test(SPEC, "is not slowed to the Byzantine peer's rate of one decision per retry interval")],
  },
  {
    name: 'slow-supplier-gets-every-turn',
    section: '10',
    rule: 'Each supplier of decisions gets an equal share of the time, not an equal number of requests.',
    patches: [patch('member/transfer/decided-fetch', 'Math.max(1, this.context.at - since)', '1')],
    killers: [test(SPEC, 'is not delayed by one peer that responds slowly')],
  },
  {
    name: 'late-decisions-cause-no-back-off',
    section: '10',
    rule: 'The timeout grows when a range arrives after its probe was sent.',
    patches: [patch('member/transfer/decided-fetch', 'this.backoff.grow();', '')],
    killers: [test('member/transfer/catch-up', 'requests few decisions twice if each takes 400 ms to arrive')],
  },
  {
    name: 'distance-shortens-ranges',
    section: '10',
    rule: 'A range that arrives late, but quickly, does not shorten the next one.',
    patches: [patch('member/transfer/fetch-backoff', 'this.ticks, this.measuredLength', 'this.ticks')],
    killers: [
      test('member/transfer/catch-up', 'requests whole ranges on a fast link with a round trip of 1000 ms'),
      test(
        'simulator/scenarios/distant-catch-up.gate',
        'a distant member catches up after a restart while the others keep deciding',
      ),
    ],
  },
  {
    name: 'silent-supplier-keeps-its-range',
    section: '10',
    rule: 'A range is given up when a probe overtakes it.',
    patches: [patch('member/transfer/decided-fetch', 'if (isProbed) this.through = sequence;', '')],
    killers: [test('member/transfer/catch-up', 'leaves a silent peer after one tick')],
  },
  {
    name: 'lost-range-causes-back-off',
    section: '10',
    rule: 'The timeout shrinks when a probe overtakes a range quickly.',
    patches: [patch('member/transfer/decided-fetch', 'this.request?.probeTicks ?? ', '')],
    killers: [
      test(
        'member/transfer/catch-up',
        'keeps a short timeout on a fast link that loses decisions, although one peer is silent',
      ),
      seeds(100, ['wait'], {
        ...liar(1, 'false-status'),
        // The small window makes the lagging member reject decisions that arrive out of order.
        checkpointInterval: 2,
        windowSize: 4,
        durationMs: 1000,
        workload: {
          clients: 1,
          envelopes: 100,
          requestsMax: 1,
          duplicateRate: 0,
          reuseRate: 0,
          shortDeadlineRate: 0,
          gatewayRate: 0,
        },
        faults: [{ kind: 'crash', atMs: 20, member: 0, point: 'now', downMs: 900 }],
      }),
    ],
  },
  {
    name: 'liar-causes-back-off',
    section: '10',
    rule: 'The silence of f suppliers does not delay the request to another.',
    patches: [patch('member/transfer/decided-fetch', 'hasNew && ', 'false && ')],
    killers: [
      test(
        'member/transfer/catch-up',
        'asks an honest peer at once, although a silent peer has long claimed to be ahead',
      ),
    ],
  },
  {
    name: 'range-has-no-deadline',
    section: '10',
    rule: 'A supplier cannot hold a range by staying just within a long timeout.',
    patches: [patch('member/transfer/decided-fetch', '> REQUEST_TICKS_MAX', '> Infinity')],
    killers: [
      test('member/transfer/catch-up', 'leaves a peer that stays just within the timeout that an outage has caused'),
    ],
  },
  {
    name: 'dropped-decisions-awaited-from-a-liar',
    section: '10',
    rule: 'A member starts a state transfer if decisions that honest members have dropped arrive too slowly.',
    patches: [patch('member/transfer/catch-up', 'if (this.slowTicks > ticksMax) return true;', '')],
    killers: [test(SPEC, 'switches to state transfer if only the Byzantine peer still has the decisions')],
  },
];
