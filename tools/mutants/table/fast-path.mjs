import { patch, seeds, test } from './build.mjs';

/** @import { Mutant } from '../types' */

/** @param {number} max @param {readonly string[]} rules */
const fastSeeds = (max, rules) => seeds(max, rules, { protocol: 2, certificateForm: 'signature-list' });

/**
 * Mutants of the fast path, on which a batch is decided as soon as all members have sent a PREPARE. They include
 * mutants of the rules that preserve such a decision during a view change.
 *
 * @type {readonly Mutant[]}
 */
export const FAST_PATH = [
  {
    name: 'votes-by-lowest-view',
    section: '3',
    rule: 'A view change ranks a digest by the highest view that enough votes reach, not by the lowest view of any vote.',
    patches: [
      patch('pbft/view-change-rules', 'weight >= needed && !candidates.has(vote.sequence)', 'weight >= needed'),
    ],
    killers: [test('simulator/attack/fast-path')],
  },
  {
    name: 'votes-by-highest-view',
    section: '3',
    rule: 'A view change ranks a digest by the highest view that enough votes reach, not by the highest view of one vote.',
    patches: [
      patch(
        'pbft/view-change-rules',
        'candidates.set(vote.sequence, vote);',
        'candidates.set(vote.sequence, reported.find((first) => first.vote.sequence === vote.sequence && first.vote.digest === vote.digest).vote);',
      ),
    ],
    killers: [test('simulator/attack/fast-path')],
  },
  {
    name: 'votes-of-one-view',
    section: '3',
    rule: 'Votes for the same digest are counted together, even if they are from different views.',
    patches: [
      patch(
        'pbft/view-change-rules',
        '`${vote.sequence} ${vote.digest}`',
        '`${vote.sequence} ${vote.view} ${vote.digest}`',
      ),
    ],
    killers: [test('simulator/attack/fast-path')],
  },
  {
    name: 'votes-of-liars-needed',
    section: '3',
    rule: 'A new view carries over a digest for which all VIEW-CHANGE senders voted, except those that may be Byzantine.',
    patches: [patch('pbft/view-change-rules', ' - committee.faultyWeight;', ';')],
    killers: [fastSeeds(100, ['fast-decision', 'new-view'])],
  },
  {
    name: 'votes-of-few-enough',
    section: '3',
    rule: 'A new view does not carry over a digest that has fewer votes than the threshold.',
    patches: [patch('pbft/view-change-rules', ' - committee.faultyWeight;', ' - 2 * committee.faultyWeight;')],
    killers: [fastSeeds(100, ['fast-decision', 'new-view'])],
  },
  {
    name: 'votes-counted-by-heads',
    section: '3',
    rule: "Votes in VIEW-CHANGEs count by weight, and an isolated member's votes do not count.",
    patches: [patch('pbft/view-change-rules', '+ committee.weightOf([sender]);', '+ 1;')],
    killers: [test('pbft/fast-path')],
  },
  {
    name: 'votes-above-their-certificate',
    section: '3',
    rule: 'Within the same view, a prepared certificate takes precedence over votes.',
    patches: [patch('pbft/view-change-rules', 'earlier.view < vote.view', 'earlier.view <= vote.view')],
    killers: [test('pbft/fast-path')],
  },
  {
    name: 'judge-ignores-votes',
    section: '3',
    rule: 'The evidence verifier also counts votes when it checks a NEW-VIEW.',
    patches: [
      patch('evidence/new-view-rule', 'if (voted.view > (last.get(sequence)?.view ?? -1))', 'if (voted.view < -1)'),
    ],
    killers: [
      test(
        'conformance/evidence/new-view-rule',
        "gives the same verdict as the consensus engine's own validation if VIEW-CHANGEs also report their senders' latest votes",
      ),
    ],
  },
  {
    name: 'view-change-hides-votes',
    section: '3',
    rule: "A VIEW-CHANGE contains its sender's latest votes.",
    patches: [patch('pbft/view-changes', '...(votes.length > 0 ? { votes } : {}),', '')],
    killers: [fastSeeds(20, ['view-change']), test('simulator/attack/fast-path')],
  },
  {
    name: 'entries-told-late',
    section: '3',
    rule: "A leader's VIEW-CHANGE includes the entries of its own NEW-VIEW, even if that NEW-VIEW is not yet durable.",
    patches: [patch('pbft/own-votes', "if (draft.kind === 'newView') this.promiseEntries(draft);", '')],
    killers: [test('pbft/fast-path')],
  },
  {
    name: 'voted-batch-dropped',
    section: '3',
    rule: 'A member keeps the batch for which it last voted.',
    patches: [patch('pbft/slot', 'this.decision?.digest, voted]', 'this.decision?.digest]')],
    killers: [test('pbft/fast-path')],
  },
  {
    name: 'new-view-without-voted-batch',
    section: '3',
    rule: 'Before it starts a view, the leader fetches each batch that is carried over because of votes alone.',
    patches: [patch('pbft/view-changes', ' || this.missingVotedIn(usable).length > 0', '')],
    killers: [test('pbft/fast-path')],
  },
  {
    name: 'fast-by-a-quorum',
    section: '3',
    rule: 'A member decides on the fast path only if it has the PREPAREs of all voting members.',
    patches: [
      patch('pbft/slot', 'if (this.prepares.size < committee.voters.length - 1) return undefined;', ''),
      patch('pbft/slot', 'signatures.length < committee.voters.length', 'signatures.length < 1'),
    ],
    killers: [fastSeeds(10, ['certificate'])],
  },
  {
    name: 'fast-certificate-of-a-quorum',
    section: '3',
    rule: 'A fast-path certificate is valid only with the PREPAREs of all voting members.',
    patches: [patch('protocol/certificates/certificates', 'if (absent !== undefined)', 'if (absent === -1)')],
    killers: [
      test('protocol/certificates/fast-path'),
      test(
        'client/golden',
        'a certificate of unanimous PREPARE votes is valid, but not if a vote is missing or the votes are relabelled as COMMITs',
      ),
    ],
  },
  {
    name: 'fast-path-in-protocol-1',
    section: '3',
    rule: 'Only epochs of protocol 2 and later have the fast path.',
    patches: [patch('protocol/epochs/committee', " && hadFeature(table, 'fastPath')", '')],
    killers: [seeds(10, ['certificate'])],
  },
  {
    name: 'own-prepare-taken-for-a-copy',
    section: '3',
    rule: 'A member recognizes its own PREPARE in a fast-path certificate.',
    patches: [patch('pbft/own-votes', '(unanimous === true ? this.accepted : this.committed)', 'this.committed')],
    killers: [test('pbft/fast-path')],
  },
  {
    name: 'commit-held-for-ever',
    section: '3',
    rule: 'A COMMIT that was delayed for the fast path is sent when the timer expires.',
    patches: [patch('pbft/pbft-engine', "if (timer === 'commit') this.agreement.onCommitTimer();", '')],
    killers: [test('pbft/fast-path')],
  },
  {
    name: 'no-commit-after-fast-decision',
    section: '3',
    rule: 'A member that decided on the fast path still sends its COMMIT to a peer that needs it.',
    patches: [patch('pbft/agreement', ' && !this.owesCommit(slot, view)', '')],
    killers: [test('pbft/fast-path')],
  },
  {
    name: 'waits-after-misses',
    section: '3',
    rule: 'Members stop waiting for the fast path if one member is repeatedly late.',
    patches: [patch('pbft/fast-path', 'this.waits = !this.waits;', '')],
    killers: [test('simulator/attack/fast-path')],
  },
  {
    name: 'waits-for-the-unheard',
    section: '3',
    rule: 'Members do not wait for the fast path while one member is unreachable.',
    patches: [patch('pbft/fast-path', 'this.touch?.isReachable(member) === true', 'member >= 0')],
    killers: [test('pbft/fast-path')],
  },
  {
    name: 'only-the-first-holder-asked',
    section: '3',
    rule: 'A new leader fetches a batch from more than one of the members that reported it.',
    patches: [patch('member/transfer/catch-up', '(fromOthersToo ? digest : `${preferred} ${digest}`)', 'digest')],
    killers: [test('simulator/attack/votes-alone')],
  },
  {
    name: 'lone-prepare-forgotten',
    section: '3',
    rule: 'A restarted member waits for a decision on each batch for which it has voted.',
    patches: [patch('pbft/agreement', ' ?? this.votedInThisView(slot)', '')],
    killers: [test('simulator/attack/votes-alone')],
  },
  {
    name: 'few-votes-set-log-time',
    section: '3',
    rule: 'Fewer members than a quorum cannot advance log time.',
    patches: [patch('pbft/agreement', 'return batch.time > Math.max', 'return batch.time < 0 * Math.max')],
    killers: [test('simulator/attack/votes-alone')],
  },
  {
    name: 'own-vote-refused-for-its-time',
    section: '3',
    rule: 'A member votes again for a batch that it already voted for, even if its clock has changed since.',
    patches: [patch('pbft/agreement', 'if (this.ownVotes.lastVote(sequence)?.digest === digest) return false;', '')],
    killers: [test('simulator/attack/votes-alone')],
  },
];
