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

const RULE = 'client-work';
const UNITS = ['bytes', 'steps'] as const;
type Work = Readonly<Record<(typeof UNITS)[number], number>>;

const OF_ENVELOPE: Work = { bytes: 128 * 1024, steps: 100_000 };
const OF_BATCH: Work = { bytes: 4 * 1024 * 1024, steps: 500_000 };
const RECORD_STEPS = 8;

/** Checks the limits on the bytes of a batch's results, and on its steps in the tree (Spec §14.3, §17.3, §19.5). */
export class WorkChecker {
  private readonly reads = new Map<string, Work>();
  private readonly writes = new Map<string, Work>();
  private readonly applications = new Map<string, Work>();

  constructor(
    private readonly model: ClientModel,
    private readonly findings: Findings,
  ) {}

  endBatch(): void {
    this.reads.clear();
    this.writes.clear();
    this.applications.clear();
  }

  /** `actor` is undefined if the delegation is invalid. */
  check(
    { id }: Envelope,
    actor: Actor | undefined,
    request: StateOperation,
    { result, steps }: { readonly result: Result; readonly steps: number },
  ): void {
    if (operationEntry(request.op).unmetered) return;
    const { model, findings } = this;
    const spent = this.spentOn(request);
    const app = request.op === 'call_app' || request.op === 'query_app' ? request.app : undefined;
    const account = app === undefined ? this.accountOf(actor, request) : undefined;
    const application = app && `${request.op} ${app}`;
    const own = app !== undefined ? `${application} ${this.callerOf(actor, request)}` : account && `account ${account}`;
    const shared = account && `holder ${model.partyOf(account) ?? account}`;
    const exceeded = (name: string | undefined, max: Work, parts = 1): keyof Work | undefined =>
      UNITS.find((unit) => (spent.get(name ?? '')?.[unit] ?? 0) > max[unit] / parts);
    const batch = app === undefined ? 'batch' : request.op;
    const ofBatch = exceeded(batch, OF_BATCH);
    const ofAccount = exceeded(own, OF_BATCH, 4) ?? exceeded(application, OF_BATCH, 2);
    const isGuaranteed = shared !== undefined && exceeded(shared, OF_BATCH, model.parties.length + 1) === undefined;
    const isRefused = (exceeded(id, OF_ENVELOPE) ?? ofAccount ?? (isGuaranteed ? undefined : ofBatch)) !== undefined;
    const found = isFailure(result) && result.error === 'ENVELOPE_FULL';
    findings.expect(RULE, 'whether the request exceeds a work limit', found, isRefused);
    if (app === undefined && ofBatch && !ofAccount)
      findings.reach(`guaranteed_${ofBatch}${isGuaranteed ? '' : '_used'}`);
    if (app === undefined && ofAccount && !ofBatch)
      findings.reach(`${account === POOL ? 'pool' : 'account'}_work_${ofAccount}`);
    if (isRefused) return;
    if (request.op === 'get_clients' && !isFailure(result))
      findings.expect(RULE, 'the number of steps', steps, RECORD_STEPS * request.clients.length);
    const bytes = answerBytes(result);
    for (const name of [id, batch, application, own, shared]) {
      if (name === undefined) continue;
      const before = spent.get(name) ?? { bytes: 0, steps: 0 };
      const counted = app !== undefined && name === id ? 0 : steps;
      spent.set(name, { bytes: before.bytes + bytes, steps: before.steps + counted });
    }
  }

  private spentOn(request: StateOperation): Map<string, Work> {
    if (request.op === 'call_app' || request.op === 'query_app') return this.applications;
    return isRead(request) ? this.reads : this.writes;
  }

  /** A refused client counts as a caller without a key. */
  private callerOf(actor: Actor | undefined, request: StateOperation): string {
    return actor === undefined || this.model.refusalOf(actor.keyId, isRead(request)) !== undefined ? '' : actor.id;
  }

  private accountOf(actor: Actor | undefined, request: StateOperation): string | undefined {
    if (actor === undefined || this.model.refusalOf(actor.keyId, isRead(request)) !== undefined) return undefined;
    const account = this.model.accountOf(actor);
    if (account !== POOL) return account;
    if (!this.model.isLimited(POOL)) return undefined;
    return actor.isOperator ? actor.id : POOL;
  }
}
