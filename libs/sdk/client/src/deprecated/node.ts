// Names from earlier releases that the client exports in Node.js only.
import { CertificateError } from '../json/json-fields';
import { serializeValue, type SerializedValue } from '../json/json-value';
import { serializeVotes, type SerializedVote, type AttributedVote } from '../ballots/open-ballot';
import { withTicket, type WithTicketOptions, type TicketedCall } from '../tickets/with-ticket';
import type { TicketedResult } from '../tickets/types';
import { storedGrant } from '../tickets/store-access';
import type { StoredGrant, StoredOutcome } from '../tickets/ticket-store';
import { parseResponse } from '../json/value-texts';

/** @deprecated Use {@link withTicket}. */
export const guarded: typeof withTicket = withTicket;

/** @deprecated Use {@link WithTicketOptions}. */
export type GuardedOptions<Arguments, Transaction> = WithTicketOptions<Arguments, Transaction>;

/** @deprecated Use {@link TicketedCall}. */
export type GuardedCall<Arguments, Result> = TicketedCall<Arguments, Result>;

/** @deprecated Use {@link TicketedResult}. */
export type GuardedResult<Result> = TicketedResult<Result>;

/** @deprecated Use {@link storedGrant}. */
export const storedLeave: typeof storedGrant = storedGrant;

/** @deprecated Use {@link StoredGrant}. */
export type StoredLeave = StoredGrant;

/** @deprecated Use {@link StoredOutcome}. */
export type Ended = StoredOutcome;

/** @deprecated Use {@link parseResponse}. */
export const parseTold: typeof parseResponse = parseResponse;

/** @deprecated Use {@link serializeValue}. */
export const toldValue: typeof serializeValue = serializeValue;

/** @deprecated Use {@link SerializedValue}. */
export type ToldValue<Name extends string> = SerializedValue<Name>;

/** @deprecated Use {@link serializeVotes}. */
export const toldVotes: typeof serializeVotes = serializeVotes;

/** @deprecated Use {@link SerializedVote}. */
export type ToldVote = SerializedVote;

/** @deprecated Use {@link AttributedVote}. */
export type VoterWord = AttributedVote;

/** @deprecated Use {@link CertificateError}. */
export const CertificateFault: typeof CertificateError = CertificateError;

/** @deprecated Use {@link CertificateError}. */
export type CertificateFault = CertificateError;
