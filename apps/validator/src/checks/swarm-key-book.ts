import { type SwarmKeyProof } from '@concordat/client';
import { dropOldest } from '@concordat/protocol';

/** A key of the swarm with the certificate that proves it. */
export interface KnownSwarmKey {
  readonly certificate: unknown;
  readonly proof: SwarmKeyProof;
}

/** Keys that are remembered: of the epoch that is, and those before it. */
const KEYS_MAX = 16;
/** Whoever answers may lie, or be in another epoch. */
const ATTEMPTS = 3;

/** Keys that members of the swarm's epochs share, as members told them, and proven. */
export class SwarmKeyBook {
  private readonly known = new Map<number, KnownSwarmKey>();

  constructor(
    /** Asks any member for the certificate of its epoch's key. */
    private readonly ask: () => Promise<unknown>,
    /** What a certificate proves; undefined when it does not hold. */
    private readonly prove: (certificate: unknown) => SwarmKeyProof | undefined,
  ) {}

  /** The key of an epoch; undefined when no member told of it. Never rejects. */
  async of(epoch: number): Promise<KnownSwarmKey | undefined> {
    for (let attempt = 0; attempt < ATTEMPTS && !this.known.has(epoch); attempt++) {
      const certificate = await this.ask().catch(() => undefined);
      const proof = certificate === undefined ? undefined : this.prove(certificate);
      if (proof !== undefined) this.remember({ certificate, proof });
    }
    return this.known.get(epoch);
  }

  private remember(key: KnownSwarmKey): void {
    this.known.set(key.proof.epoch, key);
    dropOldest(this.known, KEYS_MAX);
  }
}
