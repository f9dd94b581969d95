import { utf8Length } from '@concordat/protocol';
import { runsCode } from './applications/run-observer';
import { BOUNDS } from './limits';
import { isRead, operationEntry } from './operations/table';
import type { StateOperation } from './requests';
import { ANSWER_ITEM_BYTES, fail, type Failure } from './results';

/**
 * The work that one request caused: the size of its result in bytes, and the number of tree steps. All members compute
 * the same cost.
 */
export interface Cost {
  readonly bytes: number;
  readonly steps: number;
}

const COST_MAX = {
  envelope: { bytes: BOUNDS.answerBytes, steps: BOUNDS.envelopeSteps },
  batch: { bytes: BOUNDS.batchAnswerBytes, steps: BOUNDS.batchSteps },
  account: { bytes: BOUNDS.batchAnswerBytes / 4, steps: BOUNDS.batchSteps / 4 },
} as const;

/** The part of a batch's limit for applications that one application may use, and one of its callers. */
const APP_COST_MAX: Cost = { bytes: COST_MAX.batch.bytes / 2, steps: COST_MAX.batch.steps / 2 };
export const CALLER_COST_MAX: Cost = COST_MAX.account;
/** The calls of a burst that clients and members send before they know their cost. It is not part of the protocol. */
export const FIRST_CALLS = 6;

/** The size that is counted for a list item that is neither a string nor an object. */
const NUMBER_BYTES = 8;

/** Estimates the size of a result: the UTF-8 bytes of its strings, plus a fixed overhead per object and list item. */
export function answerBytes(value: unknown): number {
  if (typeof value === 'string') return utf8Length(value);
  if (typeof value !== 'object' || value === null) return 0;
  const least = Array.isArray(value) ? NUMBER_BYTES : 0;
  let bytes = ANSWER_ITEM_BYTES;
  for (const each of Object.values(value)) bytes += Math.max(least, answerBytes(each));
  return bytes;
}

/**
 * Limits the total work of the requests in one envelope or one batch (Spec §14.3). The limit is needed because a small
 * request can produce a large result or traverse a long lock queue. Reads and writes are counted separately, so that
 * readers cannot starve writers. The calls and queries of applications are counted apart from both.
 *
 * Lease renewals and expiry votes are exempt. A member puts the requests of many callers into one envelope, so one
 * caller could otherwise use up the limit and prevent another caller's lease from being renewed or from expiring.
 * Ticket expiry votes, halts, and approvals and withdrawals of changes are also exempt. `BatchQuota` limits the latter
 * for each signer.
 */
export class WorkLimit {
  private readonly reads = { bytes: 0, steps: 0 };
  private readonly writes = { bytes: 0, steps: 0 };
  private readonly applications = { bytes: 0, steps: 0 };
  private readonly queries = { bytes: 0, steps: 0 };

  constructor(
    private readonly of: keyof typeof COST_MAX,
    private readonly max: Cost = COST_MAX[of],
  ) {}

  /**
   * Returns an ENVELOPE_FULL failure if earlier requests have exceeded the limit, or undefined if the request may
   * execute.
   */
  refusal(request: StateOperation): Failure | undefined {
    const [spent, max] = [this.spentOn(request), this.max];
    if (spent === undefined || (spent.bytes <= max.bytes && spent.steps <= max.steps)) return undefined;
    if (this.of === 'account') return fail('ENVELOPE_FULL', 'account_work_limit_reached');
    return fail('ENVELOPE_FULL', 'work_limit_reached', { scope: this.of });
  }

  spend(request: StateOperation, { bytes, steps }: Cost): void {
    const spent = this.spentOn(request);
    if (spent === undefined) return;
    spent.bytes += bytes;
    // A member packs the calls of many applications into one envelope, so only the batch limits their steps.
    if (this.of !== 'envelope' || !runsCode(request)) spent.steps += steps;
  }

  private spentOn(request: StateOperation): { bytes: number; steps: number } | undefined {
    if (operationEntry(request.op).unmetered) return undefined;
    // Any reader may order a query, so queries must not use up a batch's calls. An envelope's results share one message.
    if (runsCode(request)) return isRead(request) && this.of !== 'envelope' ? this.queries : this.applications;
    return isRead(request) ? this.reads : this.writes;
  }
}

export type Limiter = Pick<WorkLimit, 'refusal' | 'spend'>;

/**
 * Counts the work of a round of unordered reads, which a member evaluates in one step (Spec §14.10). It refuses no
 * single read, because the result would then differ from that of an older release.
 */
export class RoundWork implements Limiter {
  private bytes = 0;
  private steps = 0;

  /** True if no further question may begin. Until then, no limit of a batch is exceeded either. */
  get isFull(): boolean {
    return this.bytes > COST_MAX.envelope.bytes || this.steps > CALLER_COST_MAX.steps;
  }

  refusal(): undefined {
    return undefined;
  }

  spend(_request: StateOperation, cost: Cost): void {
    this.bytes += cost.bytes;
    this.steps += cost.steps;
  }
}

/** The caller against which work counts. `holder` is its party, or else its account. `parties` counts all parties. */
export interface WorkAccount {
  readonly account: string;
  readonly holder: string;
  readonly parties: number;
}

/**
 * The work limits of one batch (Spec §17.3). Each account may use only a part. Each party also has a guaranteed part,
 * because another party can admit any number of accounts.
 *
 * The work of applications is divided by application and caller instead, and has no guarantee (Spec §19.5). One run can
 * take two fifths of the limit, so a run for each party would make the duration of a batch grow with the swarm.
 */
export class BatchLimits {
  private readonly total = new WorkLimit('batch');
  private readonly byAccount = new Map<string, WorkLimit>();
  private readonly byHolder = new Map<string, Limiter>();
  private readonly byApp = new Map<string, WorkLimit>();

  /** Returns the limits for a request whose work counts against this account, or against none. `caller` is a client id. */
  of(request: StateOperation, payer?: WorkAccount, caller = ''): Limiter[] {
    if (runsCode(request))
      return [
        this.total,
        this.ofApp(request.app, APP_COST_MAX),
        this.ofApp(`${request.app}/${caller}`, CALLER_COST_MAX),
      ];
    if (payer === undefined) return [this.total];
    const own = this.byAccount.get(payer.account) ?? new WorkLimit('account');
    const shared = this.byHolder.get(payer.holder) ?? this.totalWithGuarantee(payer.parties + 1);
    this.byAccount.set(payer.account, own);
    this.byHolder.set(payer.holder, shared);
    return [shared, own];
  }

  private ofApp(name: string, max: Cost): Limiter {
    return this.byApp.getOrInsertComputed(name, () => new WorkLimit('batch', max));
  }

  private totalWithGuarantee(parts: number): Limiter {
    const { bytes, steps } = COST_MAX.batch;
    const guaranteed = new WorkLimit('batch', { bytes: bytes / parts, steps: steps / parts });
    return {
      refusal: (request) => guaranteed.refusal(request) && this.total.refusal(request),
      spend: (request, cost) => {
        guaranteed.spend(request, cost);
        this.total.spend(request, cost);
      },
    };
  }
}
