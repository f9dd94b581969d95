import { isServed, OLDEST_SERVED_PROTOCOL, protocolOf } from '@concordat/protocol';
import { RefusedRequest } from '../ask-members';
import type { CallLimits } from '../state/members';
import { StateError } from '../state/state-error';
import type { EpochConfirmer } from './epoch-confirmer';
import type { Proofs } from './proofs';

/** The dependencies of a ServedProtocol. */
interface ServedParts {
  readonly proofs: Pick<Proofs, 'epochs'>;
  readonly confirmer: Pick<EpochConfirmer, 'prepare' | 'surveyed' | 'confirmed'>;
  /** Submits a read through the log. The client learns the current epoch from its response. */
  readonly orderRead: (limits: CallLimits) => Promise<unknown>;
}

/** Returns whether members have rejected a read. In protocol 1, they have no shared state. */
const isRejection = (thrown: unknown): boolean =>
  thrown instanceof StateError || (thrown instanceof RefusedRequest && thrown.code === 'NOT_SUPPORTED');

/**
 * Keeps a client from using a swarm whose protocol is too old for it (Spec §7.10).
 *
 * The genesis and a cached epoch may be older than an upgrade, so the client first fetches the newer epochs. Members
 * that migrate the swarm are also in an old epoch, but they reject every read as unavailable. The client therefore
 * fails only if members respond to a read in that epoch.
 */
export class ServedProtocol {
  constructor(private readonly parts: ServedParts) {}

  /** Whether requests can be sent without first waiting for `require`. */
  get isReached(): boolean {
    return isServed(this.parts.proofs.epochs.newest.table);
  }

  /** Resolves when the newest known epoch is served. Rejects with NOT_SUPPORTED if the current epoch is not. */
  async require(limits: CallLimits): Promise<void> {
    const { proofs, confirmer, orderRead } = this.parts;
    const isReached = (): boolean => this.isReached;
    if (!isReached()) await confirmer.prepare(limits);
    if (!isReached()) await confirmer.surveyed(limits, isReached);
    if (isReached()) return;
    try {
      await orderRead(limits);
    } catch (thrown) {
      if (!isRejection(thrown)) throw thrown;
      await confirmer.confirmed(limits);
    }
    if (isReached()) return;
    throw new RefusedRequest(
      400,
      'NOT_SUPPORTED',
      `this swarm uses protocol ${protocolOf(proofs.epochs.newest.table)}, but this client needs protocol ${OLDEST_SERVED_PROTOCOL} or newer: upgrade the members to this client's release, which migrates the swarm`,
    );
  }
}
