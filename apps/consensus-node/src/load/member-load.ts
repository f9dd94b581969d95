import { type CallPriority } from '@concordat/api';
import { type CallSource } from '@concordat/service';
import { type StateOperation } from '@concordat/shared-state';
import { type LoadResource } from '@concordat/telemetry';
import { type Job, WAITING_CALLS_MAX } from './call-queue';
import { CodeLoading } from './code-loading';
import { CostWindow } from './cost-window';
import { PartySlots } from './party-slots';
import { SlowFunctions } from './slow-functions';
import { TimeSlices } from './time-slices';
import { Utilization } from './utilization';

/**
 * How long a call may wait in this member's queues. Clients give a member 3 s before they try another one, and a
 * member gives its peers 1 s for a round. A refusal must arrive earlier than that.
 */
export const QUEUE_WAIT_MS = { normal: 2_000, urgent: 2_000, peer: 400 } as const;
/** How long a member counts as overloaded after a backlog. It exceeds the duration of a read round. */
const OVERLOADED_MS = 1_500;
const COST_IN_FLIGHT = { least: 256, first: 1_024, most: 8_192 };
/** The maximum number of requests that wait for the next decision. */
export const DECISION_POLLS_MAX = 2_048;
const SELF: CallSource = { client: '', instance: '' };

/**
 * Returns the job of a call that arrives now. It waits for at most half of the call's own timeout. A member counts as a
 * party of its own, apart from the clients that it has admitted.
 */
export function createJob(
  operation: string,
  priority: CallPriority | 'normal' = 'normal',
  { member, party = member === undefined ? '' : `member ${member}`, client, instance }: CallSource = SELF,
  timeoutMs = Infinity,
): Job {
  const refuseAtMs = performance.now() + Math.min(QUEUE_WAIT_MS[priority], timeoutMs / 2);
  return { flow: [priority, party, client, operation, instance], refuseAtMs };
}

/** The resources of a member that callers share (ADR 48). */
export class MemberLoad {
  readonly thread = new TimeSlices(() => this.onRefused('thread'));
  /** The requests that this member has submitted, and that are not executed yet. For the unit, see `costs.ts`. */
  readonly ordering = new CostWindow(COST_IN_FLIGHT, () => this.onRefused('ordering'));
  /** The results that other members are computing and signing for this member's callers, in the same unit. */
  readonly rounds = new CostWindow(COST_IN_FLIGHT, () => this.onRefused('rounds'));
  /** The calls that are reading stored decisions. Each costs 1. */
  readonly disk = new CostWindow({ least: 4, first: 4, most: 4 }, () => this.onRefused('disk'));
  /** A refusal here concerns one function, so it does not make the member count as overloaded. */
  readonly code = new SlowFunctions(() => this.refusals?.inc('code'));
  /** The calls of admitted clients that have no response yet. Most of them wait for a change. */
  readonly openCalls = new PartySlots(WAITING_CALLS_MAX, 'open calls');
  /** Long polls for decisions have a lower limit, so they are shared separately. */
  readonly decisionPolls = new PartySlots(DECISION_POLLS_MAX, 'requests that wait for decisions');
  readonly utilization = new Utilization();
  readonly codeLoading = new CodeLoading();
  private refusedMs = -Infinity;

  constructor(private readonly refusals?: { inc(resource: LoadResource): void }) {}

  /**
   * The job of the running step. A handler that needs it after waiting must read it first. Outside a step, the work
   * counts as the member's own.
   */
  get job(): Job {
    return this.thread.current ?? createJob('');
  }

  /** The time that consensus has not needed (Spec §3.8). Readers use all time that a slow leader leaves, so theirs counts. */
  get spareMs(): number {
    return performance.nodeTiming.idleTime + this.thread.usedMs;
  }

  /** True if calls have just waited for other members, or were refused. Load is then the probable cause of a timeout. */
  get isOverloaded(): boolean {
    const latestMs = Math.max(this.ordering.backlogAtMs, this.rounds.backlogAtMs, this.refusedMs);
    return performance.now() - latestMs < OVERLOADED_MS;
  }

  /** Waits for a result, and then for the running call's next step. One event can end the waits of thousands of calls. */
  async after<T>(waiting: Promise<T>, job = this.job): Promise<T> {
    const result = await waiting;
    await this.thread.resume(job);
    return result;
  }

  /** Waits until the running call may run the slow functions in its requests, if any. Rejects with OVERLOADED. */
  beforeCode(requests: readonly StateOperation[], job = this.job): Promise<unknown> | undefined {
    const waiting = this.code.enter(job, requests);
    return waiting && this.after(waiting, job);
  }

  /** Reads stored decisions for the running call. Rejects with OVERLOADED. */
  fromDisk<T>(read: () => Promise<T>): Promise<T> {
    const { job } = this;
    return this.disk.run(job, 1, async () => {
      const result = await read();
      // The call keeps its place until it can use the result, which bounds the memory that results occupy.
      await this.thread.resume(job);
      return result;
    });
  }

  private onRefused(resource: LoadResource): void {
    this.refusedMs = performance.now();
    this.refusals?.inc(resource);
  }
}
