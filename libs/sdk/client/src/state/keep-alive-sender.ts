import { isAcknowledged, type KeepAlive, type SigningKey, signKeepAlive } from '@concordat/shared-state';
import { RefusedRequest } from '../ask-members';
import { UnprovenError } from '../swarm/errors';
import { call } from '../swarm/links/link';
import { hedged } from './hedged';
import { type CallLimits, firstTryMs, type Members } from './members';
import type { ReaderParts } from './quorum-reader';

/** The dependencies of a KeepAliveSender. */
export interface SenderParts extends Pick<ReaderParts, 'trust' | 'proofs' | 'swarmId' | 'confirmer'> {
  readonly members: Members;
}

/** Renews leases without ordering the renewal, and verifies a quorum's acknowledgements (Spec §14.12). */
export class KeepAliveSender {
  private counter = 0;
  /**
   * The latest deadline that members accepted, minus the monotonic time of its signing. If the wall clock is set back,
   * deadlines continue from it. An ordered renewal could fail then, because an idle swarm cannot prove its time.
   */
  private acceptedOffsetMs = -Infinity;

  constructor(private readonly parts: SenderParts) {}

  /** Resolves when a quorum has acknowledged the renewal. After a rejection, the caller must order the renewal. */
  async send(signer: SigningKey, leases: readonly number[], expiresAt: number, limits: CallLimits): Promise<void> {
    const { trust, swarmId, members } = this.parts;
    const signedMs = Math.floor(performance.now());
    const deadline = Math.max(expiresAt, signedMs + this.acceptedOffsetMs);
    const terms = { leases, counter: ++this.counter, expires_at: deadline };
    const keepAlive = signKeepAlive({ hash: trust.primitives.hash, swarmId }, signer, terms);
    const switchMember = members.link.leaver?.();
    // The first attempt continues beside the second, because its member may only be far away.
    await hedged(this.ask(keepAlive, limits), firstTryMs(limits.timeoutMs), () => {
      switchMember?.();
      return this.ask(keepAlive, limits);
    });
    this.acceptedOffsetMs = deadline - signedMs;
  }

  private ask(keepAlive: KeepAlive, limits: CallLimits): Promise<void> {
    const { members, trust, proofs, swarmId, confirmer } = this.parts;
    let refusals = 0;
    // A second member is asked after a refusal, because the first may be Byzantine or in an old epoch.
    const mayRepeat = (thrown: unknown): boolean =>
      !(thrown instanceof RefusedRequest && thrown.code === 'NO_RENEWAL_QUORUM') || ++refusals < 2;
    return members.withFailover({ ...limits, tryMs: limits.timeoutMs, mayRepeat }, async (options) => {
      const { epoch, acknowledgements } = await call(members.link, 'keep_alive', keepAlive, options);
      await proofs.reach(epoch);
      await confirmer.confirmed(limits);
      const { hash, verifySignature: verify } = trust.primitives;
      const committee = proofs.epochs.newest;
      if (!isAcknowledged({ hash, verify, swarmId, committee }, keepAlive, acknowledgements))
        throw new UnprovenError(`the keep-alive is not acknowledged by a quorum of epoch ${committee.epoch}`);
    });
  }
}
