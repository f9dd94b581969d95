import { attack, liar, patch, schedule, seeds, test, WITHOUT_VOTE_REGISTRY } from './build.mjs';

/** @import { Mutant } from '../types' */

const ACTIVE_ONLY = 'context.active && draft.view === context.view,';

/**
 * Mutants of the rules for quorums, slots and votes in normal-case operation.
 *
 * @type {readonly Mutant[]}
 */
export const AGREEMENT = [
  {
    name: 'quorum-of-2f+1',
    section: '2',
    rule: 'A quorum is floor((n + f) / 2) + 1 members, not 2f + 1.',
    patches: [patch('protocol/epochs/quorum', 'return Math.floor((n + f) / 2) + 1;', 'return 2 * f + 1;')],
    killers: [
      seeds(20, ['agreement', 'certificate'], {
        members: 5,
        f: 1,
        liars: [{ member: 0, strategy: 'equivocating-leader' }],
      }),
      seeds(20, ['agreement'], {
        members: 9,
        f: 2,
        liars: [{ member: 0, strategy: 'equivocating-leader' }],
        tolerated: ['certificate'],
      }),
      test('protocol/epochs/quorum'),
    ],
  },
  {
    name: 'quorum-less-one',
    section: '2',
    rule: 'A set of votes that is one short of a quorum does not decide a batch.',
    patches: [
      patch('protocol/epochs/quorum', 'return Math.floor((n + f) / 2) + 1;', 'return Math.floor((n + f) / 2);'),
    ],
    killers: [
      seeds(40, ['agreement', 'certificate'], liar(0, 'equivocating-leader')),
      test(
        'simulator/attack/splits.full',
        'keeps agreement and decides all requests while a Byzantine member runs as two copies with one key (member 0)',
      ),
    ],
  },
  {
    name: 'weight-of-heads',
    section: '2',
    rule: 'The weight of a certificate is the total weight of its signers, not their number.',
    patches: [
      patch(
        'protocol/certificates/quorum-signatures',
        'const weight = committee.weightOf(signers);',
        'const weight = signers.size;',
      ),
    ],
    killers: [test('protocol/certificates/certificates')],
  },
  {
    name: 'signers-counted-twice',
    section: '2',
    rule: 'Each signer counts only once in a certificate.',
    patches: [
      patch(
        'protocol/certificates/quorum-signatures',
        'if (signers.has(sender)) return',
        'if (signers.size < 0) return',
      ),
      patch(
        'protocol/certificates/quorum-signatures',
        'const weight = committee.weightOf(signers);',
        'const weight = alreadySigned.length + senders.length;',
      ),
    ],
    killers: [test('protocol/certificates/certificates')],
  },
  {
    name: 'votes-counted-not-voters',
    section: '3',
    rule: 'A member that repeats its vote is counted once.',
    patches: [
      patch('pbft/slot', 'const earlier = votes.get(vote.sender);', 'const earlier = votes.get(-1 as MemberIndex);'),
      patch('pbft/slot', 'votes.set(vote.sender, vote);', 'votes.set(votes.size as MemberIndex, vote);'),
      patch(
        'member/certifier',
        'if (!committee.isQuorum(votes.map(({ sender }) => sender))) return TOO_FEW;',
        'if (votes.length < committee.quorumWeight) return TOO_FEW;',
      ),
    ],
    killers: [attack('repeated COMMITs count once, and conflicting COMMITs are kept as proof of equivocation')],
  },
  {
    name: 'any-member-proposes',
    section: '3',
    rule: 'A proposal is accepted only from the leader of its view.',
    patches: [
      patch(
        'protocol/messages/validity',
        'if (leads && committee.leaderOf',
        'if (leads && committee.n === 0 && committee.leaderOf',
      ),
    ],
    killers: [attack('get no vote if the member is not the leader')],
  },
  {
    name: 'second-proposal-accepted',
    section: '3',
    rule: 'If a leader proposes two digests for one slot, the second proposal is rejected.',
    patches: [
      ...WITHOUT_VOTE_REGISTRY,
      patch(
        'pbft/agreement',
        "return reject(\n        'conflicting_proposal',\n        `a different digest was already accepted at sequence ${String(message.sequence)}`,\n      );",
        "if (slotIsFree)\n        return reject(\n          'conflicting_proposal',\n          `a different digest was already accepted at sequence ${String(message.sequence)}`,\n        );",
      ),
      patch('pbft/agreement', 'if (proposal.digest === message.digest) return undefined;', 'const slotIsFree = false;'),
      patch(
        'pbft/agreement',
        'slot.proposal ??= { view: message.view, digest',
        'slot.proposal = { view: message.view, digest',
      ),
      patch(
        'pbft/own-votes',
        "return earlier.digest === digest ? 'given' : 'contradiction';",
        "return earlier.digest === digest ? 'given' : 'new';",
      ),
    ],
    killers: [seeds(20, ['one-vote'], liar(0, 'equivocating-leader'))],
  },
  {
    name: 'decides-only-what-it-accepted',
    section: '3',
    rule: 'A quorum of COMMITs decides a batch, even at a member that accepted a different proposal.',
    patches: [
      patch(
        'pbft/agreement',
        'if (certificate !== undefined) this.decide(slot, certificate);',
        'if (certificate?.digest === slot.proposal?.digest && certificate !== undefined) this.decide(slot, certificate);',
      ),
    ],
    killers: [
      attack(
        'do not stop a member from deciding the batch that a quorum committed, even if that member was sent a conflicting batch',
      ),
    ],
  },
  {
    name: 'late-commit',
    section: '3',
    rule: 'After a member requests a view change, it signs no COMMIT in an earlier view.',
    patches: [
      ...WITHOUT_VOTE_REGISTRY,
      patch(
        'pbft/agreement',
        'if (!context.active || proposal?.view !== context.view || !slot.holds(proposal.digest)) return;',
        'if (proposal?.view !== context.view || !slot.holds(proposal.digest)) return;',
      ),
      patch('pbft/own-votes', ACTIVE_ONLY, 'draft.view === context.view,'),
    ],
    killers: [
      seeds(20, ['promised-view']),
      schedule('a member that left view 0 sends no late COMMIT in it, even when that would complete a quorum'),
    ],
  },
  {
    name: 'late-prepare',
    section: '3',
    rule: 'After a member requests a view change, it signs no PREPARE in an earlier view.',
    patches: [
      ...WITHOUT_VOTE_REGISTRY,
      patch(
        'pbft/agreement',
        'if (!context.active || proposal?.view !== context.view || context.leader === context.self) return;',
        'if (proposal?.view !== context.view || context.leader === context.self) return;',
      ),
      patch('pbft/own-votes', ACTIVE_ONLY, 'draft.view === context.view,'),
    ],
    killers: [seeds(20, ['promised-view'])],
  },
  {
    name: 'late-proposal',
    section: '3',
    rule: 'After a leader requests a view change, it proposes no batch in an earlier view.',
    patches: [
      ...WITHOUT_VOTE_REGISTRY,
      patch('member/context', 'return this.active && this.leader === this.self;', 'return this.leader === this.self;'),
      patch('pbft/own-votes', ACTIVE_ONLY, 'draft.view === context.view,'),
    ],
    killers: [seeds(40, ['promised-view'])],
  },
  {
    name: 'open-window',
    section: '3',
    rule: 'A member stores no message for a sequence above the window (h + L).',
    patches: [patch('pbft/agreement', '|| sequence > this.context.windowTop) {', '|| sequence > 2 ** 40) {')],
    killers: [attack('votes above the high water mark are not stored')],
  },
  {
    name: 'double-vote-unpunished',
    section: '8',
    rule: 'Two conflicting votes from one member for one slot are evidence against that member.',
    patches: [
      patch(
        'pbft/slot',
        'if (earlier.view === vote.view && earlier.digest !== vote.digest) return',
        'if (earlier.view < 0 && earlier.digest !== vote.digest) return',
      ),
    ],
    killers: [attack('repeated COMMITs count once, and conflicting COMMITs are kept as proof of equivocation')],
  },
  {
    name: 'two-proposals-unpunished',
    section: '8',
    rule: 'Two conflicting PRE-PREPAREs for one slot are evidence against the leader.',
    patches: [
      patch(
        'pbft/agreement',
        'context.accuseOfEquivocation({ statement: accepted, signature: proposal.signature }, signedStatement(message));',
        '',
      ),
    ],
    killers: [
      attack(
        'are kept as proof of equivocation if two conflict for one view and sequence number, and the second gets no vote',
      ),
    ],
  },
  {
    name: 'proof-of-nothing',
    section: '8',
    rule: 'Evidence of equivocation contains both signed statements.',
    patches: [
      patch(
        'pbft/agreement',
        '{ ...signedStatement(message).statement, digest: proposal.digest };',
        'signedStatement(message).statement;',
      ),
    ],
    killers: [seeds(20, ['evidence'], liar(0, 'equivocating-leader'))],
  },
  {
    name: 'framing',
    section: '8',
    rule: 'A member that sends the same statement twice is not accused of equivocation.',
    patches: [
      patch(
        'member/checkpoints',
        'if (earlier.digest !== message.digest)\n',
        'if (earlier.sequence === message.sequence)\n',
      ),
    ],
    killers: [seeds(40, ['framing', 'evidence'])],
  },
  {
    name: 'open-window-below',
    section: '3',
    rule: 'A member never votes again on a sequence at or below the stable checkpoint.',
    patches: [patch('pbft/agreement', 'if (sequence <= this.context.stable ||', 'if (sequence < 0 ||')],
    killers: [test('consensus/member/checkpoints')],
  },
  {
    name: 'two-checkpoints-unpunished',
    section: '8',
    rule: 'Two conflicting CHECKPOINTs from one member for one sequence are evidence against that member.',
    patches: [
      patch(
        'member/checkpoints',
        'this.context.accuseOfEquivocation(signedStatement(earlier), signedStatement(message));',
        'return undefined;',
      ),
    ],
    killers: [test('consensus/member/checkpoints')],
  },
];
