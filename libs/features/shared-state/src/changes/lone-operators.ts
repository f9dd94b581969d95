import type { AppRegistry } from '../applications/app-registry';
import type { Caller } from '../namespaces';
import { operationEntry } from '../operations/table';
import type { StateOperation } from '../requests';
import { fail, isFailure, type Failure } from '../results';
import type { Store } from '../store';
import type { Halts } from '../tickets/halts';
import type { HaltName } from '../tickets/requests';
import { Records } from './records';
import type { Signers } from './signers';
import { CHANGE_BOUNDS } from './types';

/** The caller that executes approved changes. No client has this id, so the caller owns no lease and no ticket. */
export const THE_OPERATORS: Caller = { id: 'operators', isOperator: true };

/** Pauses have their own cooldown, so that a resumed application does not cost an operator its emergency stop. */
const pauseCooldown = (id: string): string => `pause/${id}`;

/** Restricts a single operator while the threshold is above 1. It then acts as an ordinary client that may halt (Spec §16.6). */
export class LoneOperators {
  /** The log time from which each operator may halt alone again, by client id. */
  private readonly cooldowns: Records<number>;

  constructor(
    store: Store,
    private readonly halts: Pick<Halts, 'get' | 'all'>,
    private readonly apps: Pick<AppRegistry, 'get' | 'pauses'>,
    private readonly signers: () => Signers,
  ) {
    this.cooldowns = new Records(store, 'haltCooldown');
  }

  /** Executes an operator's own request by calling `run` with the rights that the operator has alone. */
  execute(operator: Caller, request: StateOperation, time: number, run: (caller: Caller) => object): object {
    if (request.op === 'halt') return this.haltRefusal(operator.id, request, time) ?? run(operator);
    // Resuming a halt that does not exist changes nothing.
    if (request.op === 'resume' && this.halts.get(request) === undefined) return run(operator);
    if (request.op === 'pause_app') return this.pauseRefusal(operator.id, request.app, time) ?? run(operator);
    if (request.op === 'resume_app' && this.apps.pauses.get(request.app) === undefined) return run(operator);
    const outcome = run({ ...operator, isOperator: false });
    // No number of operators may write an application's keys.
    const lacksRights = isFailure(outcome) && outcome.error === 'NOT_PERMITTED' && outcome.reason !== 'app_key';
    return lacksRights && operationEntry(request.op).inChangeSince !== undefined
      ? fail('THRESHOLD_REQUIRED', 'lone_operator', { threshold: this.signers().threshold })
      : outcome;
  }

  /**
   * Starts the cooldown of the operator whose halt the operators have resumed. Other operators can still halt, so one
   * operator cannot disable the emergency stop for the rest.
   */
  onResumed(haltedBy: string, time: number): void {
    if (this.signers().operatorIds.has(haltedBy)) this.cooldowns.set(haltedBy, time + CHANGE_BOUNDS.haltCooldownMs);
  }

  /** Like `onResumed`, for the pause of an application. */
  beforeAppResumes(app: string, time: number): void {
    const pausedBy = this.apps.pauses.get(app)?.by ?? '';
    if (this.signers().operatorIds.has(pausedBy))
      this.cooldowns.set(pauseCooldown(pausedBy), time + CHANGE_BOUNDS.haltCooldownMs);
  }

  private pauseRefusal(id: string, app: string, time: number): Failure | undefined {
    const record = this.apps.get(app);
    // In both cases, the request changes nothing.
    if (record === undefined || this.apps.pauses.get(app) !== undefined) return undefined;
    const { threshold } = this.signers();
    if (record.lone_pause !== true) return fail('THRESHOLD_REQUIRED', 'no_lone_pause', { app, threshold });
    const minutes = Math.ceil(((this.cooldowns.get(pauseCooldown(id)) ?? 0) - time) / 60_000);
    return minutes > 0 ? fail('THRESHOLD_REQUIRED', 'pause_cooldown', { minutes, threshold }) : undefined;
  }

  private haltRefusal(id: string, name: HaltName, time: number): Failure | undefined {
    if (this.halts.get(name) !== undefined) return undefined;
    const leftMs = (this.cooldowns.get(id) ?? 0) - time;
    if (leftMs > 0)
      return fail('THRESHOLD_REQUIRED', 'halt_cooldown', {
        minutes: Math.ceil(leftMs / 60_000),
        threshold: this.signers().threshold,
      });
    const own = this.halts.all.filter(({ by, scope }) => by === id && scope !== 'all');
    if (name.scope === 'all' || own.length < CHANGE_BOUNDS.loneHalts) return undefined;
    return fail('THRESHOLD_REQUIRED', 'too_many_lone_halts', {
      max: CHANGE_BOUNDS.loneHalts,
      threshold: this.signers().threshold,
    });
  }
}
