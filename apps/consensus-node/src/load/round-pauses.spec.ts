import { type WaitingJob } from './call-queue';
import { createJob, MemberLoad } from './member-load';
import { ATTEST_GETS, RoundPauses } from './round-pauses';

const ROUND_MS = 21;
const roundOf = (member: string, instance = '') => createJob('attest_reads', 'peer', { member, client: '', instance });

describe('the pauses between large read rounds', () => {
  beforeEach(() => void jest.useFakeTimers());
  afterEach(() => void jest.useRealTimers());

  function setUp() {
    const thread = { idleMs: 0 };
    const resume = jest.fn();
    const refuse = jest.fn();
    const pauses = new RoundPauses<WaitingJob>({ idleMs: () => thread.idleMs, resume, onRefused: jest.fn() });
    return { thread, resume, refuse, pauses, holds: (job = roundOf('a')) => pauses.holds({ ...job, refuse }) };
  }

  it.each([
    ['a sixteenth of a busy thread', 0, 1 / 16],
    ['half of an idle thread', 1, 1 / 2],
  ])('give a member %s, whichever connections it uses', (_, idleShare, share) => {
    const { pauses, thread, holds, resume } = setUp();
    const startMs = performance.now();
    for (let round = 0; round < 500; round++) {
      const job = { ...roundOf('a', `${round}`), refuseAtMs: Infinity };
      resume.mockClear();
      const isHeld = holds(job);
      while (isHeld && resume.mock.calls.length === 0) {
        thread.idleMs += idleShare;
        jest.advanceTimersByTime(1);
      }
      jest.advanceTimersByTime(ROUND_MS);
      pauses.charge(job, ROUND_MS);
    }
    expect((500 * ROUND_MS) / (performance.now() - startMs)).toBeCloseTo(share, 1);
  });

  it('refuse the overdue rounds of that member only, and end', () => {
    const { pauses, holds, refuse } = setUp();
    for (let round = 0; round < 20; round++) pauses.charge(roundOf('a'), ROUND_MS);
    const others = ['attest_state', ATTEST_GETS].map((name) =>
      createJob(name, 'peer', { member: 'a', client: '', instance: '' }),
    );
    expect([holds(), holds(roundOf('b')), ...others.map(holds)]).toEqual([true, false, false, false]);
    expect(pauses.waiting).toBe(1);
    jest.advanceTimersByTime(500);
    expect(pauses.waiting).toBe(0);
    expect(refuse.mock.calls).toMatchObject([[{ code: 'OVERLOADED' }]]);
    jest.advanceTimersByTime(5_000);
    expect(holds()).toBe(false);
  });

  it.each([
    ['small rounds', () => roundOf('a'), 10_000, 1],
    ['one pause of the process', () => roundOf('a'), 1, 5_000],
    ["this member's own rounds", () => createJob('attest_reads', 'peer'), 100, ROUND_MS],
  ])('do not follow %s', (_, job, rounds, elapsedMs) => {
    const { pauses, holds } = setUp();
    for (let round = 0; round < rounds; round++) pauses.charge(job(), elapsedMs);
    expect(holds(job())).toBe(false);
  });
});

describe('a member with a backlog of large read rounds', () => {
  afterEach(() => jest.restoreAllMocks());

  it('pauses them, resumes them, and counts their time as spare', async () => {
    const realMs = performance.now.bind(performance);
    let workedMs = 0;
    jest.spyOn(performance, 'now').mockImplementation(() => realMs() + workedMs);
    const holds = jest.spyOn(RoundPauses.prototype, 'holds');
    const load = new MemberLoad();
    // Real time also passes. The rounds therefore have no deadline, and continue until one has been paused.
    const hasPaused = () => holds.mock.results.some(({ value }) => value === true);
    let rounds = 0;
    for (; rounds < 20 || (rounds < 1_000 && !hasPaused()); rounds++) {
      await load.thread.enter({ ...roundOf('a'), refuseAtMs: Infinity });
      workedMs += ROUND_MS;
    }
    await load.thread.enter(createJob('get'));
    expect(holds).toHaveReturnedWith(true);
    expect(load.spareMs - performance.nodeTiming.idleTime).toBeGreaterThanOrEqual(rounds * ROUND_MS);
  });
});
