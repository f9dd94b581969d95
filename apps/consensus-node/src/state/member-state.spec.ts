import { type EnvelopeResults, type StableState } from '@concordat/consensus';
import { nodeId, view, ZERO_DIGEST } from '@concordat/protocol';
import { encodeStateRequest, type Result, type StateRequest } from '@concordat/shared-state';
import { FakeMember } from '../testing/fake-member';
import { RecentResults } from './recent-results';

describe("a member's key-value and lease service", () => {
  let member: FakeMember;
  beforeEach(() => {
    jest.useFakeTimers();
    member = new FakeMember();
  });
  afterEach(() => {
    member.shared.stop();
    jest.useRealTimers();
  });

  function execute(request: StateRequest): void {
    const signer = { kind: 'gateway', nodeId: nodeId('n1'), acceptedView: view(0) } as const;
    member.sharing.state.executorOf({ signer, signerKey: 'n:n1' }, 0)(encodeStateRequest(request));
    member.sharing.state.endBatch();
    member.shared.look();
  }

  async function pass(ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed += 100) {
      member.elapsedMs += 100;
      await jest.advanceTimersByTimeAsync(100);
    }
  }

  it('votes to expire a lease one TTL after its last renewal, and stops voting once the vote is executed', async () => {
    const { ordered } = member.sharing;
    execute({ op: 'grant', ttl_ms: 1000 });
    await pass(900);
    execute({ op: 'renew', leases: [1] });
    await pass(1000);
    expect(ordered).toEqual([]);
    await pass(100);
    expect(ordered).toEqual([{ op: 'expire', leases: [[1, 1]], priority: 'critical' }]);
    execute({ op: 'expire', leases: [[1, 1]] });
    await pass(3000);
    expect(ordered).toHaveLength(1);
  });

  it("measures a lease's TTL with the monotonic clock, ignoring wall clock changes", async () => {
    const { ordered } = member.sharing;
    execute({ op: 'grant', ttl_ms: 1000 });
    await pass(100);
    jest.setSystemTime(Date.now() + 3_600_000);
    member.elapsedMs += 999;
    await jest.advanceTimersByTimeAsync(5000);
    expect(ordered).toEqual([]);
    jest.setSystemTime(Date.now() - 7_200_000);
    member.elapsedMs += 1;
    await jest.advanceTimersByTimeAsync(100);
    expect(ordered).toEqual([{ op: 'expire', leases: [[1, 0]], priority: 'critical' }]);
  });

  it.each([
    ['a clean stop', true, 5_600],
    ['a crash', false, 6_000],
  ])("resumes a lease's TTL countdown after %s, without counting the downtime", async (_, isClean, leftMs) => {
    const { sharing } = member;
    execute({ op: 'grant', ttl_ms: 10_000 });
    await pass(4_500);
    member.shared.stop();
    if (isClean) await member.shared.saveTimes();
    member.elapsedMs += 60_000;
    sharing.restart();
    await pass(leftMs);
    expect(sharing.ordered).toEqual([]);
    await pass(100);
    expect(sharing.ordered).toEqual([{ op: 'expire', leases: [[1, 0]], priority: 'critical' }]);
  });

  it('loads the modules of a state once, when it first sees that state', () => {
    execute({ op: 'tick' });
    const preload = jest.spyOn(member.sharing.state, 'preloadApps');
    member.sharing.restart();
    expect(preload).toHaveBeenCalledTimes(1);
    execute({ op: 'tick' });
    expect(preload).toHaveBeenCalledTimes(1);
  });

  it('runs no timer when there are no leases and no waiting requests', async () => {
    execute({ op: 'grant', ttl_ms: 1000 });
    execute({ op: 'revoke', lease: 1 });
    await pass(100);
    expect(jest.getTimerCount()).toBe(0);
  });

  const stableAt = (revision: number, sequence = 8): StableState =>
    ({ certificate: { sequence }, shape: { shared: { pages: ZERO_DIGEST, revision } } }) as StableState;

  it('does not serve a stable checkpoint from the previous membership epoch, but waits for one from the current epoch', async () => {
    member.sharing.stable = stableAt(0, member.committee.table.baseSequence);
    const waiting = member.shared.stable(0, 1000);
    await jest.advanceTimersByTimeAsync(0);
    member.sharing.stable = stableAt(0);
    await pass(100);
    expect(await waiting).toEqual(stableAt(0));
  });

  it('submits no-op requests to reach the next checkpoint while callers wait for a checkpoint that includes a given revision', async () => {
    const { sharing, shared } = member;
    execute({ op: 'put', key: 'a', value: '' });
    sharing.stable = stableAt(0);
    const waiting = Promise.all([shared.stable(1, 1000), shared.stable(1, 1000), shared.stable(1, 100)]);
    await jest.advanceTimersByTimeAsync(0);
    await pass(200);
    sharing.stable = stableAt(1);
    await pass(100);
    expect(await waiting).toEqual([stableAt(1), stableAt(1), undefined]);
    expect(sharing.ordered).toEqual(Array(3).fill({ op: 'tick', priority: 'normal' }));
  });

  it('rejects waiting requests above its limit, and ends all waits when it stops', async () => {
    const wait = () => member.shared.until(() => false, 1000);
    const waiting = Array.from({ length: 16_384 }, wait);
    await expect(wait()).rejects.toMatchObject({ code: 'POOL_FULL' });
    member.shared.stop();
    expect(new Set(await Promise.all(waiting))).toEqual(new Set([false]));
  });
});

describe("a member's cache of recent request results", () => {
  const of = (envelope: string, result: Result) =>
    ({ envelope, results: [result] }) as unknown as EnvelopeResults<Result>;

  it('keeps the first result when the same request is added twice', () => {
    const recent = new RecentResults();
    for (const revision of [1, 2]) recent.add(of('a', { revision }));
    expect(recent.get('a')).toEqual([{ revision: 1 }]);
  });

  it.each([
    ['long strings', { message: 'x'.repeat(65_536) }],
    ['long arrays', { ended: Array<number>(8192).fill(1) }],
  ])(
    'evicts the oldest large results when full, but keeps an even older small result (large results contain %s)',
    (_, large) => {
      const recent = new RecentResults();
      recent.add(of('small', { revision: 1 }));
      for (let n = 0; n < 260; n++) recent.add(of(`large${n}`, { revision: 1, ...large }));
      expect(['small', 'large0', 'large259'].map((id) => recent.get(id) !== undefined)).toEqual([true, false, true]);
    },
  );
});
