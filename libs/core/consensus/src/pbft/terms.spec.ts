import { sequence, view, ZERO_DIGEST } from '@concordat/protocol';
import { Driver } from '../testing/driver';
import { envelopeOf } from '../testing/fixtures';
import { PacedMember } from '../testing/paced-member';

const TERM_MS = 5_000;

const requested = (member: PacedMember, sender: number, view = 1) => member.receive(member.viewChange(sender, view));
const reasonsOf = (member: PacedMember) => member.takeEffects().filter((effect) => effect.startsWith('leave'));

/** Lets members 1 and 2 request view 1, and member 1 start it after `delayMs`. */
function enterNextView(member: PacedMember, delayMs: number): PacedMember {
  const others = [1, 2].map((sender) => member.viewChange(sender, 1));
  for (const message of others) member.receive(message);
  const own = member.signed.findLast(({ kind }) => kind === 'viewChange')!;
  return member.pass(delayMs).receive(member.newView(1, [...others, own], []));
}

/** Makes a checkpoint stable that the member has not executed. */
function leaveBehind(member: PacedMember): void {
  const content = { stateDigest: ZERO_DIGEST, boundary: sequence(0), nextTableHash: ZERO_DIGEST };
  for (const sender of member.running) member.from(sender, { kind: 'checkpoint', sequence: sequence(1024), content });
}

describe("a PBFT leader's term", () => {
  it('is not shortened by a member that finds the leader slow', () => {
    const backup = new PacedMember(3).serve(11, 450).pass(49);
    expect(backup.promisedView).toBe(0);
    expect(backup.pass(1).promisedView).toBe(1);
  });

  it.each([0, 3])("is not shortened by one member's request, which member %d follows after the term", (self) => {
    const member = requested(new PacedMember(self), 2).pass(TERM_MS - 1);
    expect(member.promisedView).toBe(0);
    expect(member.pass(1).promisedView).toBe(1);
  });

  it('is not shortened by a member that shows a backup only the end of its backlog', () => {
    const leader = new Driver(0, { config: { batchSize: 4, pipelineDepth: 1 } }).start();
    const start = { view: view(0), sequence: sequence(0) };
    const backlog = Array.from({ length: 20 }, (_, index) => envelopeOf(`backlog ${String(index)}`));
    const last = envelopeOf('last');
    leader.from(3, { kind: 'requests', ...start, envelopes: [...backlog, last] });
    leader.from(1, {
      ...{ kind: 'status', ...start, promisedView: view(0), headDigest: ZERO_DIGEST },
      ...{ stableSequence: sequence(0), oldestSequence: sequence(1) },
      ...{ slots: [], waiting: [last.id], unheard: [], viewChangesHeld: [] },
    });
    const proposal = leader.drained().signed.find((message) => message.kind === 'prePrepare');
    expect(proposal?.batch?.envelopes.map(({ id }) => id)).toContain(last.id);
  });

  it('does not end the view if no member requests that', () => {
    expect(new PacedMember(3).pass(10 * TERM_MS).promisedView).toBe(0);
  });

  it('includes the time that the new leader takes for its NEW-VIEW', () => {
    const backup = requested(enterNextView(new PacedMember(3), 900), 2, 2).pass(TERM_MS - 901);
    expect(backup.promisedView).toBe(1);
    expect(backup.pass(1).promisedView).toBe(2);
  });

  it('does not include the time in which a member has waited alone for it', () => {
    const backup = new PacedMember(3).serve(12, 450).pass(3_000);
    expect(backup.promisedView).toBe(1);
    expect(requested(enterNextView(backup, 0), 2, 2).pass(TERM_MS - 1).promisedView).toBe(1);
  });
});

describe('after the term, a PBFT member', () => {
  it.each([
    [4, 1],
    [5, 0],
  ])('that has a request for view %d requests view %d', (view, promised) => {
    expect(requested(new PacedMember(3), 2, view).pass(TERM_MS).promisedView).toBe(promised);
  });

  it('ignores the request of a member that is down', () => {
    const backup = requested(new PacedMember(3), 2);
    backup.running = [0, 1];
    expect(backup.pass(TERM_MS).promisedView).toBe(0);
  });

  it('ignores the request of a member that has equivocated', () => {
    const backup = requested(new PacedMember(3).prepare(2, 'a').prepare(2, 'b'), 2);
    expect(backup.pass(TERM_MS).promisedView).toBe(0);
  });

  it.each([0, 2])('skips a leader that is down, if member %d requests the change', (sender) => {
    const backup = new PacedMember(3);
    backup.running = [0, 2];
    expect(requested(backup.pass(TERM_MS), sender, 2).promisedView).toBe(2);
  });

  it.each([
    ['stays if it still lacks a checkpoint from before the term', true, 1],
    ['leaves although it lacks a checkpoint from this term', false, 2],
  ])('%s', (_, isBefore, promised) => {
    const backup = new PacedMember(3);
    if (isBefore) leaveBehind(backup);
    enterNextView(backup, 0);
    if (!isBefore) leaveBehind(backup);
    expect(requested(backup, 2, 2).pass(TERM_MS).promisedView).toBe(promised);
  });

  it.each([0, 2])('does not skip the leader of the view that member %d requests', (sender) => {
    const backup = new PacedMember(3);
    backup.running = [0, 2];
    expect(requested(backup.pass(TERM_MS), sender, 1).promisedView).toBe(1);
  });

  it('does not skip a leader that has only just fallen silent', () => {
    const backup = new PacedMember(3).pass(TERM_MS);
    backup.running = [0, 2];
    expect(requested(backup.pass(600), 2, 2).promisedView).toBe(1);
  });

  it('skips no leader after a pause of its own', () => {
    const backup = new PacedMember(3).pass(TERM_MS);
    backup.now += 1_000;
    expect(requested(backup, 0).promisedView).toBe(1);
  });
});

it.each([
  ['planned near the end of a term', TERM_MS - 100, [0, 1, 2], 'term'],
  ['not planned early in a term', 1_000, [0, 1, 2], 'joined'],
  ['not planned if the leader is down', TERM_MS - 100, [1, 2], 'joined'],
  ['not planned if the leader is down after its term', TERM_MS, [1, 2], 'joined'],
])('a view change that a PBFT member joins is %s', (_, ms, running, reason) => {
  const backup = new PacedMember(3);
  backup.running = running;
  expect(reasonsOf(requested(requested(backup.pass(ms), 1), 2))).toEqual([`leave view 0: ${reason}`]);
});
