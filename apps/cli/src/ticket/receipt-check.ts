import { TICKET_RECEIPT_FORMAT, verdictOf } from '@concordat/client/internal';
import {
  type AcrossEpochs,
  type DecisionRefusal,
  parseExactly,
  type ProvenTicket,
  verifyReceipt,
} from '@concordat/client/verify';
import { type Genesis } from '@concordat/protocol';
import { canonicalArguments } from '@concordat/shared-state';
import { hasFormat, primitivesOf, type ExitCode } from '@concordat/tooling';
import { describeRefusal, exitCodeFor } from '../verification/verification';
import { type Session } from '../session';
import { ticketText } from './text';
import { digestOf } from './user-input';

type Verdict = ProvenTicket | DecisionRefusal;

/** Returns true if the text is JSON whose `format` field marks it as a ticket receipt. */
export const isReceipt = (text: string): boolean => hasFormat(text, TICKET_RECEIPT_FORMAT);

/** Verifies the output of `concordat ticket receipt`, offline. */
export function checkReceipt(text: string, genesis: Genesis, across: AcrossEpochs): Verdict {
  return verdictOf(() => verifyReceipt(parseExactly(text), genesis, primitivesOf(genesis), across));
}

/** Checks that a valid receipt is for these arguments, if any are given, and adds them to its ticket for display. */
export function checkReceiptArguments(verdict: Verdict, given: unknown): Verdict {
  if (!verdict.holds || given === undefined) return verdict;
  const { ticket } = verdict;
  if (digestOf({ kind: ticket.kind, resource: ticket.resource, arguments: given }) !== ticket.digest)
    return { holds: false, reason: `the digest of ticket ${ticket.id} does not match --arguments-file` };
  return { ...verdict, ticket: { ...ticket, arguments: canonicalArguments(given) } };
}

function describe(verdict: Verdict, columns: number | undefined): string {
  if (!verdict.holds) return describeRefusal('The receipt', verdict);
  const { ticket, epoch } = verdict;
  const { id, state, revision } = ticket;
  return `The receipt is valid: the members' signatures confirm that ticket ${id} was in the state "${state}".\n${ticketText(ticket, { columns })}\nSigned by members of epoch ${epoch}, for revision ${revision} of the shared state.`;
}

/** Prints the result of verifying a receipt, and returns the exit code. */
export function printReceipt(verdict: Verdict, { output }: Session): ExitCode {
  output.result(verdict, () => describe(verdict, output.surroundings.columns));
  return exitCodeFor(verdict);
}
