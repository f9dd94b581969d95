import type { CommittedBlock, ReplicaState } from '@concordat/consensus';
import { portableHash, type Envelope, type MemberIndex, type MessageKind, type Signed } from '@concordat/protocol';
import { CALM, Cluster, Random, settle, START, Workload, type NetworkRule, type ScheduleOptions } from '../index';
import type { Change } from '../schedules/schedule';
import type { Checker } from '../watch';

/** A membership change without its time, target node and approver. */
type Asked = Change extends infer C ? (C extends Change ? Omit<C, 'atMs' | 'to' | 'by'> : never) : never;

/**
 * A test fixture: a cluster in which the test injects faults step by step, and which records the members' votes and
 * decisions.
 */
export class Scene implements Checker {
  readonly cluster: Cluster;
  readonly signedVotes: { readonly member: MemberIndex; readonly message: Signed; readonly atMs: number }[] = [];
  readonly acknowledgedBlocks: { readonly member: MemberIndex; readonly block: CommittedBlock }[] = [];
  private readonly workload: Workload;
  private submitted = 0;

  constructor(options: Partial<ScheduleOptions> = {}, seed = 1, listeners: readonly Checker[] = []) {
    const all = { ...CALM, ...options };
    this.cluster = new Cluster(seed, all, portableHash, [this, ...listeners]);
    this.workload = new Workload(portableHash, new Random(seed), this.cluster.signatures, START, all.workload);
    this.cluster.start();
  }

  signed(member: MemberIndex, message: Signed): void {
    this.signedVotes.push({ member, message, atMs: this.cluster.elapsedMs });
  }

  acknowledged(member: MemberIndex, block: CommittedBlock): void {
    this.acknowledgedBlocks.push({ member, block });
  }

  /** Submits a new client request to member `to`. */
  submit(to: number, client = 0): Envelope {
    const text = `request ${String(this.submitted++)}`;
    const envelope = this.workload.ofClient(this.cluster.elapsedMs, { client, text });
    this.cluster.submit(to, envelope);
    return envelope;
  }

  /** Submits a membership change, approved by the operator, to member 0. */
  change(change: Asked): void {
    this.cluster.ask({ atMs: 0, to: 0, by: 'operator', ...change });
  }

  /** Returns a member's epoch, or -1 while it is down. */
  epoch(member: number): number {
    return this.state(member)?.epoch ?? -1;
  }

  /** Returns true if a member has a vote in its current epoch. */
  hasVote(member: number): boolean {
    return this.state(member)?.votes === true;
  }

  /** Runs until the given members are in the given epoch. */
  untilEpoch(epoch: number, ...members: number[]): void {
    this.until(() => members.every((member) => this.epoch(member) === epoch));
    expect(members.map((member) => this.epoch(member))).toEqual(members.map(() => epoch));
  }

  /** Submits `count` requests in turn, each after some member has executed the previous one. */
  decide(count: number, to: number): void {
    for (let index = 0; index < count; index++) {
      const before = this.cluster.agreement.length;
      this.submit(to);
      this.until(() => this.cluster.agreement.length > before);
    }
  }

  until(isDone: () => boolean, withinMs = 5000): void {
    expect(this.cluster.runUntil(this.cluster.elapsedMs + withinMs, isDone) || this.cluster.violations).toBe(true);
  }

  run(forMs: number): void {
    this.cluster.runUntil(this.cluster.elapsedMs + forMs);
  }

  impose(...rules: NetworkRule[]): void {
    for (const rule of rules) this.cluster.network.impose(rule);
  }

  /** Ends network rules that were imposed. */
  lift(...rules: NetworkRule[]): void {
    for (const rule of rules) this.cluster.network.lift(rule);
  }

  /** Returns the last sequence that a member has executed, or -1 while the member is down. */
  executed(member: number): number {
    return this.state(member)?.executed ?? -1;
  }

  view(member: number): number {
    return this.state(member)?.view ?? -1;
  }

  promisedView(member: number): number {
    return this.state(member)?.promisedView ?? -1;
  }

  stable(member: number): number {
    return this.state(member)?.stable ?? -1;
  }

  slots(member: number): number {
    return this.state(member)?.slots ?? -1;
  }

  /** Returns the blocks that a member has acknowledged, in order. */
  blocks(member: number): CommittedBlock[] {
    return this.acknowledgedBlocks
      .filter((entry) => entry.member === (member as MemberIndex))
      .map(({ block }) => block);
  }

  votes(kind: MessageKind, member: number, view: number): Signed[] {
    return this.signedVotes
      .filter((vote) => vote.member === member && vote.message.kind === kind && vote.message.view === view)
      .map((vote) => vote.message);
  }

  /**
   * Ends all faults, and asserts that the members reach the same state and that every admitted request gets an outcome.
   */
  settle(): void {
    const probes = this.cluster.correctMembers.map(({ index }) =>
      this.workload.ofGateway(index, this.cluster.elapsedMs, 'probe'),
    );
    settle(this.cluster, probes);
    expect(this.cluster.violations).toEqual([]);
  }

  /** Returns a member's replica state, or undefined while it is down. */
  state(member: number): ReplicaState | undefined {
    return this.cluster.member(member).engine?.state();
  }
}

/** Creates a rule that drops the matching messages. */
export const lost = (rule: Omit<NetworkRule, 'delayMs'>): NetworkRule => ({ ...rule, delayMs: 'lost' });
/** Creates a rule that delays the matching messages by `delayMs`. */
export const late = (delayMs: number, rule: Omit<NetworkRule, 'delayMs'>): NetworkRule => ({ ...rule, delayMs });

/** Creates rules that drop all messages from and to a member. */
export const cutOff = (member: number): NetworkRule[] => [lost({ from: [member] }), lost({ to: [member] })];
