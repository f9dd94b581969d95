import { type Digest, dropOldest, type Envelope, isAboutState } from '@concordat/protocol';

/** The largest module loads in about 200 ms on an idle machine, first at the leader and then at the others. */
const DEPLOYMENT_MS = 2_000;
const FIRST_RUN_MS = 1_000;
/** A member sees an honest deployment when it is relayed and when it is proposed, and both may be repeated once. */
const RENEWALS_MAX = 4;
const DEPLOYMENTS_MAX = 1_024;
/** Both a deployment and its approvals contain one of these texts. A search avoids parsing every request. */
const DEPLOY_OPERATIONS = [Buffer.from('"deploy_app"'), Buffer.from('"rollback_app"')];

const mentionsDeployment = ({ bytes }: Envelope): boolean =>
  DEPLOY_OPERATIONS.some((text) => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).includes(text));

/**
 * Predicts when members load QuickJS or a new module, and send no heartbeats meanwhile (Spec §4.6). The prediction only
 * extends timeouts. Neither ordinary clients nor a member that repeats an old deployment must be able to renew it,
 * because a member that is down then delays the swarm for longer.
 */
export class CodeLoading {
  private expectedUntilMs = -Infinity;
  private hasRun = false;
  private readonly renewals = new Map<Digest, number>();

  get isExpected(): boolean {
    return performance.now() < this.expectedUntilMs;
  }

  /** Call this before the envelopes are executed, because a HotStuff leader executes them before the others do. */
  onEnvelopes(envelopes: readonly Envelope[], clockMs: number, isFromOperator: (envelope: Envelope) => boolean): void {
    for (const envelope of envelopes) {
      if (!isAboutState(envelope) || !mentionsDeployment(envelope)) continue;
      const renewals = this.renewals.get(envelope.id) ?? 0;
      if (renewals >= RENEWALS_MAX || envelope.summary.latestDeadline < clockMs || !isFromOperator(envelope)) continue;
      this.renewals.set(envelope.id, renewals + 1);
      dropOldest(this.renewals, DEPLOYMENTS_MAX);
      this.renew(DEPLOYMENT_MS);
    }
  }

  /** After a restart, the first run compiles parts of QuickJS. */
  onRun(): void {
    if (!this.hasRun) this.renew(FIRST_RUN_MS);
    this.hasRun = true;
  }

  private renew(durationMs: number): void {
    this.expectedUntilMs = Math.max(this.expectedUntilMs, performance.now() + durationMs);
  }
}
