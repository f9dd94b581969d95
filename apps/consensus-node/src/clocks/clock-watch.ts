import { type CommittedBlock } from '@concordat/consensus';
import { type Bus } from '@concordat/nats';
import { type Committee, type MemberIndex, type Millis, type NodeId, signersOf, subjectsOf } from '@concordat/protocol';
import { clocksApart } from '@concordat/gateway';
import { type ClockPort } from '@concordat/replica-host';

/** Asks a member what its clock shows; undefined for one that does not say. Rejects for one that does not answer. */
export type AskClock = (node: NodeId) => Promise<number | undefined>;

/** An answer that took longer says too little of the moment at which it was given. */
const ANSWER_TIMEOUT_MS = 1_000;
/** Between two questions to one member while nothing speaks against its clock. */
const CALM_MS = 60_000;
/** The same while something does, for each member of the swarm: so that all together ask as often in a large one. */
const DOUBT_MS = 500;
/** Questions that go out at one look. */
const QUESTIONS_MAX = 4;
/** A clock that moved by more than that against the one that never goes back was set, or the machine slept. */
const SET_MS = 1_000;
/** Age up to which a comparison is good enough: every proposal asks for it. */
const FRESH_MS = 50;

const [utf8, text] = [new TextEncoder(), new TextDecoder()];

/** Asks over the bus: what a member answers about its health has its clock. */
export const askClock =
  (bus: Pick<Bus, 'request'>, swarm: string): AskClock =>
  async (node) => {
    const subject = subjectsOf(swarm).api('health', node);
    const { bytes, error } = await bus.request(subject, utf8.encode('{}'), { timeoutMs: ANSWER_TIMEOUT_MS });
    if (error !== undefined) return undefined;
    const { clock } = JSON.parse(text.decode(bytes)) as { readonly clock?: unknown };
    return typeof clock === 'number' ? clock : undefined;
  };

/** What watching clocks needs. */
export interface ClockWatchOptions {
  readonly nodeId: NodeId;
  /** Of the epoch that the member is in. */
  readonly committee: () => Committee;
  readonly self: () => MemberIndex;
  readonly logTime: () => Millis;
  readonly ask: AskClock;
  readonly clock: Pick<ClockPort, 'now' | 'monotonicMs'>;
}

/** One other member's clock. */
interface Seen {
  askedAtMs: number;
  /** Something was decided without its vote, or a proposal was too far from the clock here: its clock may be wrong, or this one. */
  isDoubted: boolean;
  /** What its clock shows when the clock here that never goes back shows 0: so it holds, whatever people do to this machine's clock. */
  startedAt: number | undefined;
}

/**
 * Knows whose clock is too far from the others' to vote with them (Spec §6.3), this member's own included: it asks them now and then, and soon
 * when one of them may not have voted. What they say is shown to people, and decides nothing.
 */
export class ClockWatch {
  private readonly seen = new Map<NodeId, Seen>();
  /** What this machine's clock showed when the one that never goes back showed 0. */
  private ownStartedAt: number | undefined;
  private compared: { readonly atMs: number; readonly apart: ReadonlyMap<MemberIndex, number> } | undefined;

  constructor(private readonly options: ClockWatchOptions) {}

  /** Members that cannot vote for their clocks, each with by how much it is ahead. */
  apart(): ReadonlyMap<MemberIndex, number> {
    const atMs = this.options.clock.monotonicMs();
    if (this.compared === undefined || atMs - this.compared.atMs >= FRESH_MS)
      this.compared = { atMs, apart: this.compare() };
    return this.compared.apart;
  }

  private compare(): ReadonlyMap<MemberIndex, number> {
    const { committee, self, clock } = this.options;
    const ownStartedAt = clock.now() - clock.monotonicMs();
    // Where this clock was set, others may have been with it: what is known of them is worth nothing until they are asked again.
    if (Math.abs(ownStartedAt - (this.ownStartedAt ?? ownStartedAt)) > SET_MS) this.seen.clear();
    this.ownStartedAt = ownStartedAt;
    const aheadMs = new Map<MemberIndex, number>();
    for (const [node, { startedAt }] of this.seen) {
      const member = committee().indexOf(node);
      if (member !== undefined && startedAt !== undefined) aheadMs.set(member, startedAt - ownStartedAt);
    }
    return clocksApart({ committee: committee(), self: self(), aheadMs, boundMs: committee().table.logTimeBoundMs });
  }

  /**
   * What deadlines are counted from (Spec §6.3): the later of this member's clock and log time, since people set clocks back, and log time
   * never goes back. Where the clock is known to be wrong, the others' counts in its place: what is handed in here is as good as elsewhere.
   */
  deadlineTime(): Millis {
    const { clock, self, logTime } = this.options;
    return Math.max(Math.round(clock.now() - (this.apart().get(self()) ?? 0)), logTime()) as Millis;
  }

  /** A proposal was refused here for its time. */
  onRefusedTime(): void {
    for (const seen of this.seen.values()) seen.isDoubted = true;
  }

  /**
   * A block was decided: who has not signed may only have been slow. With HotStuff a decision is signed in a later block, perhaps one without a
   * batch, for which everybody votes whatever the time is.
   */
  onDecided({ batch, certificate }: Pick<CommittedBlock, 'batch' | 'certificate'>): void {
    if (batch === undefined) return;
    const signers = new Set(certificate.chain === undefined ? signersOf(certificate.signatures) : []);
    for (const [node, seen] of this.seen) {
      const member = this.options.committee().indexOf(node);
      if (member !== undefined && !signers.has(member)) seen.isDoubted = true;
    }
  }

  /** Called every now and then: asks whoever is due. */
  look(): void {
    const { committee, nodeId, clock } = this.options;
    const { n, table } = committee();
    const nowMs = clock.monotonicMs();
    const others = table.members.map((member) => member.nodeId).filter((node) => node !== nodeId);
    for (const node of this.seen.keys()) if (!others.includes(node)) this.seen.delete(node);
    // A clock that is wrong is set right some time, and then that is to show.
    const isAnyWrong = this.apart().size > 0;
    const due = others.filter((node) => {
      const seen = this.seen.get(node);
      return seen === undefined || nowMs - seen.askedAtMs >= (seen.isDoubted || isAnyWrong ? DOUBT_MS * n : CALM_MS);
    });
    for (const node of due.slice(0, QUESTIONS_MAX)) void this.ask(node, nowMs);
  }

  private async ask(node: NodeId, askedAtMs: number): Promise<void> {
    const seen = { askedAtMs, isDoubted: false, startedAt: this.seen.get(node)?.startedAt };
    this.seen.set(node, seen);
    try {
      const shown = await this.options.ask(node);
      const halfWayMs = (askedAtMs + this.options.clock.monotonicMs()) / 2;
      seen.startedAt = shown === undefined ? undefined : shown - halfWayMs;
    } catch {
      // It is down, or cut off: its heartbeats say so.
      seen.isDoubted = true;
    }
  }
}
