import { isClientId } from '../clients/display-names';
import type { Action, KeyRecords, Run } from '../retention/key-records';
import type { Scope } from '../scopes/scope';
import { partialTicket, purposeWith } from './partial';
import type { TicketRegistry } from './ticket-registry';
import type { Ticket } from './types';

/** A ticket key, and the action for which a caller wants to use it. */
export type KeyQuestion = Pick<Ticket, 'kind' | 'key'> & Partial<Action>;

/** The fields that a caller has presented, and that a partial ticket repeats because they match. */
type Presented = Partial<Pick<Ticket, 'key' | 'resource' | 'digest'>>;

export const isFor = (ticket: Ticket, { resource = '', digest }: Partial<Action>): boolean =>
  ticket.digest === digest && ticket.resource === resource;

/** Returns a ticket as a caller that has presented its key or action may see it. */
export const shownTo = (scope: Scope, ticket: Ticket, presented: Presented): Ticket =>
  scope.hasTicket(ticket)
    ? ticket
    : partialTicket({ ...presented, id: ticket.id, state: ticket.state, kind: ticket.kind, partial: 'hidden' });

/**
 * Finds tickets by their key or action, also if they have shrunk or are hidden from the caller (Spec §15.12). The caller
 * must have the kind's policy in its scope.
 */
export class TicketLookup {
  constructor(
    private readonly registry: Pick<TicketRegistry, 'find' | 'get'>,
    private readonly records: KeyRecords,
  ) {}

  byKey(question: KeyQuestion, scope: Scope): Ticket | undefined {
    const { kind, key, resource = '', digest } = question;
    const presented = (isSame: boolean): Presented =>
      isSame && digest !== undefined ? { key, resource, digest } : { key };
    const ticket = this.registry.find(kind, key);
    if (ticket !== undefined) return shownTo(scope, ticket, presented(isFor(ticket, question)));
    const record = this.records.find(kind, key);
    if (record === undefined) return undefined;
    const isSame = digest !== undefined && this.records.isFor(record, { kind, resource, digest });
    return shrunk(scope, record, presented(isSame), record.callerId);
  }

  /** Returns the ticket with this id, if it has run this action. */
  byRun(action: Action, id: number, scope: Scope): Ticket | undefined {
    const run = this.records.run(action, id);
    return run && this.ofRun(run, action, scope);
  }

  /** Returns the newest `count` tickets that have run this action. */
  runs(action: Action, count: number, scope: Scope): Ticket[] {
    const runs: Run[] = [];
    for (const run of this.records.runs(action)) if (runs.push(run) === count) break;
    return runs.map((run) => this.ofRun(run, action, scope));
  }

  private ofRun(run: Run, { resource, digest }: Action, scope: Scope): Ticket {
    const ticket = this.registry.get(run.id);
    return ticket === undefined
      ? shrunk(scope, run, { resource, digest })
      : shownTo(scope, ticket, { resource, digest });
  }
}

function shrunk(scope: Scope, { id, state, startedAt, group }: Run, presented: Presented, callerId?: string): Ticket {
  const { kind, account } = group;
  const known = { ...presented, id, state, kind };
  if (!scope.hasRecord(kind, account)) return partialTicket({ ...known, partial: 'hidden' });
  const requester = isClientId(account) ? account : '';
  return partialTicket({
    ...known,
    partial: 'shrunk',
    requester,
    purpose: purposeWith(callerId),
    started_at: startedAt,
  });
}
