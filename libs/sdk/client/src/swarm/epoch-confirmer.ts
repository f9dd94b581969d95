import type { Envelope } from '@concordat/protocol';
import { leftMs, type CallLimits } from '../state/members';
import { type EpochSurvey, isDenial } from './epoch-survey';
import { reasonsOf, UnprovenError, UnreachableError } from './errors';
import { ageMs, type Moment, now } from './moment';
import type { Proofs } from './proofs';
import { TRY_MS } from './submitter';
import { underAny, unlessAborted } from './waiting';

/**
 * How long a quorum's confirmation of the current epoch remains valid, counted from when the client requested it.
 * During this time, the client accepts results that f + 1 members have signed.
 */
export const CONFIRMATION_MS = 30_000;
/**
 * The age at which an active client renews its epoch confirmation. It renews in the background before the confirmation
 * expires, so that no call has to wait.
 */
const RENEW_MS = CONFIRMATION_MS / 2;
/** How long to wait for members to sign a nonce before also trying to confirm the epoch with a certificate. */
const FALLBACK_MS = 1_000;
/**
 * The minimum interval between attempts to confirm the epoch, for each method: having a quorum sign a nonce, fetching
 * the certificate of a recent request, or submitting a new read to get such a certificate.
 */
const RETRY_MS = { nonce: 1_000, certificate: 100, read: 1_000 };

/** An envelope that this client signed and that members report as executed. */
export interface OwnEnvelope {
  readonly envelope: Envelope;
  readonly signedAt: Moment;
}

/** The dependencies of an EpochConfirmer. */
export interface ConfirmerParts {
  readonly survey: EpochSurvey;
  readonly proofs: Proofs;
  /**
   * Submits a read through the log. The read's envelope is then passed to `confirmed`, which can use its certificate to
   * confirm the epoch.
   */
  readonly orderRead: () => Promise<unknown>;
  readonly closed: AbortSignal;
}

/** Runs attempts one at a time, and at most once per interval. */
class Attempts {
  startMs = -Infinity;
  isRunning = false;

  constructor(
    private readonly intervalMs: number,
    private readonly onEnd: () => void,
  ) {}

  start(attempt: () => Promise<unknown>, intervalMs = this.intervalMs): void {
    if (this.isRunning || performance.now() - this.startMs < intervalMs) return;
    this.isRunning = true;
    this.startMs = performance.now();
    const end = (): void => {
      this.isRunning = false;
      this.onEnd();
    };
    attempt().then(end, end);
  }
}

/**
 * Maintains a recent proof that the client's epoch has not ended (Spec §14.9).
 *
 * Without this proof, f Byzantine members and the stolen key of one former member could produce f + 1 signatures for an
 * old epoch. A confirmation remains valid if the client later learns of a newer epoch, because that epoch must have
 * started after the confirmation.
 */
export class EpochConfirmer {
  private confirmedAt: Moment | undefined;
  /** The failure of the latest attempt to get a nonce signed by a quorum, if that attempt failed. */
  private failed: { readonly endMs: number; readonly cause: unknown } | undefined;
  private readonly waiters = new Set<() => void>();
  private readonly byNonce = new Attempts(RETRY_MS.nonce, () => this.wake());
  private readonly byCertificate = new Attempts(RETRY_MS.certificate, () => this.wake());
  private readonly byRead = new Attempts(RETRY_MS.read, () => this.wake());

  constructor(private readonly parts: ConfirmerParts) {}

  /**
   * Requests an epoch confirmation in the background. Members confirm by signing a random nonce, which adds nothing to
   * the log.
   */
  start(intervalMs = RETRY_MS.nonce): void {
    this.byNonce.start(async () => {
      const askedAt = now();
      try {
        await this.parts.survey.confirmByNonce();
        this.failed = undefined;
        this.record(askedAt);
      } catch (cause) {
        this.failed = { endMs: performance.now(), cause };
      }
    }, intervalMs);
  }

  /** Whether requests can be sent without first waiting for `prepare`. */
  get isPrepared(): boolean {
    return this.hasContact && this.parts.proofs.pinError === undefined;
  }

  /**
   * Makes the first contact with the swarm, and rejects if the token is invalid or the pinned epoch cannot be verified.
   * Call it before sending a request, so that these errors never leave a write's outcome unknown.
   */
  async prepare(limits: CallLimits): Promise<void> {
    if (!this.hasContact) this.start();
    const briefly = { ...limits, timeoutMs: Math.min(TRY_MS, limits.timeoutMs / 3) };
    await this.until(briefly, () => this.hasContact || !this.byNonce.isRunning);
    const cause = this.failed?.cause;
    if (!this.hasContact && isDenial(cause)) throw cause;
    await this.pinReached(limits);
  }

  /**
   * Resolves when the epoch is confirmed. Call it after a response has arrived. Rejects with an UnreachableError at the
   * timeout.
   */
  async confirmed(limits: CallLimits, own?: OwnEnvelope): Promise<void> {
    if (this.parts.proofs.pinError === undefined && this.renew(own)) return;
    await this.pinReached(limits);
    const isConfirmed = await this.until(limits, () => this.renew(own));
    if (isConfirmed) return;
    const { epoch } = this.parts.proofs.epochs.newest;
    throw new UnreachableError(
      `no quorum has confirmed that epoch ${epoch} is the current one: check that a quorum is up, and give the client more addresses${this.reason}`,
      { cause: this.failed?.cause },
    );
  }

  /**
   * Waits for an epoch confirmation, but does not require one. Use it only for responses that a full quorum has signed.
   * Resolves when the epoch is confirmed, when an attempt has just failed at all addresses, when `isEnough` returns
   * true, or after half of the timeout.
   */
  async surveyed(limits: CallLimits, isEnough = (): boolean => false): Promise<void> {
    await this.pinReached(limits);
    const isJustSurveyed = (): boolean => performance.now() - (this.failed?.endMs ?? -Infinity) < RETRY_MS.nonce;
    await this.until(
      { ...limits, timeoutMs: limits.timeoutMs / 2 },
      () => isEnough() || this.renew() || isJustSurveyed(),
    );
  }

  /**
   * Makes all waiting calls recheck their conditions immediately, so that they continue before any call that starts
   * later.
   */
  wake(): void {
    for (const waiter of [...this.waiters]) waiter();
  }

  private get reason(): string {
    return this.failed === undefined ? '' : ` (${reasonsOf([this.failed.cause])})`;
  }

  private get hasContact(): boolean {
    return this.parts.survey.hasAnswer || this.confirmedAt !== undefined;
  }

  /**
   * Resolves when the pinned epoch is verified, or immediately without a pin. Rejects with an UnprovenError, or with an
   * UnreachableError if no member responds.
   */
  private async pinReached(limits: CallLimits): Promise<void> {
    const { proofs, survey } = this.parts;
    await this.until(limits, () => {
      const isMissing = proofs.pinError?.missing !== undefined;
      if (isMissing) this.start();
      return !isMissing;
    });
    const pinError = proofs.pinError;
    if (pinError === undefined) return;
    if (survey.hasAnswer) throw new UnprovenError(pinError.message);
    throw new UnreachableError(`no member responds, so ${pinError.message}${this.reason}`, {
      cause: this.failed?.cause,
    });
  }

  /** Starts the attempts that are due. Returns whether the last confirmation is still valid. */
  private renew(own?: OwnEnvelope): boolean {
    const age = ageMs(this.confirmedAt);
    if (age < RENEW_MS) return true;
    // An executed request suggests that a quorum is available again, so retry a failed attempt sooner.
    const retryMs = own === undefined ? RETRY_MS.nonce : RETRY_MS.certificate;
    // A confirmation can be outdated at once, if the machine was suspended or its clock was set.
    this.start(this.failed === undefined ? 0 : retryMs);
    const isSlow = this.byNonce.isRunning && performance.now() - this.byNonce.startMs >= FALLBACK_MS;
    if (this.failed !== undefined || isSlow) this.fallBack(own);
    return age < CONFIRMATION_MS;
  }

  /**
   * Confirms the epoch with the decision certificate of a recent request, instead of with a signed nonce. A certificate
   * also needs a quorum's signatures, so a Byzantine member cannot weaken the check by forcing this fallback.
   */
  private fallBack(own: OwnEnvelope | undefined): void {
    const { survey, orderRead } = this.parts;
    if (own === undefined || ageMs(own.signedAt) >= RENEW_MS) this.byRead.start(orderRead);
    else
      this.byCertificate.start(() => survey.confirmByCertificate(own.envelope).then(() => this.record(own.signedAt)));
  }

  private record(askedAt: Moment): void {
    // Ignore a confirmation from an epoch before the pinned one, because that epoch's signing keys may have been
    // stolen.
    if (this.parts.proofs.pinError !== undefined) return;
    if (ageMs(askedAt) < ageMs(this.confirmedAt)) this.confirmedAt = askedAt;
  }

  /** Waits until the condition is true. Resolves with false if the call times out first. */
  private async until(limits: CallLimits, condition: () => boolean): Promise<boolean> {
    while (!condition()) {
      const waitMs = Math.min(RETRY_MS.certificate, leftMs(limits));
      if (waitMs <= 0) return false;
      await underAny([limits.signal, this.parts.closed], (signal) => this.nextChange(waitMs, signal));
    }
    return true;
  }

  private async nextChange(waitMs: number, signal: AbortSignal): Promise<void> {
    const { promise: woken, resolve: wake }: PromiseWithResolvers<void> = Promise.withResolvers();
    const timer = setTimeout(wake, waitMs);
    this.waiters.add(wake);
    try {
      await unlessAborted(woken, signal);
    } finally {
      clearTimeout(timer);
      this.waiters.delete(wake);
    }
  }
}
