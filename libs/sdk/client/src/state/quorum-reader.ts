import { type Digest, merged } from '@concordat/protocol';
import {
  createReadQuestion,
  isFailure,
  type Result,
  type UnorderedRead,
  verifyReadResponse,
} from '@concordat/shared-state';
import { RefusedRequest } from '../ask-members';
import type { EpochConfirmer } from '../swarm/epoch-confirmer';
import { isTemporary, UnreachableError } from '../swarm/errors';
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
  readonly readerId: (limits: CallLimits, reads: readonly UnorderedRead[]) => Promise<string | undefined>;
}

/** How long the client orders all reads after it has found no member that supports unordered reads. */
export const UNSUPPORTED_MS = 10_000;

const randomBytes = (length: number): Uint8Array => globalThis.crypto.getRandomValues(new Uint8Array(length));

/** Returns whether load can be the cause of a failure. An overloaded member may also respond too late. */
const mayBeOverload = (thrown: unknown): boolean =>
  isTemporary(thrown) || (thrown instanceof RefusedRequest && (thrown.status === 502 || thrown.status === 504));

const isUnsupported = (thrown: unknown): boolean =>
  thrown instanceof RefusedRequest && (thrown.status === 400 || thrown.status === 404);

/** A member of 0.3.0 returns this result if other callers have used up the work limit of its round. */
const isCutShort = ([first]: readonly Result[] = []): boolean =>
  first !== undefined && isFailure(first) && first.error === 'ENVELOPE_FULL';

/** Asks one member for results that a quorum has signed, and verifies them (Spec §14.10). */
export class QuorumReader {
  private pausedUntilMs = -Infinity;

  constructor(private readonly parts: ReaderParts) {}

  /**
   * Resolves with undefined if the reads must be ordered. Failures that load can cause are retried at other members
   * instead, because an ordered read costs more. Rejects with the last such failure at the timeout.
   */
  async read(reads: readonly UnorderedRead[], limits: CallLimits): Promise<readonly Result[] | undefined> {
    if (performance.now() < this.pausedUntilMs) return undefined;
    const { link, members, proofs } = this.parts;
    const unsupported: (string | undefined)[] = [];
    let isSupported = false;
    const attempt = async (options: AskingOptions): Promise<readonly Result[] | undefined> => {
      // The failure of a copy says nothing about the link's current member.
      if (options.address !== undefined)
        return this.ask(reads, options).then((results) => (isCutShort(results) ? undefined : results));
      const switchMember = link.leaver?.();
      let member: string | undefined;
      const onSend: AskingOptions['onSend'] = (asked) => {
        member = asked;
        options.onSend?.(asked);
      };
      try {
        const results = await this.ask(reads, { ...options, onSend });
        if (results === undefined) switchMember?.();
        if (isCutShort(results))
          throw new RefusedRequest(
            429,
            'ENVELOPE_FULL',
            'the member is busy with large reads of other callers: retry later',
          );
        return results;
      } catch (thrown) {
        options.signal?.throwIfAborted();
        isSupported ||= thrown instanceof RefusedRequest && thrown.status === 429;
        if (mayBeOverload(thrown)) throw thrown;
        if (!(thrown instanceof RefusedRequest && thrown.code === 'NO_READ_QUORUM')) switchMember?.();
        if (!isUnsupported(thrown)) return undefined;
        unsupported.push(member);
        // While the other members are overloaded, the retries reach the same faulty address repeatedly.
        const isSettled = isSupported
          ? new Set(unsupported).size > proofs.epochs.newest.f + 1
          : unsupported.length >= (link.size ?? 1);
        if (!isSettled && !isSupported) return attempt(options);
        if (!isSettled) throw new UnreachableError('the members that support unordered reads are overloaded');
        this.pausedUntilMs = performance.now() + UNSUPPORTED_MS;
        return undefined;
      }
    };
    return members.withFailover(merged(limits, { race: VERIFIED }), attempt);
  }

  private async ask(reads: readonly UnorderedRead[], options: AskingOptions): Promise<Result[] | undefined> {
    const { link, trust, proofs, swarmId, confirmer } = this.parts;
    const limits = callLimitsOf(options);
    if (proofs.pinError !== undefined) await confirmer.prepare(limits);
    const question = createReadQuestion(reads, randomBytes, await this.parts.readerId(limits, reads));
    const response = await call(link, 'read_state', question, options);
    await proofs.reach(response.epoch);
    // The statements show that their epoch is current, unless a quorum of its keys has been stolen. The confirmation
    // also asks every address for newer epochs.
    await confirmer.confirmed(limits);
    const { hash, verifySignature: verify } = trust.primitives;
    return verifyReadResponse({ hash, verify, swarmId, committee: proofs.epochs.newest }, question, response);
  }
}
