import { digest } from '@concordat/protocol';
import { joinDecryptions, ristrettoGroup as group } from '@concordat/threshold';
import { castBy, partsOfAll, sharedKey, termsOf, THRESHOLD } from './testing/ballot';
import { checkTallyParts, tallyResult, tallyVotes } from './tally';

const RECORD = digest('cd'.repeat(32));
const { key, shares } = sharedKey();
const tallyOf = (choices: number, votes: readonly number[], record = RECORD) => {
  const terms = termsOf(key, choices);
  return tallyVotes(
    terms,
    record,
    votes.map((choice, voter) => castBy(terms, voter, choice)),
  );
};

it.each([
  { name: 'a yes-or-no ballot', choices: 2, votes: [0, 1, 1], counts: [1, 2] },
  { name: 'a ballot with five choices', choices: 5, votes: [4, 4, 0, 2], counts: [1, 0, 1, 0, 2] },
  { name: 'a ballot without votes', choices: 2, votes: [], counts: [0, 0] },
])('different subsets of members decrypt the same, correct vote counts for $name', ({ choices, votes, counts }) => {
  const tally = tallyOf(choices, votes);
  const parts = partsOfAll(key, shares, tally);
  for (const from of [0, 2]) expect(tallyResult(key, tally, parts.slice(from))).toMatchObject({ counts });
});

it('the tally of a secret poll lists invalid votes and leaves them out of the counts', () => {
  const terms = termsOf(key);
  const [first, second, third] = [0, 1, 1].map((choice, voter) => castBy(terms, voter, choice));
  const tally = tallyVotes(terms, RECORD, [first!, { ...second!, vote: first!.vote }, third!]);
  expect(tally).toMatchObject({ counted: 2, invalid: [{ voter: 1, refusal: { code: 'bad_choice' } }] });
  expect(tallyResult(key, tally, partsOfAll(key, shares, tally))).toMatchObject({ counts: [1, 1] });
});

describe('partial decryptions of the vote counts of a secret poll', () => {
  const tally = tallyOf(2, [1, 0, 1]);
  const parts = partsOfAll(key, shares, tally);

  it('do not reveal the counts if only f members contribute', () => {
    const few = parts.slice(0, THRESHOLD - 1);
    expect(tallyResult(key, tally, few)).toMatchObject({ code: 'too_few' });
    expect(tallyResult(key, tally, [...few, ...few])).toMatchObject({ code: 'too_few' });
    // Combining too few shares gives a point that corresponds to no vote count.
    const [sum] = tally.sums;
    const partials = shares.slice(0, THRESHOLD - 1).map((share) => ({
      index: share.index,
      point: group.scale(sum!.ephemeral, share.reveal()),
    }));
    const guess = joinDecryptions(group, sum!, partials);
    for (let count = 0n; count <= 3n; count++) expect(group.equal(guess, group.scale(group.base, count))).toBe(false);
  });

  it("are rejected when applied to one voter's encrypted vote instead of the sum", () => {
    const terms = termsOf(key);
    const alone = tallyVotes(terms, RECORD, [castBy(terms, 0, 1)]);
    for (const each of parts) expect(checkTallyParts(key, alone, each)).toMatchObject({ code: 'bad_part' });
  });

  it('are rejected when replayed for another poll, even if that poll has identical votes', () => {
    const other = tallyOf(2, [1, 0, 1], digest('ce'.repeat(32)));
    expect(checkTallyParts(key, other, parts[0]!)).toMatchObject({ code: 'bad_part' });
  });
});
