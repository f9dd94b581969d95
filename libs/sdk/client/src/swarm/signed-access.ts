import { SignedChannel } from '../state/signed-channel';
import type { TicketParts } from '../tickets/ticket-parts';
import { type Nonces, noncesFrom } from './envelopes';
import type { EpochConfirmer } from './epoch-confirmer';
import { call, type SwarmLink } from './links/link';
import { Proofs } from './proofs';
import type { ServedProtocol } from './served-protocol';
import { Submitter } from './submitter';
import type { Trust } from './trust';
import { VerifiedLog } from './verified-log';

export { sendVote } from '../tickets/send-vote';

/** The parts of a client that sign its requests and verify the responses. */
export interface SignedAccess {
  readonly proofs: Proofs;
  readonly submitter: Submitter;
  readonly nonces: Nonces;
  readonly confirmer: EpochConfirmer;
  readonly served: ServedProtocol;
  readonly log: VerifiedLog;
  readonly stateParts: TicketParts;
}

/** Assembles the parts of a client that has a genesis. They stop when `closed` aborts. */
export function createSignedAccess(
  link: SwarmLink,
  trust: Trust,
  closed: AbortSignal,
  timeoutMs?: number,
): SignedAccess {
  const proofs = new Proofs(trust, (after) => call(link, 'list_epochs', { after }, { signal: closed }));
  const submitter = new Submitter(link, trust, proofs);
  const nonces = noncesFrom(Date.now());
  const channel = new SignedChannel({ link, trust, proofs, submitter, nonces, closed }, timeoutMs);
  const stateParts = { channel, closed, checks: { trust, proofs } };
  const { confirmer, served } = channel;
  return { proofs, submitter, nonces, confirmer, served, log: new VerifiedLog(channel, proofs), stateParts };
}
