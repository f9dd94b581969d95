import { randomBytes } from 'node:crypto';
import { createReadQuestion, encodeStateRequest, READ_BOUNDS } from '@concordat/shared-state';
import { createJob } from '../load/member-load';
import { FakeMember } from '../testing/fake-member';
import { KEEP_ALIVE_BARRIER_MS } from './keep-alives';
import { BARRIER_WAIT_MS, BARRIER_WAITERS_MAX } from './read-signer';

let member: FakeMember;
beforeEach(() => {
  jest.useFakeTimers({ doNotFake: ['nextTick'] });
  member = new FakeMember();
});
afterEach(() => jest.useRealTimers());

const question = (length = 1) =>
  createReadQuestion(
    Array.from({ length }, () => ({ op: 'get', key: 'a' })),
    randomBytes,
  );
const PENDING = 'pending';
const after = async <T>(ms: number, work: Promise<T>) => {
  await jest.advanceTimersByTimeAsync(ms);
  return Promise.race([work, Promise.resolve(PENDING)]);
};
const ANSWERED = { revision: 0, results: [{ entry: null }] };

describe('a member that is asked to sign the result of a quorum read', () => {
  const answer = () => member.reads.signer.answer(0, [question()]);
  const progress = (executed: number, barrier: number | undefined) => {
    Object.assign(member.readers, { executed, barrier });
    member.reads.signer.onProgress();
  };

  it('signs as soon as it has executed the batches that it had voted for when the read arrived', async () => {
    progress(0, 2);
    const answering = answer();
    progress(1, 3);
    expect(await after(0, answering)).toBe(PENDING);
    progress(2, 4);
    expect(await after(0, answering)).toHaveProperty('statement');
    expect(jest.getTimerCount()).toBe(0);
  });

  it('refuses if the batches that it voted for are not executed in time', async () => {
    progress(0, 1);
    expect(await after(BARRIER_WAIT_MS, answer())).toBeUndefined();
  });

  it('waits longer for the same batches before it refuses a keep-alive', async () => {
    const acknowledge = () => member.keepAlives.acknowledge(member.committee.hash, [], member.load.job);
    progress(0, 1);
    const acknowledging = acknowledge();
    expect(await after(KEEP_ALIVE_BARRIER_MS - 1, acknowledging)).toBe(PENDING);
    progress(1, 2);
    expect(await after(0, acknowledging)).toHaveProperty('signature');
    expect(await after(KEEP_ALIVE_BARRIER_MS, acknowledge())).toBeUndefined();
  });

  it('orders a request to fill the sequence of a vote that is not executed in time', async () => {
    progress(0, 1);
    await after(BARRIER_WAIT_MS, answer());
    expect(member.readers.filledSequences).toBe(1);
  });

  it('refuses if it learns, before signing, that the current membership epoch is ending', async () => {
    progress(0, 1);
    const answering = answer();
    progress(1, 1);
    progress(2, undefined);
    expect(await after(0, answering)).toBeUndefined();
  });

  it('refuses after its consensus engine has halted', async () => {
    member.readers.isRunning = false;
    expect(await answer()).toBeUndefined();
  });

  it('refuses reads above its limit of waiting reads, and accepts them again later', async () => {
    progress(0, 1);
    const waiting = Array.from({ length: BARRIER_WAITERS_MAX }, answer);
    expect(await after(0, Promise.race(waiting))).toBe(PENDING);
    expect(await after(0, answer())).toBeUndefined();
    const ofMember = member.reads.signer.answer(0, [question()], createJob('attest_reads', 'peer'));
    expect(await after(0, ofMember)).toBe(PENDING);
    progress(0, undefined);
    await Promise.all(waiting);
    progress(0, 1);
    expect(await after(0, answer())).toBe(PENDING);
  });
});

describe('a member that coordinates quorum reads', () => {
  const read = (length = 1) => member.reads.read(question(length));
  const rounds = () =>
    member.readers.asked.filter(({ node }) => node === 'n3').map(({ questions }) => questions.length);

  it.each(['silent', 'lies', 'refuses'] as const)(
    'completes a read without waiting for a single faulty peer (fault: %s)',
    async (fault) => {
      member.sharing.faults = { n2: fault };
      expect(await after(0, read())).toMatchObject(ANSWERED);
      expect(jest.getTimerCount()).toBe(0);
    },
  );

  it.each([
    [{ n2: 'refuses', n3: 'refuses' }, 0],
    [{ n2: 'lies', n3: 'silent' }, 50],
    [{ n2: 'silent', n3: 'silent' }, 1_000],
  ] as const)(
    'reports that it found no quorum if two of four members are faulty (faults: %j, reported within %i ms)',
    async (faults, ms) => {
      member.sharing.faults = faults;
      expect(await after(ms, read(2))).toBeUndefined();
      expect(member.readers.counted).toEqual({ ok: 0, no_quorum: 2 });
    },
  );

  it.each([
    [['n2', 'n3'], {}],
    [['n2'], { n3: 'silent' }],
  ] as const)(
    'refuses a read that lacks a quorum because peers are overloaded (%j, faults: %j)',
    async (peers, faults) => {
      member.readers.overloaded = peers;
      member.sharing.faults = faults;
      expect(
        await after(
          1_000,
          read().catch((error: unknown) => error),
        ),
      ).toMatchObject({ status: 429, code: 'OVERLOADED' });
    },
  );

  it('refuses a read that all peers answer if it is overloaded and does not reach its own barrier', async () => {
    jest.spyOn(member.load, 'isOverloaded', 'get').mockReturnValue(true);
    member.readers.barrier = 1;
    const failure = read().catch((error: unknown) => error);
    expect(await after(1_000, failure)).toMatchObject({ code: 'OVERLOADED' });
  });

  it('lets a read be ordered if a quorum disagrees, even if one peer claims to be overloaded', async () => {
    member.readers.overloaded = ['n2'];
    member.sharing.faults = { n3: 'lies' };
    expect(await after(1_000, read())).toBeUndefined();
  });

  it('gives each list its own round until it has learned that lists are small', async () => {
    const list = () => member.reads.read(createReadQuestion([{ op: 'list', prefix: '' }], randomBytes));
    const lists = () => after(0, Promise.all([list(), list(), list(), list()]));
    await lists();
    await lists();
    expect(rounds()).toEqual([1, 1, 1, 1, 3, 1]);
  });

  it('repeats the questions that exceed the work limit of a round, and orders none', async () => {
    const put = encodeStateRequest({ op: 'put', key: 'a', value: 'x'.repeat(60_000) });
    member.sharing.state.executorOf(
      { signer: { kind: 'client', publicKey: randomBytes(32) }, signerKey: 'c:a' },
      0,
    )(put);
    await after(10, Promise.all(Array.from({ length: 5 }, () => read())));
    expect(rounds()).toEqual([5, 1, 1]);
    expect(member.readers.counted).toEqual({ ok: 5, no_quorum: 0 });
  });

  it('batches concurrent reads into shared requests to its peers, within the size limits', async () => {
    const reads = [...Array.from({ length: READ_BOUNDS.questions + 2 }, () => read()), read(READ_BOUNDS.reads)];
    await after(0, Promise.all(reads));
    expect(rounds()).toEqual([READ_BOUNDS.questions, 2, 1]);
    expect(member.readers.counted).toEqual({ ok: READ_BOUNDS.questions + 2 + READ_BOUNDS.reads, no_quorum: 0 });
  });
});
