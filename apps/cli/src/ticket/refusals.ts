import { type CallOptions, StateError, type SwarmTickets, type Ticket } from '@concordat/client';
import { type CommandOf, currentPolicy } from '@concordat/client/internal';
import { approverWithKey, isFinal } from '@concordat/shared-state';

// Adds the next step to the errors with which members refuse a vote, a revocation or a settlement.

const isoTime = (ms: number | null): string => new Date(ms ?? 0).toISOString();

/** Explains the refusal of a vote from an approver who was added after the request. Returns other errors unchanged. */
export async function withVoteAdvice(
  thrown: unknown,
  tickets: SwarmTickets,
  command: CommandOf,
  options: CallOptions,
): Promise<unknown> {
  if (!(thrown instanceof StateError) || thrown.code !== 'NOT_PERMITTED') return thrown;
  const { ticket } = thrown;
  if (ticket === undefined || ticket.requester === tickets.id || thrown.reason === 'own_ticket') return thrown;
  const policy = await currentPolicy(tickets, ticket, options).catch(() => undefined);
  if (policy === undefined || approverWithKey(policy, tickets.id ?? '') === undefined) return thrown;
  const list = command(['ticket', 'list', '--mine', '--state', 'asked'], 'client');
  const message =
    `ticket ${ticket.id} was requested before you became an approver, so only its earlier approvers can vote on it. ` +
    `If they were replaced, a waiting or repeated call of its requester gets a new ticket${list === undefined ? '' : `, which \`${list}\` then shows`}`;
  return new StateError(thrown.code, message, { ticket });
}

/** Returns the error for settling a started ticket without `--force`. `forced` is that command, if it would work. */
export function stillStarted(ticket: Ticket, forced: string | undefined): StateError {
  const now = forced === undefined ? '' : `. If no process is running it, run \`${forced}\``;
  const message = `ticket ${ticket.id} has started, and its action may still be running: repeat this command after ${isoTime(ticket.settle_by)}, when the ticket becomes "unsure"${now}`;
  return new StateError('WRONG_STATE', message);
}

/** Says with which key, or from when, the refused command `words` works. Returns other errors unchanged. */
export function withEndAdvice(thrown: unknown, words: readonly string[], command: CommandOf): unknown {
  if (!(thrown instanceof StateError) || thrown.ticket === undefined || isFinal(thrown.ticket.state)) return thrown;
  const { code, message, ticket } = thrown;
  const from = ticket.state === 'started' ? ticket.settle_by : ticket.use_by;
  // A ticket that has started can never be revoked.
  if (from !== null && words[1] === 'revoke') return thrown;
  const when = from === null ? '' : ` after ${isoTime(from)}`;
  if (code === 'NOT_PERMITTED')
    return new StateError(code, `${message}. An operator can run \`${command(words, 'operator') ?? ''}\`${when}`);
  const early = thrown.reason === 'receipt_still_valid' ? '. If that date is wrong, see the option --early' : '';
  return code === 'WRONG_STATE' && from !== null
    ? new StateError(code, `${message}. Repeat this command${when}${early}`)
    : thrown;
}
