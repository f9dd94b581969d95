import { setTimeout as pause } from 'node:timers/promises';
import { type CallOptions, type SwarmTickets, type Ticket, type TicketWaitOptions } from '@concordat/client';
import { KEY_CHECK_MS, type Outlook, outlookOf, tooFewApprovers } from '@concordat/client/internal';
import { type Output } from '../output/output';

type Warnings = Pick<Output, 'warning'>;

/** Warns if too few approvers of a waiting ticket can vote. The command's result is valid even if this check fails. */
export async function warnIfStranded(
  tickets: SwarmTickets,
  ticket: Ticket,
  timeoutMs: number,
  output: Warnings,
): Promise<void> {
  const outlook = await outlookOf(tickets, ticket, { timeoutMs }).catch(() => undefined);
  if (outlook === 'stranded') output.warning(`${tooFewApprovers(ticket).message}.`);
}

/** Like `tickets.wait`, but warns of replaced approvers, and rejects once too few approvers can vote. */
export async function waitWhileApprovable(
  tickets: SwarmTickets,
  id: number,
  options: TicketWaitOptions,
  output: Warnings,
): Promise<Ticket> {
  const stop = new AbortController();
  const { signal } = stop;
  const limits: CallOptions = { timeoutMs: options.timeoutMs, signal };
  let last: Outlook = 'open';
  const check = async (): Promise<void> => {
    const ticket = await tickets.get(id, limits);
    const outlook = await outlookOf(tickets, ticket, limits);
    if (outlook === 'stranded') stop.abort(tooFewApprovers(ticket));
    if (outlook === 'replaced' && last !== outlook)
      output.warning(`the approvers of ticket ${id} were replaced: repeat your request to get a new ticket.`);
    last = outlook;
  };
  const keepChecking = async (): Promise<void> => {
    // The wait continues through an outage, so a failed check is only repeated.
    while (!signal.aborted)
      await pause(KEY_CHECK_MS, undefined, { signal })
        .then(check)
        .catch(() => undefined);
  };
  await check();
  signal.throwIfAborted();
  const [ticket] = await Promise.all([
    tickets.wait(id, { ...options, signal }).finally(() => stop.abort()),
    keepChecking(),
  ]);
  return ticket;
}
