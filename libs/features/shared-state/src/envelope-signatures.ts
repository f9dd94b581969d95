import type { Delegation, SignatureMeter } from '@concordat/protocol';
import type { Callers } from './callers';
import type { StateRequest } from './requests';
import { fail, isFailure, type Failure } from './results';

/**
 * Meters the signatures in one envelope that the work limits do not count: delegations, approvals and withdrawals (Spec
 * §9.13). The count must not depend on the cache of delegations, which differs between members.
 */
export class EnvelopeSignatures {
  /** The envelope's last valid delegation. All requests of a session carry the same one. */
  private valid: Delegation | undefined;

  constructor(
    private readonly meter: SignatureMeter,
    private readonly callerOf: (as: Delegation) => ReturnType<Callers['of']>,
  ) {}

  /** Counts the signatures of a request. Returns a failure if a limit is reached, or if the delegation is invalid. */
  refusal({ op, as }: StateRequest): Failure | undefined {
    const hasNewDelegation = as !== undefined && (as.key !== this.valid?.key || as.signature !== this.valid.signature);
    const signatures = Number(hasNewDelegation) + Number(op === 'approve_change' || op === 'withdraw_change');
    if (signatures === 0) return undefined;
    const scope = this.meter.limitReached(this);
    if (scope !== undefined) return fail('ENVELOPE_FULL', 'work_limit_reached', { scope });
    this.meter.count(this, signatures);
    if (!hasNewDelegation) return undefined;
    const caller = this.callerOf(as);
    if (isFailure(caller)) return caller;
    this.valid = as;
    return undefined;
  }
}
