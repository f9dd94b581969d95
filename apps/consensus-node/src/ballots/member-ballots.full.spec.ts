import { decodeOpenVote } from '@concordat/ballots';
import { utf8Bytes } from '@concordat/protocol';
import { BallotSwarm } from '../testing/ballot-swarm';
import { type TaskRunner } from '../worker/lazy-worker';
import { BallotCounter, WAITING_VOTES_MAX } from './ballot-counter';

/** Opens a ballot and waits until it accepts votes. */
async function opened(voters: number, choices?: readonly string[]): Promise<{ swarm: BallotSwarm; id: string }> {
  const swarm = new BallotSwarm();
  const id = swarm.open(voters, choices);
  expect(await swarm.until(() => swarm.view(id).digest !== undefined)).toBe(true);
  return { swarm, id };
}

const countsAt = (swarm: BallotSwarm, member: number, id: string): readonly number[] | undefined =>
  swarm.members[member]?.countOf(id)?.result.counts;

describe('members running a secret poll', () => {
  it('generate an encryption key when the first poll opens, and count the votes once every voter has voted', async () => {
    const { swarm, id } = await opened(3, ['red', 'green', 'blue']);
    expect(swarm.logged.filter((text) => text.endsWith('the ballot key is ready')).length).toBeGreaterThan(0);
    for (const [voter, choice] of [2, 0, 2].entries()) swarm.cast(id, voter, choice);
    expect(await swarm.until(() => [0, 1, 2].every((member) => countsAt(swarm, member, id) !== undefined))).toBe(true);
    expect([0, 1, 2].map((member) => countsAt(swarm, member, id))).toEqual([0, 1, 2].map(() => [1, 0, 2]));
    expect(swarm.view(id).contributions.length).toBeGreaterThanOrEqual(3);
  });

  it('tally at the deadline, excluding an invalid vote, even if one member is silent', async () => {
    const { swarm, id } = await opened(4);
    swarm.cast(id, 0, 0);
    swarm.cast(id, 1, 0, { ballot: swarm.swarmId });
    swarm.silent.add(0);
    expect(await swarm.until(() => swarm.view(id).contributions.length > 0)).toBe(false);
    expect(await swarm.until(() => countsAt(swarm, 1, id) !== undefined, 5_000)).toBe(true);
    expect(countsAt(swarm, 1, id)).toEqual([1, 0]);
    expect(swarm.members[1]?.countOf(id)?.invalid.map(({ voter }) => voter)).toEqual([1]);
    const { body = '' } = (await swarm.metrics[1]?.scrape()) ?? {};
    expect(body).toContain('ballot_faults_total{part="vote"} 1');
  });

  it('decrypt nothing while voting is open, because a partial sum could reveal votes', async () => {
    const { swarm, id } = await opened(2);
    swarm.cast(id, 0, 0);
    expect(await swarm.until(() => swarm.tasks.length > 0)).toBe(false);
    swarm.cast(id, 1, 0);
    expect(await swarm.until(() => swarm.tasks.includes('tally'))).toBe(true);
  });

  it("recover their key shares from the log and tally after restarts and a member's removal", async () => {
    const { swarm, id } = await opened(2);
    swarm.cast(id, 0, 1);
    swarm.restart(1);
    swarm.nextEpoch(({ nodeId }) => nodeId !== 'n0');
    swarm.cast(id, 1, 1);
    swarm.restart(2);
    expect(await swarm.until(() => countsAt(swarm, 2, id) !== undefined)).toBe(true);
    expect(countsAt(swarm, 2, id)).toEqual([0, 2]);
    const { keyEpoch, signedIn, contributions } = swarm.view(id);
    expect([keyEpoch, signedIn, contributions.length]).toEqual([0, 1, 3]);
  });
});

it.each([
  ['{"a":1}', { choice: 0, reason: '' }],
  ['{"a":', { choice: 1, reason: 'the value is not JSON text in UTF-8' }],
])(
  'when a proposal needs unanimous approval, members approve it automatically only if its value is valid JSON (value: %s)',
  async (text, word) => {
    const swarm = new BallotSwarm();
    const voters = swarm.committee.table.members.map(({ publicKey: key }) => ({ key }));
    const proposal = { category: 'general', value: utf8Bytes(text) } as const;
    const terms = { voters, secrecy: 'open', rule: 'unanimous', proposal } as const;
    const id = swarm.open(0, ['approve', 'reject'], terms);
    expect(await swarm.until(() => swarm.view(id).isTallied)).toBe(true);
    expect(swarm.view(id).casts.map(({ vote }) => decodeOpenVote(vote, 2))).toEqual(voters.map(() => word));
  },
);

describe('verification of encrypted votes in a secret poll', () => {
  it("accepts a valid vote, and rejects the same vote under another voter's index", async () => {
    const { swarm, id } = await opened(2);
    const judge = (vote: ReturnType<BallotSwarm['vote']>) => swarm.members[3]?.verify(swarm.keyed(id), vote);
    expect(await judge(swarm.vote(id, 0, 1))).toBeUndefined();
    expect(await judge({ ...swarm.vote(id, 0, 1), voter: 1 })).toMatchObject({ code: 'bad_choice' });
  });

  it('reports its queue as full at the maximum number of unverified votes, and has room again once they are verified', async () => {
    const { swarm, id } = await opened(2);
    let answer = (): void => undefined;
    const judged = new Promise<void>((done) => (answer = done));
    const thread = { hasEnded: false, run: () => judged, stop: () => undefined } as unknown as TaskRunner;
    const room = new BallotCounter(
      () => 0,
      () => undefined,
      () => thread,
    );
    const vote = swarm.vote(id, 0, 1);
    const waiting = Array.from({ length: WAITING_VOTES_MAX }, () => {
      expect(room.hasRoomForVote).toBe(true);
      return room.verify(swarm.keyed(id), vote);
    });
    expect(room.hasRoomForVote).toBe(false);
    answer();
    await Promise.all(waiting);
    expect(room.hasRoomForVote).toBe(true);
  });
});
