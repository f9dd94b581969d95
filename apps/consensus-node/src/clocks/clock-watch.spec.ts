import { setImmediate as aTurn } from 'node:timers/promises';
import { type CommittedBlock } from '@concordat/consensus';
import { memberIndex, type Millis, millis } from '@concordat/protocol';
import { FakeMember } from '../testing/fake-member';
import { ClockWatch } from './clock-watch';

const HOUR_MS = 3_600_000;
const START = 1_700_000_000_000;

/** The clock watch of member n1 in a swarm of four. The test controls all clocks. */
class Watching {
  /** How far each member's clock is ahead of the true time. */
  readonly aheadMs: Record<string, number> = { n0: 0, n1: 0, n2: 0, n3: 0 };
  readonly asked: string[] = [];
  readonly silent = new Set<string>();
  logTime = 0 as Millis;
  hasWork = false;
  private passedMs = 0;
  readonly watch: ClockWatch;

  constructor() {
    const { committee, nodeId, self } = new FakeMember();
    this.watch = new ClockWatch({
      nodeId,
      committee: () => committee,
      self: () => self,
      logTime: () => this.logTime,
      hasWork: () => this.hasWork,
      clock: { now: () => this.shownBy(nodeId), monotonicMs: () => this.passedMs },
      ask: (node) => {
        this.asked.push(node);
        return this.silent.has(node) ? Promise.reject(new Error('no responders')) : Promise.resolve(this.shownBy(node));
      },
    });
  }

  /** Advances the time, then runs one clock check. Returns the members that the check queried. */
  async pass(ms: number): Promise<string[]> {
    this.asked.length = 0;
    this.passedMs += ms;
    this.watch.look();
    await aTurn();
    this.passedMs += 100;
    return [...this.asked];
  }

  /** Advances the time without running a clock check. */
  tick(ms: number): void {
    this.passedMs += ms;
  }

  get apart(): Record<number, number> {
    return Object.fromEntries(this.watch.apart());
  }

  private shownBy(node: string): Millis {
    return millis(START + this.passedMs + (this.aheadMs[node] ?? 0));
  }
}

/** Returns a block with a batch and a certificate signed by the given members. */
const signedBy = (...signers: number[]): Pick<CommittedBlock, 'batch' | 'certificate'> =>
  ({
    batch: {},
    certificate: {
      signatures: signers.map((sender) => ({ sender: memberIndex(sender), signature: new Uint8Array() })),
    },
  }) as unknown as CommittedBlock;

describe('clock skew detection', () => {
  it("detects a peer's wrong clock soon after startup, without any client traffic", async () => {
    const member = new Watching();
    member.aheadMs['n3'] = 3 * HOUR_MS;
    expect(await member.pass(100)).toEqual(['n0', 'n2', 'n3']);
    expect(member.apart).toEqual({ 3: 3 * HOUR_MS });
    member.aheadMs['n3'] = 0;
    expect(await member.pass(2_000)).toEqual(['n0', 'n2', 'n3']);
    expect(member.apart).toEqual({});
    expect(await member.pass(50_000)).toEqual([]);
  });

  it('reports no skew when all clocks are corrected at the same time', async () => {
    const member = new Watching();
    for (const node of ['n0', 'n1', 'n2', 'n3']) member.aheadMs[node] = HOUR_MS;
    await member.pass(100);
    for (const node of ['n0', 'n1', 'n2', 'n3']) member.aheadMs[node] = 0;
    member.tick(100);
    expect(member.apart).toEqual({});
    expect(await member.pass(100)).toEqual(['n0', 'n2', 'n3']);
    expect(member.apart).toEqual({});
  });

  it("asks all peers for their time if a decision's certificate does not reveal which of them accepted the decision's timestamp", async () => {
    const member = new Watching();
    await member.pass(100);
    const { batch, certificate } = signedBy(0, 1, 2, 3);
    member.watch.onDecided({ batch, certificate: { ...certificate, chain: { below: [], above: [] } as never } });
    expect(await member.pass(2_000)).toEqual(['n0', 'n2', 'n3']);
  });

  it("checks the clock of a peer that missed a vote, and all peers' clocks after this member rejects a leader's timestamp", async () => {
    const member = new Watching();
    await member.pass(100);
    member.watch.onDecided(signedBy(0, 1, 2));
    expect(await member.pass(1_000)).toEqual([]);
    expect(await member.pass(2_000)).toEqual(['n3']);
    member.watch.onRefusedTime();
    expect(await member.pass(2_000)).toEqual(['n0', 'n2', 'n3']);
  });

  it("detects a jump of the local clock immediately, and uses the peers' time for deadlines", async () => {
    const member = new Watching();
    await member.pass(100);
    const before = member.watch.deadlineTime();
    member.aheadMs['n1'] = -HOUR_MS;
    await member.pass(100);
    expect(member.apart).toEqual({ 1: -HOUR_MS });
    expect(member.watch.deadlineTime() - before).toBe(200);
    member.aheadMs['n1'] = 0;
    await member.pass(100);
    expect(member.apart).toEqual({});
  });

  it("computes deadlines from the replicated log's latest timestamp if that is ahead of the local clock", () => {
    const member = new Watching();
    member.logTime = millis(START + HOUR_MS);
    expect(member.watch.deadlineTime()).toBe(START + HOUR_MS);
  });

  it('reports no skew for a peer that does not respond, and retries that peer', async () => {
    const member = new Watching();
    member.silent.add('n0');
    await member.pass(100);
    expect(member.apart).toEqual({});
    expect(await member.pass(2_000)).toEqual(['n0']);
  });
});

it('a member measures its round trips every 2 s while requests wait, but not while it is idle', async () => {
  const member = new Watching();
  await member.pass(100);
  expect(await member.pass(2_000)).toEqual([]);
  member.hasWork = true;
  expect(await member.pass(100)).toEqual(['n0', 'n2', 'n3']);
  expect(await member.pass(100)).toEqual([]);
  expect(await member.pass(2_000)).toEqual(['n0', 'n2', 'n3']);
});
