import { epochSeeds, patch, seeds, test } from './build.mjs';

/** @import { Mutant } from '../types' */

/** Simulator options that make every simulated run include ballots. */
const ASKING = { ballots: { questions: 3, voters: 3, openMs: 200 } };

/**
 * Mutants (deliberate bugs that tests must detect) of the ballot rules. The rules define which clients may vote, how
 * often and until when, and how a ballot's record is signed.
 *
 * @type {readonly Mutant[]}
 */
export const BALLOT_LOG = [
  {
    name: 'votes-again',
    section: '9',
    rule: "Only a voter's first vote counts.",
    patches: [patch('modules/ballots/ballots', 'if (ballot.hasVoted(cast.voter))', 'if (cast.voter < 0)')],
    killers: [seeds(40, ['ballots'], ASKING), test('modules/ballots/ballots')],
  },
  {
    name: 'votes-after-the-end',
    section: '9',
    rule: 'A vote that is cast after the ballot has closed does not count.',
    patches: [patch('modules/ballots/ballots', "return stage === 'open' ?", "return stage !== 'tallied' ?")],
    killers: [seeds(40, ['ballots'], ASKING), test('modules/ballots/ballots')],
  },
  {
    name: 'vote-unsigned',
    section: '9',
    rule: "A vote requires the voter's signature for this ballot.",
    patches: [
      patch(
        'modules/ballots/ballots',
        'if (signed === false || !this.options.verify(voter.key, signed, cast.signature))',
        'if (signed === false || cast.signature.length === 0)',
      ),
    ],
    killers: [seeds(40, ['ballots'], ASKING), test('modules/ballots/ballots')],
  },
  {
    name: 'votes-of-strangers',
    section: '9',
    rule: 'Only listed voters may vote, each under its own index.',
    patches: [
      patch(
        'modules/ballots/ballots',
        'const voter = voters[cast.voter];',
        'const voter = voters[cast.voter % voters.length];',
      ),
    ],
    killers: [seeds(40, ['ballots'], ASKING), test('modules/ballots/ballots')],
  },
  {
    name: 'tally-unsigned',
    section: '9',
    rule: "A member's tally requires its signature on the record, so that others can verify the record.",
    patches: [
      patch(
        'modules/ballots/ballots',
        'if (!verify(key, ballotRecordBytes({ swarmId, tableHash: committee.hash }, record), signature))',
        'if (!verify(key, ballotRecordBytes({ swarmId, tableHash: committee.hash }, record), signature) && key.length === 0)',
      ),
    ],
    killers: [test('modules/ballots/ballots')],
  },
  {
    name: 'tally-of-another-record',
    section: '9',
    rule: 'Members sign only the record of the votes that were actually cast.',
    patches: [
      patch('modules/ballots/ballots', 'if (record !== ballot.recordDigest(hash))', 'if (record.length === 0)'),
    ],
    killers: [seeds(60, ['ballots'], ASKING), test('modules/ballots/ballots')],
  },
  {
    name: 'tallied-by-few',
    section: '9',
    rule: 'A ballot record requires the signatures of a quorum.',
    patches: [
      patch(
        'modules/ballots/ballots',
        'if (!committee.isQuorum(signers)) return false;',
        'if (signers.length === 0) return false;',
      ),
      patch('modules/ballots/ballots', 'contributed > 2 * this.keys', 'contributed > 0 * this.keys'),
    ],
    killers: [seeds(60, ['ballots'], ASKING)],
  },
  {
    name: 'tallied-without-parts',
    section: '9',
    rule: 'A secret ballot is complete only after f + 1 honest members have supplied their decryption shares.',
    patches: [patch('modules/ballots/ballots', 'contributed > 2 * this.keys', 'contributed > 0 * this.keys')],
    killers: [test('modules/ballots/ballots')],
  },
  {
    name: 'record-of-two-epochs',
    section: '9',
    rule: 'The signatures of a ballot record must come from one epoch, so members sign again in the next epoch.',
    patches: [patch('modules/ballots/ballots', 'if (!ballot.isTallied) ballot.passOn(committee.epoch);', '')],
    killers: [epochSeeds(60, ['ballots'], ASKING), test('modules/ballots/ballots')],
  },
  {
    name: 'decrypts-open-ballots',
    section: '9',
    rule: 'Members decrypt only the sums of closed ballots.',
    patches: [
      patch(
        'node/ballots/member-ballots',
        "return stage === 'closed' && !ballot.hasContributed(self)",
        "return stage === 'open' || !ballot.hasContributed(self)",
      ),
    ],
    killers: [
      test(
        'node/ballots/member-ballots',
        'decrypt nothing while voting is open, because a partial sum could reveal votes',
      ),
    ],
  },
  {
    name: 'gateway-takes-any-vote',
    section: '9',
    rule: "The gateway rejects an invalid vote, which would otherwise use up the voter's only vote.",
    patches: [
      patch(
        'node/api/ballots-api',
        'if (invalid !== undefined) throw',
        'if (invalid !== undefined && value.length === 0) throw',
      ),
    ],
    killers: [test('node/api/ballots', 'rejects invalid votes, and still lets the voter cast one valid vote')],
  },
  {
    name: 'ballots-forgotten',
    section: '9',
    rule: 'Ballots are part of the replicated state, so they survive a restart and a state transfer.',
    patches: [
      patch('modules/ballots/module', 'ballots?.write(writer)', 'undefined'),
      patch('modules/ballots/module', 'ballots?.read(reader)', 'undefined'),
    ],
    killers: [seeds(60, ['agreement', 'prefix', 'ballots', 'state-digest'], ASKING)],
  },
  {
    name: 'ballot-opened-again',
    section: '9',
    rule: 'A ballot id is never reused, because votes for the first ballot would be valid in the second.',
    patches: [patch('modules/ballots/ballots', "return signer.kind === 'gateway'", 'return value.length > 0')],
    killers: [test('modules/ballots/ballots'), test('modules/ballots/module')],
  },
  {
    name: 'ballots-of-one-gateway',
    section: '9',
    rule: 'One gateway cannot use up the capacity for open ballots.',
    patches: [patch('modules/ballots/ballots', 'if (own.length >= freeSlots)', 'if (freeSlots <= 0)')],
    killers: [test('modules/ballots/ballots')],
  },
  {
    name: 'results-of-others-forgotten',
    section: '9',
    rule: 'When old results must be dropped, those of the gateway with the most ballots are dropped first.',
    patches: [
      patch(
        'modules/ballots/ballots',
        'over.find((ballot) => held.get(creatorOf(ballot)) === most)',
        'over.find((ballot) => held.has(creatorOf(ballot)))',
      ),
    ],
    killers: [test('modules/ballots/ballots')],
  },
  {
    name: 'ballots-unbounded',
    section: '9',
    rule: 'The size of the ballots in the state is bounded.',
    patches: [patch('modules/ballots/ballots', 'if (bytes > bytesMax)', 'if (bytes < 0)')],
    killers: [test('modules/ballots/ballots')],
  },
];
