import type { Ticket } from '@concordat/shared-state';
import type { CallOptions } from '../state/types';
import type { SwarmTickets } from '../tickets/swarm-tickets';
import { latestTickets, mayHaveTicketsBefore } from './old-tickets';

// Before protocol 5, the MCP proxy's ticket keys were `mcp/<name>/<nonce>`, and the name identified the caller.

/** The two parts of a proxy's ticket key, which also identify the record of its call. */
interface ProxyRecord {
  readonly name: string;
  readonly nonce: string;
}

/** What identifies a proxy's tool call. */
export interface ProxyCall {
  readonly request: { readonly kind: string };
  /** Identifies the action and its caller. */
  readonly name: string;
  /** Identifies the action for every caller. */
  readonly actionName: string;
}

const OLD_NONCE = /^[0-9a-f]{16}$/;

/** Returns true if version 0.3.0 has created a record. Its name then includes the rule's cost, and no credentials. */
export const hasOldNonce = ({ nonce }: ProxyRecord): boolean => OLD_NONCE.test(nonce);

/** Returns the record of a caller's first action. The nonce of a repeat began with the same name. */
export const firstRecordOf = ({ name, actionName }: ProxyCall): ProxyRecord => ({ name, nonce: actionName });

/** Returns the ticket of a caller's first action, or null. */
export async function findFirstTicket(
  tickets: SwarmTickets,
  { request, name, actionName }: ProxyCall,
  options: CallOptions,
): Promise<Ticket | null> {
  if (!mayHaveTicketsBefore(tickets, 'callerlessKeys')) return null;
  return tickets.find(request.kind, `mcp/${name}/${actionName}`, options);
}

/** Returns the latest tickets of an action whose keys name any caller. */
export async function listCallersTickets(
  tickets: SwarmTickets,
  { request, actionName }: ProxyCall,
  options: CallOptions,
): Promise<Ticket[]> {
  if (!mayHaveTicketsBefore(tickets, 'callerlessKeys')) return [];
  const ofAction = new RegExp(`^mcp/[0-9a-f]{32}/${actionName}\\w*$`);
  return (await latestTickets(tickets, request.kind, options)).filter(({ key }) => ofAction.test(key));
}
