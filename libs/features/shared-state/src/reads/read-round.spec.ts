import { memberIndex } from '@concordat/protocol';
import { BASIS, QUESTION, stated } from '../testing/statements';
import { verifyReadResponse } from './acceptance';
import { ReadRound, type RoundStep } from './read-round';

describe('the member that coordinates a quorum read', () => {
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

  it('returns the result as soon as a quorum of members agrees on it', () => {
    expect(shown(own(5), peer(1, 5))).toEqual(['wait', 'wait']);
    expect(peer(2, 5)).toMatchObject({ answered: [[0, { revision: 5 }]], next: 'end' });
  });

  it('waits for its own local result, even if a quorum of other members already agrees', () => {
    expect(shown(peer(1, 5), peer(2, 5), peer(3, 5), own(4))).toEqual(['wait', 'wait', 'wait', 5]);
  });

  it('asks the members again if only one of them reports the highest store revision', () => {
    expect(shown(fails(3), own(5), peer(1, 6), peer(2, 7), own(9))).toEqual(['wait', 'wait', 'wait', 'ask', 7]);
  });

  it('counts a late response to its first attempt toward the quorum, even after it has started a retry', () => {
    expect(shown(own(5), peer(1, 1e9), peer(2, 5), peer(3, 5, {}, 1))).toEqual(['wait', 'wait', 'ask', 5]);
  });

  it("gives up after three attempts in which the members' results disagree", () => {
    const attempt = () => shown(own(5), peer(1, 5), peer(2, 5, DIFFERENT)).at(-1);
    expect([attempt(), attempt(), attempt()]).toEqual(['ask', 'ask', 'wait-briefly']);
    expect(shown(peer(3, 5, DIFFERENT))).toEqual(['end']);
  });

  it('gives up once missing or wrongly signed responses make a quorum impossible', () => {
    expect(shown(fails(1), fails(2, stated('n3', 5).statement))).toEqual(['wait', 'end']);
  });

  it('gives up if it cannot execute the read on its own state', () => {
    expect(shown(round.onOwn(1, undefined))).toEqual(['end']);
  });
});
