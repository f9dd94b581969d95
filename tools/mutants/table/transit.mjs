import { patch, test } from './build.mjs';

const SWARM = 'simulator/scenarios/narrow-links';
const BURST = 'a burst is decided in time and with few resends at';

/** Mutants of the rules for messages in transit. */
export const TRANSIT = [
  {
    name: 'burst-not-held',
    section: '3.9',
    rule: 'A member holds the envelopes beyond its window.',
    patches: [patch('member/relay-window', 'return boundary > 0 ||', 'return true ||')],
    killers: [test('member/relay-window')],
  },
  {
    name: 'burst-held-at-epoch-end',
    section: '3.9',
    rule: 'A member holds no envelope once the epoch ends.',
    patches: [patch('member/relay-window', 'return boundary > 0 ||', 'return')],
    killers: [test('member/relay-window')],
  },
  {
    name: 'priorities-share-a-window',
    section: '3.9',
    rule: 'Each priority has its own window.',
    patches: [patch('member/relay', 'this.windows[envelope.summary.priority]', 'this.windows[0]')],
    killers: [test('member/relay-window')],
  },
  {
    name: 'size-extends-timeouts-freely',
    section: '3.9',
    rule: 'The size of the waiting envelopes justifies at most two timeouts.',
    patches: [patch('member/transit', 'bytes / bytesPerMs, maxMs,', 'bytes / bytesPerMs,')],
    killers: [test('member/transit')],
  },
  {
    name: 'allowance-exceeds-cap',
    section: '3.9',
    rule: 'The allowance never exceeds the cap on timeouts.',
    patches: [patch('member/transit', 'maxMs, viewChangeTimeoutMaxMs);', 'maxMs);')],
    killers: [test('member/transit')],
  },
  {
    name: 'burst-excuses-earlier-silence',
    section: '3.9',
    rule: "A member's allowance does not grow while it is silent.",
    patches: [patch('member/transfer/catch-up', 'this.checkHeartbeats();', '')],
    killers: [
      test(SWARM, 'large envelopes do not delay the replacement of a leader that was down before they arrived'),
    ],
  },
  {
    name: 'proposal-in-transit-resent',
    section: '3.9',
    rule: 'A proposal is resent only after its transit time.',
    patches: [patch('member/transfer/resends', 'item.missingMs >= transitMs &&', '')],
    killers: [test('member/transfer/resends'), test(SWARM, `${BURST} 5 Mbit/s`)],
  },
  {
    name: 'lost-large-proposal-not-resent',
    section: '3.9',
    rule: 'A large proposal that was lost is resent.',
    patches: [patch('pbft/pbft-catch-up', 'this.proposals.isLost(sender, key, transit.ms)', 'false')],
    killers: [test(SWARM, 'a large prePrepare message that is lost is sent again')],
  },
  {
    name: 'view-ignores-transit',
    section: '3.9',
    rule: 'A view of the linear engine is extended by the allowance.',
    patches: [patch('member/timeouts', 'this.viewMs + transitMs', '0')],
    killers: [test(SWARM, `${BURST} 5 Mbit/s`)],
  },
];
