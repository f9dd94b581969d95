import type { Digest } from '@concordat/protocol';
import { createReadQuestion, type Result, type UnorderedRead, verifyReadResponse } from '@concordat/shared-state';
import { RefusedRequest } from '../ask-members';
import type { EpochConfirmer } from '../swarm/epoch-confirmer';
import { call, type SwarmLink } from '../swarm/links/link';
import type { Proofs } from '../swarm/proofs';
import type { Trust } from '../swarm/trust';
import { callLimitsOf } from './channel';
import { firstTryMs } from './members';

/** The dependencies of a QuorumReader. */
export interface ReaderParts {
  readonly link: SwarmLink;
  readonly trust: Trust;
  readonly proofs: Proofs;
  readonly swarmId: Digest;
  readonly confirmer: Pick<EpochConfirmer, 'prepare' | 'confirmed'>;
  readonly closed: AbortSignal;
}

/** How long the client orders all reads after it has met a member of a release without unordered reads. */
export const UNSUPPORTED_MS = 10_000;

const randomBytes = (length: number): Uint8Array => globalThis.crypto.getRandomValues(new Uint8Array(length));

/** Asks one member for results that a quorum has signed, and verifies them (Spec §14.10). */
export class QuorumReader {
  private pausedUntilMs = -Infinity;

  constructor(private readonly parts: ReaderParts) {}

  /**
   * Makes one attempt, in at most half of the remaining time. Resolves with undefined after any failure: the caller then
   * orders the reads, which retries at other members and reports the cause if that fails too.
   */
  async read(reads: readonly UnorderedRead[], leftMs: number): Promise<readonly Result[] | undefined> {
    const timeoutMs = Math.floor(Math.min(firstTryMs(leftMs), leftMs / 2));
    if (timeoutMs <= 0 || performance.now() < this.pausedUntilMs) return undefined;
    const switchMember = this.parts.link.leaver?.();
    try {
      const results = await this.ask(reads, timeoutMs);
      if (results === undefined) switchMember?.();
      return results;
    } catch (thrown) {
      if (!(thrown instanceof RefusedRequest)) switchMember?.();
      else if (thrown.status === 400 || thrown.status === 404) this.pausedUntilMs = performance.now() + UNSUPPORTED_MS;
      return undefined;
    }
  }

  private async ask(reads: readonly UnorderedRead[], timeoutMs: number): Promise<Result[] | undefined> {
    const { link, trust, proofs, swarmId, confirmer, closed: signal } = this.parts;
    const limits = callLimitsOf({ timeoutMs, signal });
    if (proofs.pinError !== undefined) await confirmer.prepare(limits);
    const question = createReadQuestion(reads, randomBytes);
    const response = await call(link, 'read_state', question, { timeoutMs, signal });
    await proofs.reach(response.epoch);
    // The statements show that their epoch is current, unless a quorum of its keys has been stolen. The confirmation
    // also asks every address for newer epochs.
    await confirmer.confirmed(limits);
    const { hash, verifySignature: verify } = trust.primitives;
    return verifyReadResponse({ hash, verify, swarmId, committee: proofs.epochs.newest }, question, response);
  }
}
