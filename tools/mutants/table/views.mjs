import { attack, liar, liveness, patch, schedule, seeds, test } from './build.mjs';
import { unasserted } from './invariants.mjs';

/** @import { Mutant } from '../types' */

/**
 * Mutants of the rules for view changes and their timers.
 *
 * @type {readonly Mutant[]}
 */
export const VIEWS = [
  {
    name: 'new-view-unchecked',
    section: '3',
    rule: 'Backups recompute the entries of a NEW-VIEW from its VIEW-CHANGEs.',
    patches: [patch('pbft/view-changes', 'if (!followsPlan(message.entries, plan)) {', 'if (plan.lowest < 0) {')],
    killers: [
      seeds(40, ['new-view'], liar(1, 'new-view-liar')),
      schedule("a NEW-VIEW that omits a prepared batch is rejected and kept as proof of the leader's misbehaviour"),
    ],
  },
  {
    name: 'contradictory-new-view-unpunished',
    section: '8',
    rule: 'A NEW-VIEW that contradicts its VIEW-CHANGEs is evidence against the leader.',
    patches: [
      patch(
        'pbft/view-changes',
        "context.accuse({ kind: 'contradictory-new-view', accused: message.sender, newView: message, viewChanges: parts });",
        '',
      ),
    ],
    killers: [
      schedule("a NEW-VIEW that omits a prepared batch is rejected and kept as proof of the leader's misbehaviour"),
    ],
  },
  {
    name: 'second-new-view-unpunished',
    section: '8',
    rule: 'Two different NEW-VIEWs for one view are evidence against the leader.',
    patches: [
      patch(
        'pbft/view-changes',
        'return seen?.view === view && seen.digest !== digest;',
        'return seen?.view === -view;',
      ),
    ],
    killers: [test('simulator/attack/views')],
  },
  {
    name: 'resignation-unheard',
    section: '3',
    rule: 'If the leader itself requests a view change, the other members join immediately.',
    patches: [patch('pbft/view-changes', 'ofLeader !== undefined', 'this.received.size > context.committee.n')],
    killers: [
      test(
        'simulator/attack/requested-views.gate',
        'moves all members to a new view even if only the leader receives the request',
      ),
    ],
  },
  {
    name: 'lowest-view-wins',
    section: '3',
    rule: 'If a slot has two prepared certificates, the new view uses the one from the higher view.',
    patches: [patch('pbft/view-change-rules', 'earlier.view < vote.view', 'earlier.view > vote.view')],
    killers: [schedule('of two prepared certificates for a sequence, a new view uses the one from the higher view')],
  },
  {
    name: 'lowest-stable-wins',
    section: '3',
    rule: 'A new view starts at the highest stable checkpoint among its VIEW-CHANGEs.',
    patches: [
      patch(
        'pbft/view-change-rules',
        'candidate.sequence > (stable?.sequence ?? base)',
        'candidate.sequence < (stable?.sequence ?? Infinity)',
      ),
    ],
    killers: [
      seeds(1000, ['new-view']),
      schedule('a view change succeeds even if the members have different stable checkpoints'),
    ],
  },
  {
    name: 'checkpoint-not-adopted',
    section: '3',
    rule: 'The leader persists the checkpoint from which a view starts before it persists the NEW-VIEW.',
    patches: [
      patch(
        'pbft/view-changes',
        "// Persist the view's starting checkpoint first, and then the NEW-VIEW. Once the NEW-VIEW is durable, the leader\n    // must follow that message even after a restart, and needs the checkpoint to do so.\n    if (plan.stable !== undefined) this.checkpoints.adopt(plan.stable);",
        "// Persist the view's starting checkpoint first, and then the NEW-VIEW. Once the NEW-VIEW is durable, the leader\n    // must follow that message even after a restart, and needs the checkpoint to do so.",
      ),
    ],
    killers: [test('simulator/attack/restart')],
  },
  {
    name: 'hidden-certificate',
    section: '3',
    rule: "A VIEW-CHANGE contains all of its sender's prepared certificates above the stable checkpoint.",
    patches: [
      unasserted('reported-commits'),
      patch(
        'pbft/view-changes',
        'prepared: this.slots.preparedAbove(context.stable),',
        'prepared: this.slots.preparedAbove(context.stable).slice(0, -1),',
      ),
    ],
    killers: [seeds(20, ['view-change'])],
  },
  {
    name: 'batches-not-awaited',
    section: '3',
    rule: 'A leader builds a NEW-VIEW only from VIEW-CHANGEs whose batches it has.',
    patches: [patch('pbft/view-changes', '.filter((message) => this.missingBatchesOf(message).length === 0)', '')],
    killers: [schedule('a prepared batch that a Byzantine member withholds does not block the next view')],
  },
  {
    name: 'new-view-of-too-few',
    section: '3',
    rule: 'A NEW-VIEW requires a quorum of VIEW-CHANGEs.',
    patches: [
      patch(
        'protocol/messages/validity',
        'if (!committee.isQuorum(senders)) return',
        'if (senders.length === 0) return',
      ),
    ],
    killers: [attack('a NEW-VIEW without a quorum of VIEW-CHANGEs is rejected')],
  },
  {
    name: 'proposes-over-entries',
    section: '3',
    rule: 'A new leader proposes only at sequences above the entries of its NEW-VIEW.',
    patches: [
      patch(
        'pbft/agreement',
        'this.proposer.enterView(entries.at(-1)?.sequence ?? lowest);',
        'this.proposer.enterView(lowest);',
      ),
    ],
    killers: [seeds(60, ['engine-throws', 'one-vote', 'agreement']), test('consensus/pbft/view-changes')],
  },
  {
    name: 'joins-nobody',
    section: '3',
    rule: 'A member joins a view change once f + 1 members have requested a higher view.',
    patches: [
      patch(
        'pbft/view-changes',
        'if (!context.committee.hasHonest(',
        'if (above.length >= 0 || !context.committee.hasHonest(',
      ),
    ],
    killers: [schedule('all members join a view change that f + 1 members request')],
  },
  {
    name: 'joins-anybody',
    section: '3',
    rule: 'A member does not join a view change that only one member has requested.',
    patches: [
      patch(
        'pbft/view-changes',
        'if (!context.committee.hasHonest(',
        'if (above.length === 0 && !context.committee.hasHonest(',
      ),
    ],
    killers: [attack('VIEW-CHANGEs from a single member make no other member leave its view')],
  },
  {
    name: 'joins-the-largest',
    section: '3',
    rule: 'If f + 1 members request different higher views, a member joins the smallest of these views.',
    patches: [patch('pbft/view-changes', 'Math.min(...above.map', 'Math.max(...above.map')],
    killers: [
      attack('when f + 1 members request different higher views, the other members join the lowest of those views'),
    ],
  },
  {
    name: 'request-not-relayed',
    section: '3',
    rule: 'A member relays each admitted request to all members.',
    patches: [patch('member/relay', 'if (envelopes.length === 0) return;', 'return;')],
    killers: [liveness('a request sent to a non-leader is decided without a view change')],
  },
  {
    name: 'stalled-leader-kept-secret',
    section: '3',
    rule: 'A request that was sent only to the leader is relayed to all members if the leader does not propose it.',
    patches: [patch('member/relay', 'this.send(due);', '')],
    killers: [test('member/relay')],
  },
  {
    name: 'requests-told-out-of-order',
    section: '3',
    rule: 'A request that was sent only to the leader is relayed to all members after a fixed delay, not at a heartbeat.',
    patches: [patch('member/relay', 'this.wakeAt(dueAt + transitMs);\n        break;', 'break;')],
    killers: [test('member/relay')],
  },
  {
    name: 'request-stays-with-old-leader',
    section: '3',
    rule: 'A request that was sent only to the leader is relayed to all members when the view changes.',
    patches: [patch('member/member-replica', 'relay.update();', '')],
    killers: [test('member/relay')],
  },
  {
    name: 'timer-with-head-start',
    section: '3',
    rule: 'A request that was sent only to the leader does not start the progress timer.',
    patches: [
      patch('member/relay', 'context.pool.setCommon(envelope.id, false);', ';'),
      patch('member/relay', 'pool.setCommon(id, false);', ';'),
    ],
    killers: [test('member/relay')],
  },
  {
    name: 'told-request-untimed',
    section: '3',
    rule: 'The progress timer for a request starts once the request is relayed to all members.',
    patches: [patch('member/relay', 'context.pool.setCommon(envelope.id, true);', ';')],
    killers: [test('member/relay')],
  },
  {
    name: 'leader-keeps-requests',
    section: '3',
    rule: 'A leader relays a request to all members if it cannot propose the request soon.',
    patches: [patch('member/relay', 'context.leads) this.markLeaderOnly(envelope);', 'context.leads) ;')],
    killers: [test('member/relay')],
  },
  {
    name: 'dead-proposal-not-relayed',
    section: '3',
    rule: 'A request whose proposal is abandoned in a view change is relayed to all members.',
    patches: [patch('member/relay', '[...this.proposed, ...this.leaderOnly.keys()]', '[...this.leaderOnly.keys()]')],
    killers: [test('member/relay')],
  },
  {
    name: 'any-progress-counts',
    section: '3',
    rule: 'Only the execution of the oldest waiting request stops its timer.',
    patches: [patch('pbft/progress', 'if (id !== this.timed) return;', '')],
    killers: [liveness('a leader that omits one request is replaced, although it decides others')],
  },
  {
    name: 'reputation-ignored',
    section: '5',
    rule: 'With leader election by reputation, a member with a lower reputation leads less often.',
    patches: [
      patch('protocol/epochs/leader-schedule', '(reputation * (TURNS_MAX - 1)) / REPUTATION_ONE', 'TURNS_MAX - 1'),
    ],
    killers: [test('simulator/attack/slow-leader')],
  },
  {
    name: 'shut-out-for-ever',
    section: '5',
    rule: 'A member with a reputation of zero still gets a turn as leader.',
    patches: [patch('protocol/epochs/leader-schedule', 'turns: 1 + Math.floor(', 'turns: Math.floor(')],
    killers: [test('protocol/epochs/committee')],
  },
  {
    name: 'isolated-leads',
    section: '5',
    rule: 'An isolated member never leads.',
    patches: [patch('protocol/epochs/leader-schedule', '.filter(({ isolated }) => !isolated)', '')],
    killers: [test('protocol/epochs/committee')],
  },
  {
    name: 'timer-not-doubled',
    section: '3',
    rule: 'The view timeout doubles with each failed view.',
    patches: [patch('pbft/progress', 'this.failedViews++;', '')],
    killers: [liveness('the view timeout grows after each failed view until a slow network can decide')],
  },
  {
    name: 'timer-never-falls',
    section: '3',
    rule: 'The view timeout is reset once the timed request is executed.',
    patches: [patch('pbft/progress', 'if (this.context.active) this.failedViews = 0;', '')],
    killers: [liveness('the view timeout does not keep growing across separate leader failures')],
  },
  {
    name: 'new-view-clock-too-soon',
    section: '3',
    rule: 'The NEW-VIEW timer starts only after a quorum has requested the view.',
    patches: [
      patch(
        'pbft/view-changes',
        'if (context.committee.isQuorum(asking)) this.progress',
        'if (asking.length > 0) this.progress',
      ),
    ],
    killers: [liveness('a member that alone requests a view change does not move on to higher views')],
  },
  {
    name: 'view-change-sent-once',
    section: '1',
    rule: 'A VIEW-CHANGE is resent to a peer that lacks it.',
    patches: [patch('pbft/pbft-catch-up', 'this.forward(message.sender, held);', 'continue;')],
    killers: [
      seeds(400, ['liveness'], liar(0, 'silent')),
      liveness('lost VIEW-CHANGEs are resent until the view starts'),
    ],
  },
  {
    name: 'new-view-sent-once',
    section: '1',
    rule: 'A NEW-VIEW is resent to a peer that lacks it.',
    patches: [patch('pbft/pbft-catch-up', 'this.forward(message.sender, viewChanges.current);', '')],
    killers: [liveness('a lost NEW-VIEW is resent to the member that lacks it')],
  },
  {
    name: 'proposes-without-state',
    section: '3',
    rule: 'A leader that lacks the stable state does not propose.',
    patches: [patch('pbft/proposer', 'if (context.ledger.executed < context.stable) return;', '')],
    killers: [
      schedule(
        'a new leader that has not caught up to the stable checkpoint proposes nothing, so the request is decided in a later view',
      ),
    ],
  },
  {
    name: 'two-view-changes-unpunished',
    section: '8',
    rule: 'Two different VIEW-CHANGEs from one member for one view are evidence against that member.',
    patches: [
      patch(
        'pbft/view-changes',
        'context.accuseOfEquivocation(signedStatement(earlier), signedStatement(message));',
        '',
      ),
    ],
    killers: [test('consensus/pbft/view-changes')],
  },
  {
    name: 'isolated-holder-counted',
    section: '3',
    rule: 'An isolated member does not count among the f + 1 members from which a new leader requests a batch.',
    patches: [patch('pbft/pbft-catch-up', '!committee.hasHonest(asked)', 'asked.size <= committee.f')],
    killers: [test('consensus/pbft/view-changes')],
  },
  {
    name: 'time-unjudged-after-restart',
    section: '3',
    rule: 'A member that restarts during a view still does not vote for a NEW-VIEW entry whose time is in the future.',
    patches: [patch('pbft/view-changes', 'context.stable, uncertified);', 'context.stable);')],
    killers: [
      test(
        'simulator/attack/clocks',
        'gets no new vote if its timestamp is in the future, even from a restarted member',
      ),
    ],
  },
  {
    name: 'time-judged-without-a-clock',
    section: '3',
    rule: 'A restarted member checks the time of NEW-VIEW entries as soon as it has read its clock.',
    patches: [patch('pbft/pbft-engine', 'if (context.committee.hasFastPath) this.agreement.resume();', '')],
    killers: [
      test(
        'simulator/attack/clocks',
        "is decided in the new view once a member that crashed just before voting restarts, provided the batch's timestamp is valid",
      ),
    ],
  },
];
