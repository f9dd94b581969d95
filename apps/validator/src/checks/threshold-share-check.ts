import { ApiError } from '@concordat/api';
import { type SharesProof, type SwarmPart, verifySwarmPart, verifySwarmShares } from '@concordat/client/verify';
import { type Epoch, dropOldest } from '@concordat/protocol';
import { type CertificateCheckOptions } from './certificate-check';
import { invalid, UNKNOWN_EPOCH_CONFIDENCE, valid, type Verdict } from './verdict';

/** The dependencies of a ThresholdShareCheck. */
export interface ShareCheckOptions extends CertificateCheckOptions {
  /** Asks any member for the public shares of its epoch's key. */
  readonly askForShares: () => Promise<unknown>;
}

const KIND = 'threshold-share';
/** The number of epochs whose public shares are cached. */
const EPOCHS_MAX = 16;

/**
 * Verifies members' partial signatures against their public key shares, which are in turn verified against the
 * certified swarm key (Spec §9.9).
 */
export class ThresholdShareCheck {
  private readonly proven = new Map<number, SharesProof>();

  constructor(private readonly options: ShareCheckOptions) {}

  /**
   * Verifies one partial signature. Rejects with an ApiError if no member returns the swarm key or its public shares.
   */
  async check(part: SwarmPart): Promise<Verdict> {
    const { follower, genesis, primitives } = this.options;
    const { epoch } = part;
    if (follower.epochs.of(epoch as Epoch) === undefined) await follower.catchUp();
    if (follower.epochs.of(epoch as Epoch) === undefined)
      return invalid(KIND, `epoch ${String(epoch)} is not known`, { epoch }, UNKNOWN_EPOCH_CONFIDENCE);
    const verdict = verifySwarmPart(part, await this.sharesOf(epoch), genesis, primitives);
    if (!verdict.holds) return invalid(KIND, verdict.reason, { epoch });
    const { holds: _, ...details } = verdict;
    return valid(KIND, `${verdict.node_id} signed with its share of the swarm key`, details);
  }

  private async sharesOf(epoch: number): Promise<SharesProof> {
    const known = this.proven.get(epoch);
    if (known !== undefined) return known;
    const { swarmKeys, askForShares, genesis, primitives, follower } = this.options;
    const key = await swarmKeys.of(epoch);
    const shares = key === undefined ? undefined : await askForShares().catch(() => undefined);
    const { epochs } = follower;
    const verdict = verifySwarmShares(shares, key?.certificate, genesis, primitives, { epochs });
    if (!verdict.holds) {
      const message = `no member returned valid public shares for epoch ${String(epoch)}: ${verdict.reason}`;
      throw new ApiError(503, 'SWARM_KEY_UNKNOWN', message);
    }
    this.proven.set(epoch, verdict);
    dropOldest(this.proven, EPOCHS_MAX);
    return verdict;
  }
}
