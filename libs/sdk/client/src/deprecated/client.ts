// Names from earlier releases that the client exports in Node.js and in browsers.
import type { BallotOptions } from '../swarm/ballots';
import { actionDigest } from '../tickets/action-digest';
import type { TicketAction, TicketRequest } from '../tickets/types';

/** @deprecated Use {@link actionDigest}. */
export const deedDigest: typeof actionDigest = actionDigest;

/** @deprecated Use {@link TicketAction}. */
export type TicketDeed = TicketAction;

/** @deprecated Use {@link TicketRequest}. */
export type TicketAsk = TicketRequest;

/** @deprecated Use {@link BallotOptions}. */
export type BallotAsked = BallotOptions;
