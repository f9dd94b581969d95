import { ApiError, type CallPriority } from '@concordat/api';
import { FairQueue } from './fair-queue';

/** The call on whose behalf some work is done. */
export interface Job {
  readonly flow: readonly [
    priority: CallPriority | 'normal',
    party: string,
    client: string,
    operation: string,
    instance: string,
  ];
  /** The time, from `performance.now()`, after which the call is refused if it still waits in a queue. */
  readonly refuseAtMs: number;
}

/**
 * Returns true if the job of an internal operation is that of a member. Each member's calls have their own limit, so
 * they may wait for execution even if other callers have taken all places.
 */
export const isOfMember = ({ flow: [priority] }: Job): boolean => priority !== 'normal';

/** A job that waits for a resource. */
export interface WaitingJob extends Job {
  readonly refuse: (error: ApiError) => void;
}

/** The owner of a CallQueue. */
export interface QueueOwner {
  /** See `FairQueueOptions`. */
  readonly credit: number;
  /** Called periodically while jobs wait, before overdue jobs are refused. */
  readonly serve?: () => void;
  readonly onRefused: () => void;
}

/** The maximum number of calls that wait for one resource. */
export const WAITING_CALLS_MAX = 8_192;
/** Priority is a larger share, and not precedence, so a flood of renewals cannot stop the other calls. */
const WEIGHTS: Readonly<Record<CallPriority, number>> = { urgent: 4, peer: 4 };
const SWEEP_MS = 100;

/** Returns the error for a call that was refused, without any effect, because a member has too much work. */
export const overloaded = (subject = 'this member'): ApiError =>
  new ApiError(429, 'OVERLOADED', `${subject} is overloaded and did not execute the request: retry in a second`);

/** A fair queue that refuses calls when they have waited too long, or when too many wait. */
export class CallQueue<Waiting extends WaitingJob> extends FairQueue<Waiting> {
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly owner: QueueOwner) {
    super({ credit: owner.credit, weights: WEIGHTS });
  }

  override push(waiting: Waiting): void {
    super.push(waiting);
    if (this.size <= WAITING_CALLS_MAX) return;
    const isRefusable = ({ refuseAtMs }: Job): boolean => refuseAtMs < Infinity;
    const dropped = this.popLargest(isRefusable);
    if (dropped !== undefined) this.refuse([dropped]);
  }

  /** Call this when the resource is exhausted. The queue then checks the waiting times until it is empty. */
  startSweeping(): void {
    if (this.size > 0) this.timer ??= setTimeout(() => this.sweep(), SWEEP_MS).unref();
  }

  private sweep(): void {
    this.timer = undefined;
    this.owner.serve?.();
    const nowMs = performance.now();
    this.refuse(this.removeWhere(({ refuseAtMs }) => refuseAtMs <= nowMs));
    this.startSweeping();
  }

  private refuse(jobs: readonly Waiting[]): void {
    if (jobs.length === 0) return;
    const error = overloaded();
    for (const { refuse } of jobs) {
      this.owner.onRefused();
      refuse(error);
    }
  }
}
