import { isFinal, readerField, type StateView, type Ticket } from '@concordat/shared-state';
import { type ReaderId } from './scoped-reads';

/**
 * Returns a deleted or shrunk ticket from the history, if it ended at `revision`. A memory logger that lags can then
 * still get its receipt. Earlier revisions are never returned, because the receipt of a started ticket permits an action.
 */
export function deletedTicket(
  view: StateView,
  { ticket: id, revision }: { readonly ticket: number; readonly revision: number },
  reader?: ReaderId,
): Ticket | undefined {
  if (revision < id || view.tickets.registry.get(id) !== undefined) return undefined;
  const question = { of: 'tickets', prefix: '', after: revision - 1, through: revision } as const;
  return view
    .changes({ ...question, ...readerField(reader) })
    ?.changes.flatMap((change) => (change.kind === 'ticket' ? [JSON.parse(change.value) as Ticket] : []))
    .find((ticket) => ticket.id === id && isFinal(ticket.state));
}
