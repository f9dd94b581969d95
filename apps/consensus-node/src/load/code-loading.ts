import { type Envelope, isAboutState } from '@concordat/protocol';

const EXPECTED_MS = 1_000;
/** Both a deployment and its approvals contain this text. A search for it avoids parsing every request. */
const DEPLOY_OPERATION = Buffer.from('"deploy_app"');

const mentionsDeployment = ({ bytes }: Envelope): boolean =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).includes(DEPLOY_OPERATION);

/**
 * Predicts when members load QuickJS or a new module, and send no heartbeats meanwhile (Spec §4.6). The prediction only
 * extends timeouts. Ordinary clients must not be able to renew it, because a member that is down then delays the swarm
 * for longer.
 */
export class CodeLoading {
  private expectedUntilMs = -Infinity;
  private hasRun = false;

  get isExpected(): boolean {
    return performance.now() < this.expectedUntilMs;
  }

  /** Call this before the envelopes are executed, because a HotStuff leader executes them before the others do. */
  onEnvelopes(envelopes: readonly Envelope[], isFromOperator: (envelope: Envelope) => boolean): void {
    if (envelopes.some((each) => isAboutState(each) && mentionsDeployment(each) && isFromOperator(each))) this.renew();
  }

  /** After a restart, the first run loads QuickJS. */
  onRun(): void {
    if (!this.hasRun) this.renew();
    this.hasRun = true;
  }

  private renew(): void {
    this.expectedUntilMs = performance.now() + EXPECTED_MS;
  }
}
