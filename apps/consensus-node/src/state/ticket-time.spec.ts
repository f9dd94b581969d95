import { nativeHash } from '@concordat/crypto';
import { clientId, type Envelope, nodeId, view } from '@concordat/protocol';
import { encodeStateRequest, isFailure, type StateRequest, TICKET_BOUNDS } from '@concordat/shared-state';
import { FakeMember, OPERATOR } from '../testing/fake-member';

const [ID, DIGEST] = [clientId(nativeHash, OPERATOR.publicKey), '0'.repeat(64)];
const BY_OPERATOR = { signer: { kind: 'client', publicKey: OPERATOR.publicKey }, signerKey: `c:${ID}` } as const;
const BY_MEMBER = {
  signer: { kind: 'gateway', nodeId: nodeId('n1'), acceptedView: view(0) },
  signerKey: 'g:n1',
} as const;
const ASK = { op: 'ask', kind: 'pay', key: 'k', digest: DIGEST } as const;
const said = (...tickets: number[][]) => ({ op: 'expire_tickets', tickets, priority: 'critical' });

describe("a member's ticket expiry timer", () => {
  let member: FakeMember;
  let ordered: unknown[];
  beforeEach(() => {
    jest.useFakeTimers();
    member = new FakeMember();
    ({ ordered } = member.sharing);
    const terms = { name: 'p', kinds: ['pay'], requesters: 'anybody', rule: 0, executors: [ID] } as const;
    execute({ op: 'set_policy', ...terms, life_ms: 1000, settle_ms: 2000 });
  });
  afterEach(() => {
    member.shared.stop();
    jest.useRealTimers();
  });

  function execute(
    request: StateRequest,
    by: Pick<Envelope, 'signer' | 'signerKey'> = BY_OPERATOR,
    time = Date.now(),
  ): void {
    expect(isFailure(member.sharing.state.executorOf(by, time)(encodeStateRequest(request)))).toBe(false);
    member.sharing.state.endBatch();
    member.shared.look();
  }

  async function pass(ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed += 100) {
      member.elapsedMs += 100;
      await jest.advanceTimersByTimeAsync(100);
    }
  }

  /** Returns the milliseconds until the member submits its next request, or Infinity after five seconds. */
  async function silentMs(): Promise<number> {
    const before = ordered.length;
    for (let ms = 100; ms <= 5000; ms += 100) {
      await pass(100);
      if (ordered.length > before) return ms;
    }
    return Infinity;
  }

  it('makes the member vote to expire the ticket at its deadline, and resend that vote until the cluster executes it', async () => {
    execute(ASK);
    expect([await silentMs(), await silentMs()]).toEqual([1000, 1000]);
    expect(ordered).toEqual([said([2, 0]), said([2, 0])]);
    execute({ op: 'expire_tickets', tickets: [[2, 0]] }, BY_MEMBER);
    expect(await silentMs()).toBe(Infinity);
  });

  it('restarts when the approved action starts, and stops when the outcome of the action is reported as unknown', async () => {
    execute(ASK);
    await pass(900);
    execute({ op: 'start', ticket: 2, kind: 'pay', resource: '', digest: DIGEST, store: 's' });
    expect([await silentMs(), ordered]).toEqual([2000, [said([2, 3])]]);
    execute({ op: 'finish', ticket: 2, outcome: 'unsure' });
    await pass(100);
    expect(jest.getTimerCount()).toBe(0);
  });

  it('waits only for the remaining lifetime if the ticket was created before the timer started', async () => {
    execute(ASK, BY_OPERATOR, Date.now() - 700);
    expect(await silentMs()).toBe(300);
  });

  it("fires once the ticket's lifetime has elapsed, even if the ticket's creation time is an hour ahead of the local clock", async () => {
    execute(ASK, BY_OPERATOR, Date.now() + 3_600_000);
    expect(await silentMs()).toBe(1100);
  });

  it('does not fire early when the wall clock jumps forward', async () => {
    execute(ASK);
    await pass(100);
    jest.setSystemTime(Date.now() + 3_600_000);
    expect(await silentMs()).toBe(900);
  });

  it('splits expiry votes into requests within the per-request ticket limit', async () => {
    for (let at = 0; at <= TICKET_BOUNDS.expiredAtOnce; at++) execute({ ...ASK, key: `k${at}` });
    await pass(1100);
    expect(ordered).toMatchObject([{ tickets: { length: TICKET_BOUNDS.expiredAtOnce } }, { tickets: { length: 1 } }]);
  });
});
