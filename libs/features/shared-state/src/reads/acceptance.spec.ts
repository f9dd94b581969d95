import { digest } from '@concordat/protocol';
import { basisOf } from '../testing/bench';
import { ABSENT, BASIS, QUESTION, stated } from '../testing/statements';
import { verifyReadResponse } from './acceptance';

const by = (...given: Parameters<typeof stated>) => stated(...given).statement;
const verify = (revision: unknown, statements: unknown, results: unknown = ABSENT) =>
  verifyReadResponse(BASIS, QUESTION, { revision, results, statements });
const accepted = (statements: unknown[]) =>
  Array.from({ length: 12 }, (_, revision) => revision).filter((revision) => verify(revision, statements));
const TWO = [by('n0', 5), by('n1', 5)];
const THIRD = by('n2', 5);
const OTHER = digest('1'.repeat(64));

describe("verification of the members' signed answers to a quorum read", () => {
  it('returns each result with its store revision if a quorum signed that result at that revision', () => {
    expect(verify(5, [...TWO, THIRD])).toEqual([{ revision: 5, entry: null }]);
  });

  it.each([
    ['a quorum at one revision', [...TWO, THIRD], [5]],
    ['one member that lags', [...TWO, by('n2', 3)], [5]],
    ['four different revisions', [by('n0', 3), by('n1', 5), by('n2', 7), by('n3', 9)], [7]],
    ['a member that signs again at a later revision', [...TWO, by('n2', 7), by('n0', 9)], [7]],
  ])('accepts the result for exactly one store revision (case: %s)', (_, statements, revisions) => {
    expect(accepted(statements)).toEqual(revisions);
  });

  it('fails if exactly a quorum responds and one of those members reports a higher revision than the others', () => {
    expect(accepted([...TWO, by('n2', 9)])).toHaveLength(0);
  });

  it("rejects a Byzantine member's claim that a key was absent at a revision at which the key existed", () => {
    // The key is created at revision 6 and deleted at revision 9. n2 lies.
    expect(accepted([...TWO, by('n2', 7), by('n3', 10, { since: 9 })])).toHaveLength(0);
  });

  it.each([
    ['a duplicate signer', by('n1', 4)],
    ['an unknown signer', by('n9', 5)],
    ["another member's signature", { ...THIRD, node_id: 'n3' }],
    ['other results', by('n2', 5, { results: [{}] })],
    ['another nonce', by('n2', 5, { question: { ...QUESTION, nonce: OTHER } })],
    ['other reads', by('n2', 5, { question: { ...QUESTION, reads: [{ op: 'get', key: 'b' }] } })],
    ['another member table', by('n2', 5, { basis: basisOf(1) })],
    ['another swarm', by('n2', 5, { basis: { ...BASIS, swarmId: OTHER } })],
    ['a changed revision', { ...by('n2', 9), revision: 5 }],
    ['a changed `since` revision', { ...by('n2', 5, { since: 5 }), answers: THIRD.answers }],
    ['a fractional revision', by('n2', 4.5)],
    ['a malformed digest', { ...THIRD, answers: [{ digest: '\ud800', since: 0 }] }],
    ['the value null', null],
  ])('does not count an invalid or mismatched answer toward the quorum (an answer with %s)', (_, third) => {
    expect(accepted([...TWO, third])).toHaveLength(0);
  });

  it.each([
    ['a revision as text', '5', [...TWO, THIRD], ABSENT],
    ['no statements', 5, undefined, ABSENT],
    ['more than two statements per member', 5, [...TWO, ...Array.from({ length: 7 }, () => THIRD)], ABSENT],
    ['results that JSON cannot represent', 5, [...TWO, THIRD], ['\ud800']],
    ['no results', 5, [...TWO, THIRD], null],
  ])('rejects a response with %s', (_, revision, statements, results) => {
    expect(verify(revision, statements, results)).toBeUndefined();
  });
});
