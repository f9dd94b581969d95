import type { Digest } from '@concordat/protocol';
import { createReadQuestion, type Result, type UnorderedRead, verifyReadResponse } from '@concordat/shared-state';
import { RefusedRequest } from '../ask-members';
import type { EpochConfirmer } from '../swarm/epoch-confirmer';
import { isTemporary } from '../swarm/errors';
import { type AskingOptions, call, type SwarmLink, VERIFIED } from '../swarm/links/link';
import type { Proofs } from '../swarm/proofs';
import type { Trust } from '../swarm/trust';
import { callLimitsOf } from './channel';
import type { CallLimits, Members } from './members';

/** The dependencies of a QuorumReader. */
export interface ReaderParts {
  readonly link: SwarmLink;
  readonly trust: Trust;
  readonly proofs: Proofs;
  readonly swarmId: Digest;
  readonly confirmer: Pick<EpochConfirmer, 'prepare' | 'confirmed'>;
  readonly members: Pick<Members, 'withFailover'>;
  readonly readerId: (reads: readonly UnorderedRead[]) => string | undefined;
}

const randomBytes = (length: number): Uint8Array => globalThis.crypto.getRandomValues(new Uint8Array(length));

/** Returns whether load can be the cause of a failure. An overloaded member may also respond too late. */
const mayBeOverload = (thrown: unknown): boolean =>
  isTemporary(thrown) || (thrown instanceof RefusedRequest && (thrown.status === 502 || thrown.status === 504));

/** Returns whether an address has rejected the question itself. That says nothing about the other addresses. */
const isRejected = (thrown: unknown): boolean =>
  thrown instanceof RefusedRequest && (thrown.status === 400 || thrown.status === 404);

/** Asks one member for results that a quorum has signed, and verifies them (Spec §14.10). */
export class QuorumReader {
  constructor(private readonly parts: ReaderParts) {}

  /**
   * Resolves with undefined if the reads must be ordered. Failures that load can cause are retried at other members
   * instead, because an ordered read costs more. Rejects with the last such failure at the timeout.
   */
  async read(reads: readonly UnorderedRead[], limits: CallLimits): Promise<readonly Result[] | undefined> {
    const { link, members } = this.parts;
    let overload: unknown;
    const attempt = async (options: AskingOptions): Promise<readonly Result[] | undefined> => {
      // The failure of a copy says nothing about the link's current member.
      if (options.address !== undefined) return this.ask(reads, options);
      const switchMember = link.leaver?.();
      try {
        const results = await this.ask(reads, options);
        if (results === undefined) switchMember?.();
        return results;
      } catch (thrown) {
        options.signal?.throwIfAborted();
        if (mayBeOverload(thrown)) overload = thrown;
        if (mayBeOverload(thrown) || isRejected(thrown)) throw thrown;
        if (!(thrown instanceof RefusedRequest && thrown.code === 'NO_READ_QUORUM')) switchMember?.();
        return undefined;
      }
    };
    return members.withFailover({ ...limits, race: VERIFIED }, attempt).catch((thrown: unknown) => {
      if (!isRejected(thrown)) throw thrown;
      // The last attempt before the timeout may have reached the one address that rejects the question.
      if (overload instanceof Error) throw overload;
      return undefined;
    });
  }

  private async ask(reads: readonly UnorderedRead[], options: AskingOptions): Promise<Result[] | undefined> {
    const { link, trust, proofs, swarmId, confirmer } = this.parts;
    const limits = callLimitsOf(options);
    if (proofs.pinError !== undefined) await confirmer.prepare(limits);
    const question = createReadQuestion(reads, randomBytes, this.parts.readerId(reads));
    const response = await call(link, 'read_state', question, options);
    await proofs.reach(response.epoch);
    // The statements show that their epoch is current, unless a quorum of its keys has been stolen. The confirmation
    // also asks every address for newer epochs.
    await confirmer.confirmed(limits);
    const { hash, verifySignature: verify } = trust.primitives;
    return verifyReadResponse({ hash, verify, swarmId, committee: proofs.epochs.newest }, question, response);
  }
}
