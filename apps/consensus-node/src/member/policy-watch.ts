import { type Problem } from '@concordat/service';
import { canBeGranted, keysOf, type Policy, unmetRules } from '@concordat/shared-state';
import { type SharedStatePort } from './member-port';

const STEP_INTERVAL_MS = 5_000;
/** These limits keep one step from delaying consensus. */
export const POLICIES_PER_STEP = 16;
const TICKETS_PER_STEP = 256;

/**
 * Finds the policies under which too few approvers can vote, for a rule or for a waiting ticket. Only the log names
 * them, because restricted clients can read the problems.
 */
export class PolicyWatch {
  private readonly failing = new Set<string>();
  private pass: Iterator<void> | undefined;
  private nextStepAt = 0;

  constructor(
    private readonly member: SharedStatePort,
    private readonly logger: { warn(fields: object, message: string): void },
  ) {}

  get count(): number {
    return this.failing.size;
  }

  /** Continues the pass over the policies if that is due. `nowMs` is monotonic time. */
  check(nowMs: number): void {
    if (nowMs < this.nextStepAt) return;
    this.nextStepAt = nowMs + STEP_INTERVAL_MS;
    this.pass ??= this.examineAll();
    if (this.pass.next().done === true) this.pass = undefined;
  }

  problems(): readonly Problem[] {
    if (this.count === 0) return [];
    const message =
      'a policy or a waiting ticket can no longer be satisfied: see `concordat ticket policy list`, or "too few approvers can vote" in this member\'s log';
    return [{ code: 'policy_unsatisfiable', message }];
  }

  private *examineAll(): Generator<void, void> {
    const { member, failing } = this;
    for (const [index, policy] of member.shared.view.tickets.policies.all.entries()) {
      if (index > 0 && index % POLICIES_PER_STEP === 0) yield;
      const unusable = policy.approvers
        .flatMap(keysOf)
        .filter((key) => !member.shared.view.clients.mayWrite(key, member.now()));
      const isUnmet = unmetRules(policy, unusable).length > 0;
      const ticket = isUnmet || unusable.length === 0 ? undefined : yield* this.findStranded(policy, unusable);
      if (!isUnmet && ticket === undefined) failing.delete(policy.name);
      else if (!failing.has(policy.name)) {
        failing.add(policy.name);
        this.logger.warn({ policy: policy.name, ticket }, 'too few approvers can vote');
      }
    }
  }

  private *findStranded(policy: Policy, unusable: readonly string[]): Generator<void, number | undefined> {
    const { registry, policies } = this.member.shared.view.tickets;
    const waiting = [...registry.open.values()].filter(
      ({ state, kind }) => state === 'asked' && policy.kinds.includes(kind),
    );
    for (const [index, ticket] of waiting.entries()) {
      if (index > 0 && index % TICKETS_PER_STEP === 0) yield;
      if (!canBeGranted(ticket, policies.recordedIn(ticket), policy, unusable)) return ticket.id;
    }
    return undefined;
  }
}
