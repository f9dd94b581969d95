/** The limits on the signatures inside the requests of one category (Spec §9.13). */
export const SIGNATURE_BOUNDS = {
  /** Enough for a delegation and an approval, so that no other envelope can crowd out an operator or a renewal. */
  guaranteed: 2,
  envelope: 64,
  /** For the signatures beyond each envelope's guaranteed ones. */
  batch: 256,
} as const;

/** Counts the signatures that the execution of one batch verifies. Each envelope is represented by one object. */
export class SignatureMeter {
  private readonly byEnvelope = new Map<object, number>();
  private shared = 0;

  /** Returns the limit that forbids another verification for this envelope, if any. */
  limitReached(envelope: object): 'envelope' | 'batch' | undefined {
    const own = this.byEnvelope.get(envelope) ?? 0;
    if (own < SIGNATURE_BOUNDS.guaranteed) return undefined;
    if (own >= SIGNATURE_BOUNDS.envelope) return 'envelope';
    return this.shared >= SIGNATURE_BOUNDS.batch ? 'batch' : undefined;
  }

  count(envelope: object, signatures: number): void {
    const own = this.byEnvelope.get(envelope) ?? 0;
    this.byEnvelope.set(envelope, own + signatures);
    this.shared += Math.max(0, own + signatures - Math.max(own, SIGNATURE_BOUNDS.guaranteed));
  }
}
