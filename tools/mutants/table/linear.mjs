import { patch, seeds, test } from './build.mjs';
import { unasserted } from './invariants.mjs';

/** @import { Mutant } from '../types' */

/**
 * Returns a check that detects a mutant by running the simulated attack on a HotStuff swarm that has this title.
 *
 * @param {string} title
 */
const linear = (title) => test('simulator/attack/linear.gate', title);

const apart = test('consensus/hotstuff/agreement', 'never decides conflicting blocks in 6000 random runs');

/**
 * Mutants of the HotStuff rules for votes, locked blocks, decisions and views.
 *
 * @type {readonly Mutant[]}
 */
export const LINEAR = [
  {
    name: 'linear-lock-ignored',
    section: '4',
    rule: 'A member votes only for a block that extends its locked block or has a newer certificate.',
    patches: [patch('consensus/hotstuff/safety', 'const free = parent.view', 'const free = true || parent.view')],
    killers: [apart],
  },
  {
    name: 'linear-locks-too-late',
    section: '4',
    rule: 'After two consecutive certified blocks, a member locks the lower one.',
    patches: [
      patch(
        'consensus/hotstuff/safety',
        'this.locked = block.parent;',
        'this.locked = this.tree.get(block.parent.digest)?.parent ?? this.locked;',
      ),
    ],
    killers: [apart],
  },
  {
    name: 'linear-votes-twice',
    section: '4',
    rule: 'A member votes at most once per view, and never in a view below its last vote.',
    patches: [patch('consensus/hotstuff/safety', "if (this.hasVoted(view)) return 'voted-already';", '')],
    killers: [apart],
  },
  {
    name: 'linear-views-between',
    section: '4',
    rule: 'A chain of three certified blocks decides only if their views are consecutive.',
    patches: [
      patch(
        'consensus/hotstuff/block-tree',
        'return consecutive ? this.pathTo(first.digest) : [];',
        'return this.pathTo(first.digest);',
      ),
    ],
    killers: [apart],
  },
  {
    name: 'linear-certificates-shorten-views',
    section: '4',
    rule: 'Only a decision resets the view timeout.',
    patches: [
      patch(
        'consensus/hotstuff/pacemaker',
        'onCertified(view: View): boolean {',
        'onCertified(view: View): boolean { this.failed = 0;',
      ),
    ],
    killers: [test('consensus/hotstuff/pacemaker')],
  },
  {
    name: 'linear-joins-anybody',
    section: '4',
    rule: 'A member joins a timeout only after f + 1 members have timed out, because one member may be Byzantine.',
    patches: [
      patch(
        'consensus/hotstuff/pacemaker',
        'this.committee.hasHonest(this.timedOutMembers(view, (theirs) => theirs >= view))',
        'this.timedOutMembers(view, (theirs) => theirs >= view).length > 0',
      ),
    ],
    killers: [test('consensus/hotstuff/pacemaker')],
  },
  {
    name: 'linear-timeouts-of-other-views',
    section: '4',
    rule: 'A view ends by timeout only when a quorum has timed out in that exact view.',
    patches: [
      patch(
        'consensus/hotstuff/pacemaker',
        'this.committee.isQuorum(this.timedOutMembers(view, (theirs) => theirs === view))',
        'this.committee.isQuorum(this.timeouts.keys())',
      ),
    ],
    killers: [test('consensus/hotstuff/pacemaker')],
  },
  {
    name: 'linear-one-view-each',
    section: '4',
    rule: 'Each leader leads two consecutive views.',
    patches: [patch('protocol/epochs/committee', 'pbft: 1, hotstuff: 2', 'pbft: 1, hotstuff: 1')],
    killers: [linear('decides each request within a second while member 0 of four is down')],
  },
  {
    name: 'linear-leader-for-ever',
    section: '4',
    rule: 'Leaders rotate, so a leader can censor requests for at most one term.',
    patches: [
      patch(
        'protocol/epochs/committee',
        'this.schedule[this.termOf(view) %',
        "this.schedule[(this.table.engine === 'hotstuff' ? 0 : this.termOf(view)) %",
      ),
    ],
    killers: [
      test(
        'simulator/scenarios/liveness-schedules',
        'a request that a HotStuff leader censors is ordered by the next leader',
      ),
    ],
  },
  {
    name: 'linear-block-not-durable',
    section: '6',
    rule: 'A block and its batch are durable before the vote for the block is sent.',
    patches: [patch('hotstuff/voter', 'if (!this.isOwnProposal(digest))', 'if (proposal.sender === context.self)')],
    killers: [test('consensus/hotstuff/hotstuff-engine')],
  },
  {
    name: 'linear-lock-not-durable',
    section: '6',
    rule: 'The locked block is durable before the vote that depends on it is sent.',
    patches: [patch('hotstuff/voter', 'this.persistLock();', '')],
    killers: [test('consensus/hotstuff/hotstuff-engine')],
  },
  {
    name: 'linear-votes-forgotten',
    section: '6',
    rule: 'A restarted member remembers the last view in which it voted.',
    patches: [
      patch(
        'hotstuff/hotstuff-engine',
        'this.safety.restore({ votedView, locked });',
        'this.safety.restore({ votedView: ROOT_VIEW, locked });',
      ),
    ],
    killers: [test('consensus/hotstuff/hotstuff-engine')],
  },
  {
    name: 'linear-lock-forgotten',
    section: '6',
    rule: 'A restarted member remembers its locked block.',
    patches: [
      patch(
        'hotstuff/hotstuff-engine',
        'this.safety.restore({ votedView, locked });',
        'this.safety.restore({ votedView, locked: this.root });',
      ),
    ],
    killers: [test('consensus/hotstuff/hotstuff-engine')],
  },
  {
    name: 'linear-votes-after-a-tear',
    section: '6',
    rule: 'After a torn vote log, a member does not vote in any view in which it may already have voted.',
    patches: [
      patch(
        'hotstuff/hotstuff-engine',
        'if (recovered.tornTail && this.context.votes) {',
        'if (recovered.tornTail && !this.context.votes) {',
      ),
    ],
    killers: [test('consensus/hotstuff/hotstuff-engine')],
  },
  {
    name: 'linear-votes-after-a-timeout',
    section: '4',
    rule: 'A member does not vote in a view after it has timed out in that view.',
    patches: [
      patch('hotstuff/views', 'this.safety.timedOut(view);', ''),
      patch(
        'hotstuff/voter',
        'if (!context.active || view !== context.view',
        'if (!context.votes || view !== context.view',
      ),
    ],
    killers: [test('consensus/hotstuff/hotstuff-engine')],
  },
  {
    name: 'linear-votes-go-nowhere',
    section: '4',
    rule: 'Votes are sent to the leader of the next view.',
    patches: [patch('hotstuff/voter', 'leaderOf((view + 1) as View)', 'leaderOf(view)')],
    killers: [test('consensus/hotstuff/hotstuff-engine')],
  },
  {
    name: 'linear-window-ignored',
    section: '3',
    rule: 'A member votes for a batch only if its sequence is inside the window.',
    patches: [
      patch(
        'hotstuff/voter',
        'block.batch !== NULL_DIGEST && sequence > context.windowTop',
        'block.batch !== NULL_DIGEST && sequence < 0',
      ),
    ],
    killers: [test('consensus/hotstuff/hotstuff-engine')],
  },
  {
    name: 'linear-time-ignored',
    section: '6',
    rule: 'A member votes for a new batch only if the batch time is close to its own clock.',
    patches: [
      patch('hotstuff/voter', 'return batch && context.refuseTime(proposal.sender, batch.time);', 'return undefined;'),
    ],
    killers: [test('consensus/hotstuff/hotstuff-engine')],
  },
  {
    name: 'linear-proposes-for-ever',
    section: '4',
    rule: 'A leader proposes empty blocks only while earlier blocks still need them to be decided.',
    patches: [patch('hotstuff/proposer', 'if (batch === undefined && !this.needsEmptyBlock()) return;', '')],
    killers: [test('consensus/hotstuff/hotstuff-engine')],
  },
  {
    name: 'linear-decides-in-secret',
    section: '4',
    rule: 'If only the leader knows of a decision, it proposes another block to inform the other members.',
    patches: [patch('hotstuff/proposer', 'this.views.owesProposal || ', '')],
    killers: [linear('decides each request within a second while member 0 of four is down')],
  },
  {
    name: 'linear-boundary-ignored',
    section: '7',
    rule: 'An epoch executes no sequence above its boundary.',
    patches: [
      patch(
        'hotstuff/chain',
        'return boundary > 0 && sequence > boundary ? undefined : this.decisions.get(sequence);',
        'return this.decisions.get(sequence);',
      ),
      patch('hotstuff/chain', 'return !beyond && sequence', 'return sequence'),
    ],
    killers: [
      linear(
        'ends the current membership epoch exactly at its agreed last sequence number, and lets the node vote in the next epoch',
      ),
    ],
  },
  {
    name: 'linear-blocks-not-fetched',
    section: '10',
    rule: 'A member fetches a missing block by its digest when another block extends it.',
    patches: [patch('hotstuff/hotstuff-catch-up', 'return named.slice(0, FETCH_ITEMS_MAX);', 'return [];')],
    killers: [test('consensus/hotstuff/hotstuff-engine')],
  },
  {
    name: 'linear-second-vote-counts',
    section: '8',
    rule: 'Two votes from one member in one view count once, and are evidence if they conflict.',
    patches: [patch('hotstuff/vote-collector', 'earlier.view >= vote.view', 'earlier.view > vote.view')],
    killers: [test('consensus/hotstuff/hotstuff-engine')],
  },
  {
    name: 'linear-height-excuses',
    section: '8',
    rule: 'Two different votes in one view are evidence, even if their heights differ.',
    patches: [
      patch(
        'protocol/messages/kinds',
        'return ONCE_PER_VIEW.includes(a.kind) || (ONCE_PER_SLOT',
        'return ([...ONCE_PER_VIEW, ...ONCE_PER_SLOT]',
      ),
    ],
    killers: [test('crypto/execution-verifier')],
  },
  {
    name: 'linear-certificate-with-a-gap',
    section: '9',
    rule: "A decision's certificate requires three blocks in consecutive views.",
    patches: [
      patch(
        'protocol/certificates/certificates',
        'if (second !== first + 1 || third !== second + 1)',
        'if (third !== second + 1)',
      ),
    ],
    killers: [test('protocol/certificates/commit-chain')],
  },
  {
    name: 'linear-old-certificate',
    section: '4',
    rule: "After a timeout, a block's certificate must be at least as new as any certificate named in the timeouts.",
    patches: [patch('protocol/certificates/quorum-certificates', 'if (justified < newest)', 'if (justified < 0)')],
    killers: [test('protocol/certificates/quorum-certificates')],
  },
  {
    name: 'linear-view-unproven',
    section: '4',
    rule: 'A member enters a view only with a certificate for the view immediately before it.',
    patches: [
      patch(
        'protocol/certificates/quorum-certificates',
        'viewAfterTimeout(timeouts.view) !== view',
        'viewAfterTimeout(timeouts.view) > view',
      ),
    ],
    killers: [test('protocol/certificates/quorum-certificates')],
  },
  {
    name: 'linear-window-stays-full',
    section: '3',
    rule: 'While the window is full, the leader proposes empty blocks to reach the checkpoint that advances the window.',
    patches: [patch('hotstuff/proposer', 'endsEpoch || isFull ||', 'endsEpoch ||')],
    killers: [test('consensus/hotstuff/hotstuff-engine')],
  },
  {
    name: 'linear-decisions-dropped',
    section: '10',
    rule: 'A decision above the stable checkpoint is kept until it is executed.',
    patches: [
      patch('hotstuff/chain', '(sequence > stable || sequence <= this.reach)', 'stable >= 0 && sequence <= this.reach'),
    ],
    killers: [test('consensus/hotstuff/hotstuff-engine')],
  },
  {
    name: 'linear-silent-after-a-tear',
    section: '4',
    rule: 'After a torn vote log, a member still sends timeouts.',
    patches: [patch('hotstuff/views', 'safety.voted(through);', 'this.markTimedOut(through);')],
    killers: [
      linear(
        'HotStuff decides without waiting for a timeout after all members restart with a torn write in their write-ahead logs',
      ),
    ],
  },
  {
    name: 'linear-abstains-in-silence',
    section: '4.6',
    rule: 'A member that may not vote in a view times out of that view immediately.',
    patches: [
      patch('hotstuff/hotstuff-engine', 'if (this.context.view <= this.abstained)', 'if (this.context.view < 0)'),
    ],
    killers: [
      linear(
        'HotStuff decides without waiting for a timeout after all members restart with a torn write in their write-ahead logs',
      ),
    ],
  },
  {
    name: 'linear-abstention-forgotten',
    section: '6',
    rule: 'After a torn vote log, a member keeps abstaining even if it restarts again.',
    patches: [
      patch(
        'hotstuff/hotstuff-engine',
        'timeout?.view ?? ROOT_VIEW, abstained) as View',
        'timeout?.view ?? ROOT_VIEW) as View',
      ),
    ],
    killers: [test('consensus/hotstuff/hotstuff-engine')],
  },
  {
    name: 'linear-own-block-not-durable',
    section: '4.7',
    rule: 'A leader that receives its own lost block from a peer makes the block durable before voting for it.',
    patches: [patch('hotstuff/voter', 'if (!this.isOwnProposal(digest))', 'if (proposal.sender !== context.self)')],
    killers: [test('consensus/hotstuff/hotstuff-engine')],
  },
  {
    name: 'linear-proposes-unreserved',
    section: '4.7',
    rule: 'A member durably reserves a view before it proposes in that view.',
    patches: [
      unasserted('reservation'),
      patch('hotstuff/proposer', 'if (view <= this.reserved) return;', 'if (view > ROOT_VIEW) return;'),
    ],
    killers: [test('consensus/hotstuff/hotstuff-engine'), seeds(100, ['durable-first'], { engine: 'hotstuff' })],
  },
  {
    name: 'linear-reservation-forgotten',
    section: '4.7',
    rule: 'A restarted member does not propose in a view that it had reserved before the restart.',
    patches: [
      unasserted('reservation'),
      patch('hotstuff/proposer', 'if (view <= this.barred) {', 'if (view === ROOT_VIEW) {'),
    ],
    killers: [
      test('consensus/hotstuff/hotstuff-engine'),
      seeds(2000, ['one-vote'], { engine: 'hotstuff', profile: 'harsh' }),
    ],
  },
  {
    name: 'linear-reservation-torn-off',
    section: '4.7',
    rule: 'After a torn vote log, a member also skips its next turn as leader, because a lost record may have reserved it.',
    patches: [
      patch(
        'hotstuff/hotstuff-engine',
        'this.proposer.abstain(this.abstained);',
        'this.proposer.restore(ROOT_VIEW, this.abstained);',
      ),
    ],
    killers: [test('consensus/hotstuff/hotstuff-engine')],
  },
  {
    name: 'linear-waits-for-who-gave-up',
    section: '4.6',
    rule: 'If the leader times out of its own view, all members time out of that view.',
    patches: [
      patch(
        'hotstuff/views',
        'if (view === this.context.view && sender === this.context.leader)',
        'if (view === ROOT_VIEW)',
      ),
    ],
    killers: [test('consensus/hotstuff/hotstuff-engine')],
  },
];
