import type { Ticket } from '@concordat/shared-state';
import type { CommandOf } from './action-call';

/**
 * Returns how to settle an unsure ticket, with commands that can be pasted. `clientId` is the id of the key with which
 * `command` signs as the client. The executor can settle at once, and an operator only after the receipt has expired.
 */
export function settleAdvice(ticket: Ticket, command: CommandOf, clientId: string | undefined): string {
  const words = (outcome: string): string[] => ['ticket', 'settle', String(ticket.id), outcome];
  const signer = ticket.executor === clientId && command(words('done'), 'client') !== undefined ? 'client' : 'operator';
  const line = (outcome: string): string => `\`${command(words(outcome), signer) ?? ''}\``;
  const from = ticket.state === 'started' ? ticket.settle_by : signer === 'operator' ? ticket.use_by : null;
  const when = from === null ? '' : ` These commands work from ${new Date(from).toISOString()}.`;
  return `Check what happened. If the action took effect, run ${line('done')}. If it did not, run ${line('no_effect')}.${when}`;
}

/** Returns the command that revokes a ticket, in backticks. */
export function revokeCommand({ id, requester }: Ticket, command: CommandOf, clientId: string | undefined): string {
  const words = ['ticket', 'revoke', String(id)];
  return `\`${(requester === clientId ? command(words, 'client') : undefined) ?? command(words, 'operator') ?? ''}\``;
}
