import type { Ticket } from './types';

// This file imports only types, so that the pages can load it without the rest of the library.

/** The `digest` of a partial ticket whose action differs from the request's, or was not compared. */
export const NO_DIGEST = '0'.repeat(64);

const UNKNOWN = {
  ...{ key: '', resource: '', requester: '', digest: NO_DIGEST, arguments: null, purpose: '', cost_max: 0 },
  ...{ policy: '', policy_version: 0, budget: null, exclusive: false, asked_at: 0, expires_at: 0 },
  ...{ votes: [], waiting_for: [], executor: null, store: null, fence: null, started_at: null },
  ...{ use_by: null, settle_by: null, cost: null, result: null, ended_by: null, reason: '' },
} as const;

/** Returns a ticket of which only these fields are known. The others are empty, 0 or null (Spec §15.12). */
export const partialTicket = (
  known: Required<Pick<Ticket, 'id' | 'state' | 'kind' | 'partial'>> & Partial<Ticket>,
): Ticket => ({ ...UNKNOWN, revision: known.id, ...known });

/** Returns the id of the caller that a ticket is bound to (ADR 51). It comes last, so a user's text cannot replace it. */
export const callerIdOf = ({ purpose }: Pick<Ticket, 'purpose'>): string | undefined =>
  / #([0-9a-f]{16})\]$/.exec(purpose)?.[1];

/** Returns the purpose of a ticket that has shrunk, from which `callerIdOf` returns the same id. */
export const purposeWith = (callerId: string | undefined): string =>
  callerId === undefined ? '' : `[caller #${callerId}]`;
