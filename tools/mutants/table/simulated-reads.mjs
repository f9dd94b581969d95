import { patch, seeds, test } from './build.mjs';

/** @param {string} title */
const scripted = (title) => test('simulator/reads/read-schedules', title);
/** @param {string} rule @param {object} [options] */
const readSeeds = (rule, options = {}) =>
  seeds(60, [rule], { protocol: 3, sharedState: true, unorderedReads: true, ...options });

const AFTER_RESTART =
  'return no stale value when a responding member restarted between voting for a write and executing it';
const AFTER_CHECKPOINT =
  'return no stale value when a responding member adopted a checkpoint between voting for a write and executing it';

/** Mutants of unordered reads, which random or scripted schedules of the simulator detect. */
export const SIMULATED_READS = [
  {
    name: 'read-accepts-f-plus-one',
    section: '14.10',
    rule: 'A read needs equal answers from a quorum.',
    patches: [patch('shared-state/reads/acceptance', 'isQuorum(notLater.keys())', 'hasHonest(notLater.keys())')],
    killers: [scripted('return the latest value even if f + 1 members sign an old one')],
  },
  {
    name: 'read-reuses-nonce',
    section: '14.10',
    rule: 'Each question has a new nonce.',
    patches: [patch('shared-state/reads/question', 'randomBytes(NONCE_BYTES)', 'new Uint8Array(NONCE_BYTES)')],
    killers: [readSeeds('read-stale'), readSeeds('linearizability', { tolerated: ['read-stale'] })],
  },
  {
    name: 'read-answers-another-question',
    section: '14.10',
    rule: 'A statement covers the reads of a question, and not only its nonce.',
    patches: [patch('shared-state/reads/statement', '{ nonce, reads, results,', '{ nonce, results,')],
    killers: [readSeeds('read-result', { tolerated: ['linearizability'] })],
  },
  {
    name: 'read-answered-before-barrier',
    section: '14.11',
    rule: 'A member answers a read only after it has executed what it voted for.',
    patches: [patch('shared-state/reads/read-gate', '>= barrier', '>= 0')],
    killers: [scripted('return no stale value when a responding member has voted for a write but not yet executed it')],
  },
  {
    name: 'barrier-omits-block-votes',
    section: '14.11',
    rule: 'The read barrier covers undecided blocks that have a batch.',
    patches: [patch('hotstuff/voter', 'this.raiseHighestBatch(proposal);', '')],
    killers: [readSeeds('read-barrier', { engine: 'hotstuff' })],
  },
  {
    name: 'barrier-lost-at-restart',
    section: '14.11',
    rule: 'The read barrier of PBFT covers the votes from before a restart.',
    patches: [patch('pbft/pbft-engine', 'ownVotes.resume();', 'ownVotes.resume(); ownVotes.highest = context.stable;')],
    killers: [scripted(AFTER_RESTART)],
  },
  {
    name: 'linear-barrier-lost-at-restart',
    section: '14.11',
    rule: 'The read barrier of HotStuff covers the votes from before a restart.',
    patches: [patch('hotstuff/hotstuff-engine', 'this.voter.raiseHighestBatch(proposal);', '')],
    killers: [scripted(AFTER_RESTART)],
  },
  {
    name: 'barrier-lost-at-checkpoint',
    section: '14.11',
    rule: 'An adopted checkpoint does not lower the read barrier.',
    patches: [
      patch(
        'member/member-replica',
        'this.adopted = context.stable;',
        'if (context.stable > this.adopted) Object.assign(engine.ownVotes ?? engine.voter, { highest: 0, highestBatch: 0 });' +
          'this.adopted = context.stable;',
      ),
    ],
    killers: [scripted(AFTER_CHECKPOINT)],
  },
  {
    name: 'barrier-omits-checkpoint',
    section: '14.11',
    rule: 'The read barrier is at least the stable checkpoint.',
    patches: [patch('member/member-replica', 'Math.max(context.stable, engine.highestVoted)', 'engine.highestVoted')],
    killers: [scripted("is not lowered when a stable checkpoint replaces the member's votes, even after a restart")],
  },
  {
    name: 'read-answered-at-boundary',
    section: '14.11',
    rule: 'A member that knows the boundary of its epoch answers no read.',
    patches: [patch('member/member-replica', 'context.boundary > 0 || ', '')],
    killers: [scripted('get no answer from members that still use an outdated membership configuration')],
  },
];
