import type { Signed } from '@concordat/protocol';
import { Driver } from '../testing/driver';
import { aggregateCommittee } from '../testing/fixtures';
import { LinearDriver } from '../testing/linear-driver';

/*
 * With aggregate certificates, a message's signature does not cover the BLS signature share in the message, so the
 * broker can corrupt the share. A corrupted share must not prevent the member's vote from counting when it is resent,
 * and must not prevent the decision.
 */
const spoiled = (message: Signed): Signed => ({ ...message, share: new Uint8Array(96) }) as Signed;

it('a member counts a resent COMMIT after the BLS signature share of the first copy was corrupted in transit', () => {
  const member = new Driver(3, { committee: aggregateCommittee() }).prePrepare('A').prepare(1, 'A').prepare(2, 'A');
  const [commit] = [1].map((sender) => {
    const { view, sequence, digest } = member.signed.find(({ kind }) => kind === 'commit')!;
    return member.signAs(sender, { kind: 'commit', view, sequence, digest });
  });
  member.takeEffects();
  expect(member.receive(spoiled(commit!)).commit(0, 'A').takeEffects()).toEqual(['reject bad_share']);
  expect(member.receive(commit!).takeEffects()).toEqual(['execute 1 A [0]']);
});

it('a member counts a resent HotStuff vote after the BLS signature share of the first copy was corrupted in transit', () => {
  // Votes of view 1 go to the leader of view 2.
  const leader = new LinearDriver(1, { committee: aggregateCommittee(4, { engine: 'hotstuff' }) });
  const [block] = leader.row(1);
  leader.propose(block!).takeEffects();
  const { view, sequence, digest } = block!;
  const vote = leader.signAs(2, { kind: 'vote', view, sequence, digest });
  expect(leader.receive(spoiled(vote)).voteOf(0, block!).drained().takeEffects()).toEqual(['reject bad_share']);
  expect(leader.receive(vote).drained().takeEffects()).toContainEqual(expect.stringMatching(/^proposal 2\/2 /));
});

it('a member reports a double vote even if the first vote had an invalid BLS share', () => {
  const leader = new LinearDriver(1, { committee: aggregateCommittee(4, { engine: 'hotstuff' }) });
  const [block] = leader.row(1);
  leader.propose(block!).takeEffects();
  const { view, sequence, digest } = block!;
  const vote = leader.signAs(2, { kind: 'vote', view, sequence, digest });
  leader.receive(spoiled(vote)).voteOf(0, block!).takeEffects();
  expect(leader.voteOf(2, leader.block('rival', 1)).takeEffects()).toEqual(['persist evidence', 'accuse 2']);
});

it('a member counts a resent CHECKPOINT after the BLS signature share of the first copy was corrupted in transit', () => {
  const member = new Driver(3, { committee: aggregateCommittee(4, { checkpointInterval: 1, windowSize: 2 }) });
  member.prePrepare('A').prepare(1, 'A').prepare(2, 'A').commit(0, 'A').commit(1, 'A');
  const own = member.signed.find(({ kind }) => kind === 'checkpoint')!;
  if (own.kind !== 'checkpoint') throw new Error('no checkpoint');
  const { sequence, content } = own;
  const checkpoint = member.signAs(1, { kind: 'checkpoint', sequence, content });
  member.takeEffects();
  expect(member.receive(spoiled(checkpoint)).from(0, { kind: 'checkpoint', sequence, content }).takeEffects()).toEqual([
    'reject bad_share',
  ]);
  expect(member.receive(checkpoint).takeEffects()).toContain('stable 1');
});
