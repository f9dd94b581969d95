import type { Envelope } from '@concordat/protocol';
import {
  answerBytes,
  isFailure,
  isRead,
  operationEntry,
  POOL,
  type Result,
  type StateOperation,
} from '@concordat/shared-state';
import type { Actor, ClientModel, Findings } from './model';

const ENVELOPE_BYTES = 128 * 1024;
const BATCH_BYTES = 4 * 1024 * 1024;

/** Checks the limits on the bytes of a batch's results (Spec §14.3, §17.3). No schedule reaches those on steps. */
export class WorkChecker {
  private readonly reads = new Map<string, number>();
  private readonly writes = new Map<string, number>();

  constructor(
    private readonly model: ClientModel,
    private readonly findings: Findings,
  ) {}

  endBatch(): void {
    this.reads.clear();
    this.writes.clear();
  }

  /** `actor` is undefined if the delegation is invalid. */
  check({ id }: Envelope, actor: Actor | undefined, request: StateOperation, result: Result): void {
    if (operationEntry(request.op).unmetered) return;
    const { model, findings } = this;
    const spent = isRead(request) ? this.reads : this.writes;
    const account = this.accountOf(actor, request);
    const own = account && `account ${account}`;
    const shared = account && `holder ${model.partyOf(account) ?? account}`;
    const isAbove = (name: string | undefined, max: number): boolean => (spent.get(name ?? '') ?? 0) > max;
    const isBatchFull = isAbove('batch', BATCH_BYTES);
    const isAccountFull = isAbove(own, BATCH_BYTES / 4);
    const isGuaranteed = shared !== undefined && !isAbove(shared, BATCH_BYTES / (model.parties.length + 1));
    const isRefused = isAbove(id, ENVELOPE_BYTES) || isAccountFull || (isBatchFull && !isGuaranteed);
    const found = isFailure(result) && result.error === 'ENVELOPE_FULL';
    findings.expect('client-work', 'whether the request exceeds a work limit', found, isRefused);
    if (isBatchFull && !isAccountFull) findings.reach(isGuaranteed ? 'work_guaranteed' : 'guaranteed_work_used');
    if (isAccountFull && !isBatchFull) findings.reach(account === POOL ? 'pool_work' : 'account_work');
    if (isRefused) return;
    const bytes = answerBytes(result);
    for (const name of [id, 'batch', own, shared])
      if (name !== undefined) spent.set(name, (spent.get(name) ?? 0) + bytes);
  }

  private accountOf(actor: Actor | undefined, request: StateOperation): string | undefined {
    if (actor === undefined || this.model.refusalOf(actor.id, isRead(request)) !== undefined) return undefined;
    const account = this.model.accountOf(actor);
    if (account !== POOL) return account;
    if (!this.model.isLimited(POOL)) return undefined;
    return actor.isOperator ? actor.id : POOL;
  }
}
