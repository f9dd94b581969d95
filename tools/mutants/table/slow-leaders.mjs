import { patch, test } from './build.mjs';

const SWARM = 'simulator/scenarios/leader-pace';

/** Mutants of the rules against slow leaders. */
export const SLOW_LEADERS = [
  {
    name: 'slow-leader-accepted',
    section: '3.8',
    rule: 'A backup complains about a leader that is a whole timeout late.',
    patches: [patch('pbft/leader-pace', 'this.complaints.complain();', ';')],
    killers: [
      test(SWARM, 'with pbft, honest clients keep 0.7 of their throughput if a slow leader uses extended timeouts'),
    ],
  },
  {
    name: 'rare-pauses-add-up',
    section: '3.8',
    rule: "A leader's lateness decreases with time.",
    patches: [
      patch('member/lateness', 'Math.max(0, this.ms - this.forgivenShare * Math.max(0, at - this.at))', 'this.ms'),
    ],
    killers: [test('pbft/leader-pace')],
  },
  {
    name: 'own-work-blames-leader',
    section: '3.8',
    rule: 'The time in which a backup works does not count against the leader.',
    patches: [patch('pbft/leader-pace', '(isExceeded ?', '(true ?')],
    killers: [test('pbft/leader-pace')],
  },
  {
    name: 'filler-excuses-leader',
    section: '3.8',
    rule: 'Batches that overtake a request do not excuse its wait.',
    patches: [patch('pbft/leader-pace', '(isExceeded ?', '(false ?')],
    killers: [test('pbft/leader-pace')],
  },
  {
    name: 'distance-unbounded',
    section: '3.8',
    rule: "The allowance for a leader's distance is bounded.",
    patches: [patch('member/timeouts', 'DISTANCE_SHARE_MAX * this.progressMs', 'Infinity')],
    killers: [test('pbft/leader-pace')],
  },
  {
    name: 'complaint-not-announced',
    section: '3.8',
    rule: 'A backup lists its complaint in its STATUS.',
    patches: [patch('pbft/pbft-catch-up', ', ...this.complaints.own]', ']')],
    killers: [
      test(SWARM, 'with pbft, honest clients keep 0.7 of their throughput if a slow leader uses extended timeouts'),
    ],
  },
  {
    name: 'complaints-ignored',
    section: '3.8',
    rule: 'The complaints of f + 1 backups end a view.',
    patches: [patch('pbft/pbft-engine', 'this.complaints.suffice(this.asking)', 'false')],
    killers: [
      test(SWARM, 'with pbft, honest clients keep 0.7 of their throughput if a slow leader uses extended timeouts'),
    ],
  },
  {
    name: 'one-complaint-ends-view',
    section: '3.8',
    rule: 'The complaints of f members do not end a view.',
    patches: [patch('pbft/complaints', 'return committee.hasHonest(', 'return Boolean(')],
    killers: [
      test(SWARM, 'a PBFT leader stays if a faulty backup complains and relays its requests only to the other backups'),
    ],
  },
  {
    name: 'complaint-not-forwarded',
    section: '3.8',
    rule: 'A backup sends the leader each request by which it measures the leader.',
    patches: [patch('pbft/owed-envelopes', 'if (origin !== leader)', 'if (false)')],
    killers: [
      test(SWARM, 'a PBFT leader stays if a faulty backup complains and relays its requests only to the other backups'),
    ],
  },
  {
    name: 'backlogs-served-by-age',
    section: '3.8',
    rule: "A leader serves the members' backlogs in turn.",
    patches: [patch('consensus/pool', 'backlogs.size < 2', 'true')],
    killers: [
      test(SWARM, "with pbft, an honest leader does not let one member's backlog delay the clients of the others"),
    ],
  },
  {
    name: 'first-relay-owns-envelope',
    section: '3.8',
    rule: 'An envelope belongs to the backlog of each member that relays it.',
    patches: [patch('consensus/pool', 'if (known.origin !== origin)', 'if (false)')],
    killers: [test('consensus/pool')],
  },
  {
    name: 'failed-view-restores-time',
    section: '4.6',
    rule: 'A failed view does not reduce the lateness of its leaders.',
    patches: [patch('hotstuff/view-pace', 'hasSucceeded || delayMs > 0', 'true')],
    killers: [test('hotstuff/view-pace')],
  },
  {
    name: 'slow-views-not-shortened',
    section: '4.6',
    rule: 'A member shortens the views of slow leaders.',
    patches: [patch('hotstuff/views', '? this.pace.leftMs :', '? Infinity :')],
    killers: [
      test(SWARM, 'with hotstuff, honest clients keep 0.7 of their throughput if a slow leader uses extended timeouts'),
    ],
  },
];
