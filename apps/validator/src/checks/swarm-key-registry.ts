import type { SwarmKeyProof } from '@concordat/client/verify';
import { dropOldest } from '@concordat/protocol';

/** A swarm key with the certificate that proves it. */
export interface KnownSwarmKey {
  readonly certificate: unknown;
  readonly proof: SwarmKeyProof;
}

/** The maximum number of epochs whose swarm keys are cached. */
const KEYS_MAX = 16;
/**
 * The maximum number of attempts to fetch a swarm key. One attempt may not be enough, because the member that responds
 * may be Byzantine or in a different epoch.
 */
const ATTEMPTS = 3;

/** Fetches the swarm key of each epoch from the members, verifies it, and caches it. */
export class SwarmKeyRegistry {
  private readonly known = new Map<number, KnownSwarmKey>();

  constructor(
    /** Asks any member for the certificate of its epoch's key. */
    private readonly ask: () => Promise<unknown>,
    /** Verifies a certificate and returns the proven key, or undefined if the certificate is invalid. */
    private readonly prove: (certificate: unknown) => SwarmKeyProof | undefined,
  ) {}

  /** Returns the swarm key of an epoch, or undefined if no member provided it. Never rejects. */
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
