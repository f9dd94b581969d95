import { type Ticket } from '@concordat/client';
import { type StateClient } from '@concordat/client/internal';
import { canonicalArguments, isFinal } from '@concordat/shared-state';
import { ticketWarnings } from '@concordat/shared-state/warnings';
import { CliError, type ComparedTicket, EXIT, type DocumentedCode } from '@concordat/tooling';
import { namesIn } from '../clients/shown-names';
import { type Output } from '../output/output';
import { shownPolicy, ticketText } from './text';
import { digestOf } from './user-input';

/** The data that an approver received from the requester outside the swarm. */
export interface Shown {
  readonly arguments?: unknown;
  readonly salt?: string | undefined;
  readonly digest?: string | undefined;
}

const refusal = (code: DocumentedCode, message: string): CliError =>
  new CliError(EXIT.no, code, `${message} No vote was cast.`);

/**
 * Checks the approver's input against the ticket, and returns the canonical text of the given arguments, if any. Throws
 * a CliError if they do not match the ticket, or if the approver would approve private arguments without having seen
 * them.
 */
export function checkShown(ticket: Ticket, shown: Shown, approve: boolean): string | undefined {
  const { id, kind, resource, digest } = ticket;
  if (shown.digest !== undefined && shown.digest !== digest)
    throw refusal('ARGUMENTS_DIFFER', `the digest of ticket ${id} differs from --digest.`);
  if (shown.arguments !== undefined) {
    if (digestOf({ kind, resource, arguments: shown.arguments, salt: shown.salt }) === digest)
      return canonicalArguments(shown.arguments);
    const hint = ticket.arguments === null ? ', or --salt-file is missing or has a different salt' : '';
    throw refusal('ARGUMENTS_DIFFER', `the arguments of ticket ${id} differ from those that you passed${hint}.`);
  }
  // Large arguments are absent only after the ticket has ended, when a vote changes nothing.
  if (ticket.arguments_bytes !== undefined && isFinal(ticket.state)) return undefined;
  if (approve && ticket.arguments === null && shown.digest === undefined)
    throw refusal(
      'ARGUMENTS_UNSEEN',
      `the arguments of ticket ${id} are private: get them from the requester and pass --arguments and --salt-file, or pass a --digest that you have verified.`,
    );
  return undefined;
}

/**
 * Shows a person the earlier rejections of a ticket before her approval is sent, and throws a CliError unless she
 * confirms it. A script is not asked, and finds the rejections in the command's output.
 */
export async function confirmDespiteRejections(
  swarm: StateClient,
  ticket: ComparedTicket,
  { checked, timeoutMs }: { readonly checked: string | undefined; readonly timeoutMs: number },
  output: Output,
): Promise<void> {
  const { confirm, err, columns } = output.surroundings;
  if (confirm === undefined || output.json || (ticket.rejections?.votes.length ?? 0) === 0) return;
  const policy = await shownPolicy(swarm.tickets, ticket, timeoutMs);
  const names = await namesIn(swarm, [ticket, policy?.approvers], output);
  err(`${ticketText(ticket, { names, policy, checked, columns })}\n`);
  // Long arguments can push the rejections off the screen, so the question repeats the warnings.
  if (!(await confirm(`${ticketWarnings(ticket).join(' ')} Approve ticket ${ticket.id} anyway?`)))
    throw refusal('REJECTED', `you did not confirm the approval of ticket ${ticket.id}.`);
}
