import { memberIndex } from '@concordat/protocol';
import { BASIS, QUESTION, stated } from '../testing/statements';
import { verifyReadResponse } from './acceptance';
import { ReadRound, type RoundStep } from './read-round';

describe("collecting members' responses for a quorum read", () => {
  let round: ReadRound;
  beforeEach(() => (round = new ReadRound(BASIS, memberIndex(0), 1)));

  const own = (revision: number) => round.onOwn(round.attempt, stated('n0', revision));
  const peer = (index: number, revision: number, options = {}, attempt = round.attempt) =>
    round.onResponse(attempt, memberIndex(index), stated(`n${index}`, revision, options).statement);
  const fails = (index: number, response?: unknown) => round.onResponse(round.attempt, memberIndex(index), response);
  /** Shows each step as the revision that a client would accept, or as the next action. */
  const shown = (...steps: RoundStep[]) =>
    steps.map(({ answered: [first], next }) =>
      first ? verifyReadResponse(BASIS, QUESTION, first[1])?.[0]?.revision : next,
    );
  const DIFFERENT = { results: [{}] };

  it('ends with the first quorum that agrees', () => {
    expect(shown(own(5), peer(1, 5))).toEqual(['wait', 'wait']);
    expect(peer(2, 5)).toMatchObject({ answered: [[0, { revision: 5 }]], next: 'end' });
  });

  it("waits for the collecting member's own result, even if a quorum of other members already agrees", () => {
    expect(shown(peer(1, 5), peer(2, 5), peer(3, 5), own(4))).toEqual(['wait', 'wait', 'wait', 5]);
  });

  it('retries when only one member reports the highest revision', () => {
    expect(shown(fails(3), own(5), peer(1, 6), peer(2, 7), own(9))).toEqual(['wait', 'wait', 'wait', 'ask', 7]);
  });

  it('counts a late response to an earlier attempt', () => {
    expect(shown(own(5), peer(1, 1e9), peer(2, 5), peer(3, 5, {}, 1))).toEqual(['wait', 'wait', 'ask', 5]);
  });

  it('ends after three attempts with different results', () => {
    const attempt = () => shown(own(5), peer(1, 5), peer(2, 5, DIFFERENT)).at(-1);
    expect([attempt(), attempt(), attempt()]).toEqual(['ask', 'ask', 'wait-briefly']);
    expect(shown(peer(3, 5, DIFFERENT))).toEqual(['end']);
  });

  it('gives up once too many members have failed for a quorum, counting a response with the wrong signer as a failure', () => {
    expect(shown(fails(1), fails(2, stated('n3', 5).statement))).toEqual(['wait', 'end']);
  });

  it('ends if this member cannot answer', () => {
    expect(shown(round.onOwn(1, undefined))).toEqual(['end']);
  });
});
