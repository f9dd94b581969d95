import { digest } from '@concordat/protocol';
import { ristrettoGroup as group } from '@concordat/threshold';
import { checkTallyParts, decryptTally, tallyResult, tallyVotes } from '../tally';
import { castBy, good, partsOfAll, sharedKey, termsOf } from '../testing/ballot';

const RECORD = digest('cd'.repeat(32));
const { key, shares } = sharedKey();

describe("a member's partial decryptions of the vote counts of a secret poll", () => {
  const terms = termsOf(key);
  const casts = [1, 1, 0].map((choice, voter) => castBy(terms, voter, choice));
  const tally = tallyVotes(terms, RECORD, casts);
  const parts = partsOfAll(key, shares, tally);
  const [mine, others] = [parts[0]!, parts[1]!];
  // Replace the member's partial decryption (its share times the sum) with a different point.
  const forged = mine.parts.map((part) => {
    const bytes = Uint8Array.from(part);
    bytes.set(group.encode(group.base), 5);
    return bytes;
  });

  it.each([
    ['they are forged', { member: 1, parts: forged }],
    ['they are copied from another member', { member: 1, parts: others.parts }],
    ['they name another member', { member: 2, parts: mine.parts }],
    ['they are in the wrong order', { member: 1, parts: mine.parts.toReversed() }],
    ['one is missing', { member: 1, parts: mine.parts.slice(1) }],
    ['there is one too many', { member: 1, parts: [...mine.parts, mine.parts[0]!] }],
    ['they name an unknown member', { member: 9, parts: mine.parts }],
  ])('are rejected and do not affect the result if %s', (_, bad) => {
    expect(checkTallyParts(key, tally, bad)).toMatchObject({ code: 'bad_part' });
    const result = good(tallyResult(key, tally, [bad, ...parts.slice(1)]));
    expect(result).toMatchObject({ counts: [1, 2], parts: [{ member: 2 }, { member: 3 }] });
    expect(tallyResult(key, tally, [bad, parts[3]!])).toMatchObject({ code: 'too_few' });
  });

  it("cannot be created with a key share that does not belong to the poll's key", () => {
    expect(checkTallyParts(key, tally, mine)).toBeUndefined();
    expect(decryptTally(key, sharedKey(5n).shares[0]!, tally)).toMatchObject({ code: 'bad_share' });
  });

  it("cannot be combined into a result if the members' public key shares do not match the poll's public key", () => {
    const rogue = { ...key, publicKey: group.base };
    const others = termsOf(rogue);
    const votes = tallyVotes(others, RECORD, [castBy(others, 0, 1)]);
    expect(tallyResult(rogue, votes, partsOfAll(rogue, shares, votes))).toMatchObject({ code: 'no_result' });
  });
});
