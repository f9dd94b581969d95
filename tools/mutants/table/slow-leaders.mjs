import { patch, test } from './build.mjs';

const SWARM = 'simulator/scenarios/leader-pace';

/** Mutants of the rules against slow leaders. */
export const SLOW_LEADERS = [
  {
    name: 'slow-leader-accepted',
    section: '3.8',
    rule: 'A member requests another leader once its requests have lost a whole timeout.',
    patches: [patch('pbft/terms', 'pace.isSlow ||', '')],
    killers: [test('pbft/leader-pace')],
  },
  {
    name: 'own-work-blames-leader',
    section: '3.8',
    rule: 'The time in which a member works does not count fully against the leader.',
    patches: [patch('pbft/leader-pace', 'idleMs - measured.idleMs', 'at - measured.at')],
    killers: [test('pbft/leader-pace')],
  },
  {
    name: 'filler-excuses-leader',
    section: '3.8',
    rule: 'A leader cannot excuse any delay with work that it causes.',
    patches: [patch('pbft/leader-pace', 'COUNTED_SHARE_MIN * (at - measured.at)', '0')],
    killers: [test('pbft/leader-pace')],
  },
  {
    name: 'one-request-excuses-all',
    section: '3.8',
    rule: 'A leader is allowed time only for the fraction of the waiting requests that it serves.',
    patches: [patch('pbft/leader-pace', ' * (1 - this.waiting.size / before)', '')],
    killers: [test('pbft/leader-pace')],
  },
  {
    name: 'leader-ignores-own-clients',
    section: '3.8',
    rule: 'A leader also measures its own requests.',
    patches: [patch('member/relay', 'if (context.leads) this.leaderWatch', 'if (false) this.leaderWatch')],
    killers: [test('pbft/leader-pace')],
  },
  {
    name: 'one-member-shortens-term',
    section: '3.8',
    rule: 'The request of a single member does not end a term early.',
    patches: [patch('pbft/terms', 'this.elapsedShare >= 1;', 'true;')],
    killers: [test('pbft/terms')],
  },
  {
    name: 'request-after-term-ignored',
    section: '3.8',
    rule: 'After the term, the request of a single member ends the view.',
    patches: [patch('pbft/terms', 'this.counts(request, touch)', 'false')],
    killers: [test('pbft/terms')],
  },
  {
    name: 'term-begins-at-new-view',
    section: '3.8',
    rule: 'A term includes the wait for its NEW-VIEW.',
    patches: [patch('pbft/terms', '!active && !committee.isQuorum(senders)', '!active')],
    killers: [test('pbft/terms')],
  },
  {
    name: 'term-begins-alone',
    section: '3.8',
    rule: 'A term does not begin while a member waits alone for it.',
    patches: [patch('pbft/terms', '!active && !committee.isQuorum(senders)', 'false')],
    killers: [test('pbft/terms')],
  },
  {
    name: 'absent-leader-awaited',
    section: '3.8',
    rule: 'A planned view change skips the leaders that are down.',
    patches: [patch('pbft/terms', '!touch.isReachable(committee.leaderOf(next))', 'false')],
    killers: [test('pbft/terms')],
  },
  {
    name: 'early-proposal-dropped',
    section: '3.4',
    rule: 'A member keeps a PRE-PREPARE that overtakes its NEW-VIEW.',
    patches: [patch('pbft/agreement', 'this.early.keep(message)', 'true')],
    killers: [test('pbft/early-proposals')],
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
