import type { Millis } from '@concordat/protocol';
import * as fc from 'fast-check';
import type { BallotVoter, TagCap } from './electorate';
import { ballotOutcome, countChoices, countSecretly, MOTION_CHOICES, type VoterChoice } from './outcome';
import type { BallotQuestion } from './question';
import { naiveCounted, naiveOutcome } from './testing/naive-outcome';
import { countedWeights } from './weights';

const MOTION: readonly string[] = MOTION_CHOICES;
const voterOf = (at: number, more: Omit<BallotVoter, 'key'> = {}): BallotVoter => ({
  key: new Uint8Array(32).fill(at),
  ...more,
});
const questionOf = (voters: readonly BallotVoter[], more: Partial<BallotQuestion> = {}): BallotQuestion => ({
  ...{ question: 'Shall we?', choices: MOTION, voters, closesAt: 1 as Millis, secrecy: 'open' },
  ...more,
});
/** Parses `votes`, which has one character per voter for that voter's choice. A dot means no vote. */
const votesOf = (choices: readonly string[], votes: string): VoterChoice[] =>
  Array.from(votes).flatMap((letter, voter) => {
    const choice = letter === '.' ? -1 : MOTION === choices ? 'ar-'.indexOf(letter) : Number(letter);
    return choice < 0 ? [] : [{ voter, choice }];
  });

describe('a yes-or-no poll', () => {
  const weighted = (thresholdPercent: number) => ({ rule: 'weighted', thresholdPercent }) as const;
  it.each<[string, Partial<BallotQuestion>, string, string]>([
    ['is approved with more votes for than against', {}, 'aar--', 'approved'],
    ['is rejected on a tie', {}, 'ar...', 'rejected'],
    ['is undecided without votes', {}, '.....', 'undecided'],
    ['is undecided if all voters abstain', {}, '-----', 'undecided'],
    ['fails the majority rule on a tie', { rule: 'majority' }, 'aarr-', 'rejected'],
    ['passes the majority rule with 2 votes to 1, ignoring abstentions', { rule: 'majority' }, 'aar--', 'approved'],
    ['passes the majority rule if the only vote approves', { rule: 'majority' }, 'a....', 'approved'],
    ['fails the two-thirds rule with 3 votes to 2', { rule: 'two_thirds' }, 'aaarr', 'rejected'],
    ['passes the two-thirds rule with 2 votes to 1', { rule: 'two_thirds' }, 'aar--', 'approved'],
    ['passes the unanimous rule if all voters approve', { rule: 'unanimous' }, 'aaaaa', 'approved'],
    ['fails the unanimous rule if one voter abstains', { rule: 'unanimous' }, 'aaaa-', 'rejected'],
    ['fails the unanimous rule if one voter does not vote', { rule: 'unanimous' }, 'aaaa.', 'rejected'],
    ['passes a 60 percent threshold with 60 percent of the weight', weighted(60), 'aaa..', 'approved'],
    ['fails a 61 percent threshold with 60 percent of the weight', weighted(61), 'aaa..', 'rejected'],
    ['is undecided below the required turnout', { turnoutPercent: 50 }, 'aa...', 'undecided'],
    ['counts abstentions toward the required turnout', { turnoutPercent: 60 }, 'aa-..', 'approved'],
  ])('%s', (_, more, votes, status) => {
    const question = questionOf(
      [0, 1, 2, 3, 4].map((at) => voterOf(at)),
      more,
    );
    expect(ballotOutcome(question, countChoices(question, votesOf(question.choices, votes)))).toEqual({ status });
  });
});

describe('a poll with several choices', () => {
  it.each<[string, Partial<BallotQuestion>, string, string | undefined]>([
    ['selects the choice with the most votes', {}, '00112333', '3'],
    ['is undecided on a tie', {}, '0011....', undefined],
    ['is undecided under the majority rule if no choice has over half', { rule: 'majority' }, '00112333', undefined],
    ['selects a choice with over half under the majority rule', { rule: 'majority' }, '333301..', '3'],
    ['selects a choice with two thirds under the two-thirds rule', { rule: 'two_thirds' }, '222201..', '2'],
    ['selects the choice of all voters under the unanimous rule', { rule: 'unanimous' }, '11111111', '1'],
    ['selects the choice with the most votes even if most voters abstain', {}, '01144444', '1'],
  ])('%s', (_, more, votes, choice) => {
    const choices = ['0', '1', '2', '3', 'abstain'];
    const question = questionOf(
      Array.from(votes, (_each, at) => voterOf(at)),
      { choices, ...more },
    );
    const outcome = choice === undefined ? { status: 'undecided' } : { status: 'chosen', choice };
    expect(ballotOutcome(question, countChoices(question, votesOf(choices, votes)))).toEqual(outcome);
  });
});

it('the outcome of a secret poll is computed from the totals per choice, without the individual votes', () => {
  const question = questionOf(
    [0, 1, 2].map((at) => voterOf(at)),
    { rule: 'majority' },
  );
  expect(ballotOutcome(question, countSecretly([2, 1, 0]))).toEqual({ status: 'approved' });
  expect(ballotOutcome(question, countSecretly([1, 1, 1]))).toEqual({ status: 'rejected' });
});

describe('caps on the voting weight of a group of voters', () => {
  const of = (provider: string, more = {}): BallotVoter => voterOf(0, { tags: { provider }, ...more });
  const counted = (voters: readonly BallotVoter[], ...caps: TagCap[]) => countedWeights({ voters, caps });
  const provider = (percent: number): TagCap => ({ tag: 'provider', percent });

  it('do not change the weights of groups within the cap', () => {
    expect(counted([of('a'), of('b'), of('c', { weight: 2 })], provider(50))).toEqual([1000, 1000, 2000]);
  });

  it('scale down a group that exceeds its cap until its share of the new total weight equals the cap', () => {
    const seven = [of('a'), of('a'), ...[2, 3, 4, 5, 6].map((at) => voterOf(at))];
    // The two voters that share a provider are capped at 20 %. Together they count 1.25 of a total of 6.25.
    expect(counted(seven, provider(20))).toEqual([625, 625, 1000, 1000, 1000, 1000, 1000]);
  });

  it('prevent the agents of one AI model provider from deciding alone, even with 900 of 902 voters', () => {
    const voters = [...Array.from({ length: 900 }, () => of('a')), of('b'), of('c')];
    const question = questionOf(voters, { rule: 'majority', caps: [provider(50)] });
    const votes = voters.map((_, voter) => ({ voter, choice: voter < 900 ? 0 : 1 }));
    expect(ballotOutcome(question, countChoices(question, votes))).toEqual({ status: 'rejected' });
  });

  it('reduce several groups above the cap to the same weight', () => {
    const voters = [of('a', { weight: 4 }), of('b', { weight: 3 }), of('c', { weight: 2 }), of('d')];
    expect(counted(voters, provider(25))).toEqual([1000, 1000, 1000, 1000]);
  });

  it("reduce a voter's weight only by the stricter cap if the voter belongs to two groups that exceed their caps", () => {
    const both = { tags: { provider: 'a', host: 'h' } };
    const voters = [voterOf(0, both), of('a'), voterOf(2), voterOf(3)];
    expect(counted(voters, provider(20), { tag: 'host', percent: 10 })).toEqual([250, 250, 1000, 1000]);
    expect(counted(voters, provider(40), { tag: 'host', percent: 10 })).toEqual([333, 666, 1000, 1000]);
  });
});

describe('the computed voting weights and outcomes of polls', () => {
  const tags = fc.record(
    { provider: fc.constantFrom('a', 'b', 'c'), host: fc.constantFrom('x', 'y') },
    { requiredKeys: [] },
  );
  const voters = fc.array(fc.record({ weight: fc.integer({ min: 1, max: 9 }), tags }), { minLength: 1, maxLength: 9 });
  const caps = fc.uniqueArray(
    fc.record({ tag: fc.constantFrom('provider', 'host'), percent: fc.integer({ min: 34, max: 99 }) }),
    {
      selector: ({ tag }) => tag,
    },
  );
  const rule = fc.constantFrom(undefined, 'majority', 'two_thirds', 'unanimous', 'weighted');
  const scene = fc.record({
    voters,
    caps,
    rule,
    thresholdPercent: fc.integer({ min: 51, max: 100 }),
    turnoutPercent: fc.integer({ min: 0, max: 100 }),
    choices: fc.constantFrom(MOTION, ['x', 'y', 'z', 'abstain'], ['reject', 'approve']),
    votes: fc.array(fc.integer({ min: -1, max: 3 }), { minLength: 9, maxLength: 9 }),
  });

  it('match a naive reference implementation for random voters, caps, rules and votes', async () => {
    await fc.assert(
      fc.property(scene, ({ voters: who, rule: name, votes, ...more }) => {
        const question = questionOf(
          who.map((each, at) => voterOf(at, each as Omit<BallotVoter, 'key'>)),
          {
            ...more,
            caps: more.caps,
            ...(name === undefined ? {} : { rule: name }),
          },
        );
        const cast = who.flatMap((_, voter) => {
          const choice = votes[voter] ?? -1;
          return choice < 0 || choice >= more.choices.length ? [] : [{ voter, choice }];
        });
        expect(countedWeights(question)).toEqual(naiveCounted(question));
        const outcome = ballotOutcome(question, countChoices(question, cast));
        expect(outcome).toEqual(naiveOutcome(question, cast));
        expect(ballotOutcome(question, countChoices(question, cast.toReversed()))).toEqual(outcome);
      }),
      { seed: 7, numRuns: 2000 },
    );
  });
});
