import { patch, seeds, test } from './build.mjs';

/** @import { Mutant } from '../types' */

const outcome = (/** @type {string} */ title) => test('ballots/outcome', title);

/**
 * Mutants of the rules that compute a ballot's outcome from public (non-secret) votes, or from the sums of secret
 * votes.
 *
 * @type {readonly Mutant[]}
 */
export const OUTCOMES = [
  {
    name: 'half-is-a-majority',
    section: '9',
    rule: 'A majority is more than half of the votes cast.',
    patches: [patch('ballots/outcome', 'return 2 * own.counted > cast;', 'return 2 * own.counted >= cast;')],
    killers: [outcome('fails the majority rule on a tie')],
  },
  {
    name: 'half-is-two-thirds',
    section: '9',
    rule: 'A two-thirds majority requires at least two thirds of the votes cast.',
    patches: [patch('ballots/outcome', 'return 3 * own.counted >= 2 * cast;', 'return 2 * own.counted >= cast;')],
    killers: [outcome('fails the two-thirds rule with 3 votes to 2')],
  },
  {
    name: 'unanimous-without-the-silent',
    section: '9',
    rule: 'Unanimity requires a vote from every voter.',
    patches: [patch('ballots/outcome', 'return own.votes === voters.length;', 'return own.counted === cast;')],
    killers: [outcome('fails the unanimous rule if one voter does not vote')],
  },
  {
    name: 'threshold-of-who-votes',
    section: '9',
    rule: 'A threshold is a percentage of all voters, not of the votes cast.',
    patches: [
      patch(
        'ballots/outcome',
        '100 * own.counted >= thresholdPercent * sumOf(countedWeights(question))',
        '100 * own.counted >= thresholdPercent * cast',
      ),
    ],
    killers: [outcome('fails a 61 percent threshold with 60 percent of the weight')],
  },
  {
    name: 'ties-won',
    section: '9',
    rule: 'Without a rule, a choice wins only if it has more votes than every other choice.',
    patches: [patch('ballots/outcome', 'other.counted < own.counted', 'other.counted <= own.counted')],
    killers: [outcome('is rejected on a tie'), outcome('is undecided on a tie')],
  },
  {
    name: 'turnout-ignored',
    section: '9',
    rule: 'A ballot has no winner if the turnout is below the required minimum.',
    patches: [patch('ballots/outcome', 'if (!isEnough ||', 'if (')],
    killers: [outcome('is undecided below the required turnout')],
  },
  {
    name: 'abstain-counts',
    section: '9',
    rule: 'An abstention counts neither for nor against a choice.',
    patches: [
      patch(
        'ballots/outcome',
        'const options = counts.filter((_, at) => choices[at] !== ABSTAIN);',
        'const options = counts;',
      ),
    ],
    killers: [
      outcome('passes the majority rule with 2 votes to 1, ignoring abstentions'),
      outcome('selects the choice with the most votes even if most voters abstain'),
    ],
  },
  {
    name: 'cap-of-what-was',
    section: '9',
    rule: 'A cap is a share of the total weight after capping, so a group that is capped at half cannot decide alone.',
    patches: [patch('ballots/weights', 'rest -= group;', '')],
    killers: [
      outcome('prevent the agents of one AI model provider from deciding alone, even with 900 of 902 voters'),
      outcome('scale down a group that exceeds its cap until its share of the new total weight equals the cap'),
    ],
  },
  {
    name: 'caps-of-one-tag',
    section: '9',
    rule: 'If several caps apply to a voter, the strictest cap counts.',
    patches: [patch('ballots/weights', 'const under = caps.map(', 'const under = caps.slice(0, 1).map(')],
    killers: [
      outcome(
        "reduce a voter's weight only by the stricter cap if the voter belongs to two groups that exceed their caps",
      ),
    ],
  },
  {
    name: 'open-vote-for-nothing',
    section: '9',
    rule: 'An open vote that names no valid choice is rejected.',
    patches: [
      patch('modules/ballots/ballots', 'return isBallotRefusal(read) ? read.reason : undefined;', 'return undefined;'),
    ],
    killers: [
      seeds(40, ['ballots'], { ballots: { questions: 3, voters: 3, openMs: 200 } }),
      test('modules/ballots/ballots'),
    ],
  },
  {
    name: 'approved-by-some',
    section: '9',
    rule: 'A unanimous approval must include every voting member.',
    patches: [
      patch(
        'modules/ballots/ballots',
        'return members.length === voters.length && members.every',
        'return members.every',
      ),
      patch(
        'modules/ballots/ballots',
        'equalBytes(publicKey, voters[at]?.key ?? new Uint8Array(0))',
        'equalBytes(publicKey, voters[at]?.key ?? publicKey)',
      ),
    ],
    killers: [test('modules/ballots/ballots')],
  },
  {
    name: 'decides-unapproved',
    section: '9',
    rule: 'A value that requires unanimous approval is not ordered until all members have approved it.',
    patches: [patch('node/api/node-api', 'if (!isApproved) return', 'if (!isApproved && leftMs > 1e9) return')],
    killers: [test('node/api/unanimity', 'is rejected if a member does not vote, and the reason names that member')],
  },
  {
    name: 'outcome-believed',
    section: 'F',
    rule: "A client recomputes a ballot's outcome instead of trusting the outcome in the record.",
    patches: [
      patch(
        'client/ballots/verify-ballot',
        'must(sameJson(sums.outcome, read.outcome),',
        'must(sums.result.length > 0,',
      ),
    ],
    killers: [test('client/ballots/verify-ballot', 'rejects a record with a changed outcome')],
  },
  {
    name: 'vote-shown-unasked',
    section: 'F',
    rule: 'The command line casts an open vote only if the voter has agreed that the vote is visible.',
    patches: [
      patch('cli/ballots/cast-vote', 'if (terms === undefined && !mayBeSeen)', "if (terms === undefined && id === '')"),
    ],
    killers: [
      test(
        'cli/commands/coordination/ballot',
        '`cast` sends a vote and its reason only if the voter consents to a public vote with --open',
      ),
    ],
  },
];
