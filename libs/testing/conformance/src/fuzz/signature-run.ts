import { isAcceptableSignature, type Ed25519Backend } from '@concordat/crypto';
import { SignatureFuzzer, type SignatureKind } from './signatures';

/** The result counts for one kind of fuzzed signature. */
export interface SignatureCounts extends Record<string, number> {
  made: number;
  /** The signatures that passed the checks common to all backends, and so reached each backend's curve arithmetic. */
  computed: number;
  accepted: number;
}

/**
 * Verifies fuzzed signatures with every backend. Throws as soon as a backend's verdict differs from the expected one.
 */
export class SignatureRun {
  readonly counts = new Map<SignatureKind, SignatureCounts>();
  private readonly fuzzer: SignatureFuzzer;

  constructor(
    seed: number,
    private readonly backends: readonly Ed25519Backend[],
  ) {
    this.fuzzer = new SignatureFuzzer(seed);
  }

  check(index: number): void {
    const { kind, accepted, publicKey, message, signature } = this.fuzzer.at(index);
    const counts = this.counts.getOrInsertComputed(kind, () => ({ made: 0, computed: 0, accepted: 0 }));
    counts.made++;
    if (publicKey.length === 32 && isAcceptableSignature(signature)) counts.computed++;
    if (accepted) counts.accepted++;
    const verdicts = this.backends.map((backend) => backend.verify(publicKey, message, signature));
    if (verdicts.every((verdict) => verdict === accepted)) return;
    const results = this.backends.map(({ name }, at) => `${name} ${String(verdicts[at])}`).join(', ');
    const parts = [publicKey, message, signature].map((bytes) => bytes.toHex()).join(' ');
    throw new Error(`${kind}: accepted must be ${String(accepted)}, but is ${results}: ${parts}`);
  }
}
