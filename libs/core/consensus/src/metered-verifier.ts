import {
  SIGNATURE_BOUNDS,
  SignatureMeter,
  type Category,
  type Envelope,
  type ExecutionVerifier,
} from '@concordat/protocol';

/** Limits the signatures that execution verifies for requests outside the shared state (Spec §9.13). */
export class MeteredVerifier implements ExecutionVerifier {
  /** Only its growth during a request is used, because a member also verifies outside execution. */
  private verified = 0;
  /** A gateway packs several categories into one envelope, and its own requests must not depend on its callers'. */
  private readonly meters = new Map<Category, SignatureMeter>();

  constructor(private readonly inner: ExecutionVerifier) {}

  readonly verify: ExecutionVerifier['verify'] = (key, bytes, signature) => {
    this.verified++;
    return this.inner.verify(key, bytes, signature);
  };

  readonly possesses: ExecutionVerifier['possesses'] = (key) => {
    this.verified += SIGNATURE_BOUNDS.envelope;
    return this.inner.possesses(key);
  };

  readonly proves: ExecutionVerifier['proves'] = (...proof) => {
    this.verified += SIGNATURE_BOUNDS.envelope;
    return this.inner.proves(...proof);
  };

  /**
   * Calls `execute` unless a limit is reached, and returns whether the request was accepted. The signature of an accepted
   * request is free if it is the only one, because a gateway packs the valid votes of a whole ballot into one envelope.
   */
  run(envelope: Envelope, category: Category, execute: () => boolean): boolean | 'limit-reached' {
    const meter = this.meters.get(category) ?? new SignatureMeter();
    this.meters.set(category, meter);
    if (meter.limitReached(envelope) !== undefined) return 'limit-reached';
    const before = this.verified;
    const isAccepted = execute();
    const signatures = this.verified - before;
    if (!isAccepted || signatures > 1) meter.count(envelope, signatures);
    return isAccepted;
  }

  endBatch(): void {
    this.meters.clear();
  }
}
