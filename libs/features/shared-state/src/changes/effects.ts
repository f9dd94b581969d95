import { isRefusal, type TableAccess, type Violation } from '@concordat/protocol';
import type { AppRegistry } from '../applications/app-registry';
import { fail, type Failure } from '../results';
import type { Halts } from '../tickets/halts';
import { clientSubject, dataSubject, pauseSubject, requestOf, subjectsOf, type OperatorRequest } from './subject';
import type { OperatorChange, StateChange } from './types';

/** The components on which approved changes act. */
export interface ChangeTargets {
  readonly table: () => TableAccess | undefined;
  readonly halts: Pick<Halts, 'get'>;
  readonly apps: Pick<AppRegistry, 'pauses'>;
  /** Returns true from protocol 5 on. */
  readonly canRepairApps: () => boolean;
  /** Returns true from protocol 5 on. */
  readonly canReplaceKeys: () => boolean;
  /** Replaces the ids of clients' later keys with the ids of their clients. */
  readonly withClientIds: (request: OperatorRequest) => OperatorRequest;
  /** Returns true from protocol 5 on. */
  readonly refusesEarly: () => boolean;
  /** Returns the failure that `execute` would return, and changes nothing. */
  readonly dryRun: (request: OperatorRequest, time: number) => Failure | undefined;
  /** Executes a state request with operator rights. */
  readonly execute: (request: OperatorRequest, time: number) => object;
}

const NO_TABLE = fail('CHANGE_REFUSED', 'no_member_table');
const changeRefused = ({ reason, params }: Violation): Failure => ({ error: 'CHANGE_REFUSED', reason, params });

/** Checks and applies changes, regardless of their approvals (Spec §16.2). */
export class ChangeEffects {
  constructor(private readonly targets: ChangeTargets) {}

  /**
   * Returns a failure if an approval that names `revision` must not be collected, because the change cannot be applied
   * now. Such an approval could otherwise take effect in a situation that its signer has not seen.
   */
  refusal(change: OperatorChange, revision: number): Failure | undefined {
    if (change.kind === 'override') return undefined;
    if (change.kind === 'state') return this.resumeRefusal(this.requestOf(change), revision);
    const refusal = this.targets.table()?.check(change);
    return refusal && changeRefused(refusal);
  }

  /** From protocol 5 on, returns the failure that a change of the state would have if it were applied now. */
  expectedFailure(change: OperatorChange, time: number): Failure | undefined {
    const { refusesEarly, dryRun } = this.targets;
    return change.kind === 'state' && refusesEarly() ? dryRun(this.requestOf(change), time) : undefined;
  }

  /** Applies a change, and returns its result or failure. */
  apply(change: OperatorChange, time: number): object {
    if (change.kind === 'override') return {};
    if (change.kind === 'state') return this.targets.execute(this.requestOf(change), time);
    const table = this.targets.table()?.apply(change);
    if (table === undefined) return NO_TABLE;
    if (isRefusal(table)) return changeRefused(table);
    return { effective_epoch: table.epoch, first_sequence: table.baseSequence + 1 };
  }

  /** Returns the subjects of a change. A client is one subject, whichever of its keys names it. */
  subjectsOf(id: string, change: OperatorChange): string[] {
    if (change.kind !== 'state') return subjectsOf(id, change);
    const request = this.requestOf(change);
    const subjects = subjectsOf(id, { ...change, request: { ...request } });
    // The change may have been applied before its key became the client's, and was then recorded under the key's id.
    subjects.push(...subjectsOf(id, change).filter((named) => !subjects.includes(named)));
    // A replacement admits a revoked client again, so a forgotten approval of it could undo the revocation.
    if (request.op === 'revoke_client' && this.targets.canReplaceKeys()) subjects.push(clientSubject(request.id));
    // Approvals for a removed application must not count for a later one with its name.
    if (request.op === 'remove_app' && this.targets.canRepairApps())
      subjects.push(pauseSubject(request.app), dataSubject(request.app));
    return subjects;
  }

  private requestOf(change: StateChange): OperatorRequest {
    return this.targets.withClientIds(requestOf(change));
  }

  private resumeRefusal(request: OperatorRequest, revision: number): Failure | undefined {
    if (request.op === 'resume_app') {
      const { app } = request;
      const pause = this.targets.apps.pauses.get(app);
      if (pause === undefined) return fail('CHANGE_REFUSED', 'app_not_paused', { app });
      return pause.revision > revision ? fail('CHANGE_REFUSED', 'pause_is_newer', { app }) : undefined;
    }
    if (request.op !== 'resume') return undefined;
    const halt = this.targets.halts.get(request);
    if (halt === undefined) return fail('CHANGE_REFUSED', 'no_such_halt');
    if (halt.revision <= revision) return undefined;
    return fail('CHANGE_REFUSED', 'halt_is_newer');
  }
}
