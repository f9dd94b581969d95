import type { Ticket } from '../model/answers';
import { shownAction } from '../model/shown-action';
import type { ask } from './requests';

const PART_TIMEOUT_MS = 20_000;

/**
 * Fetches the arguments that are stored outside a ticket, and resolves with their text. Rejects unless they match the
 * ticket's digest.
 */
export async function fetchArguments(askServer: typeof ask, ticket: Ticket): Promise<string> {
  const { id, digest, arguments_bytes: bytes = 0 } = ticket;
  let text = '';
  for (let part = 0; text.length < bytes; part++) {
    // `at_least` makes a member that lags wait for the ticket, whose id is a revision.
    const answer = await askServer('get_page_arguments', { ticket: id, part, at_least: id }, PART_TIMEOUT_MS);
    text += answer.text ?? '';
    if (!answer.more || !answer.text) break;
  }
  const { problemWith } = await import('../voter');
  if (problemWith(shownAction({ ...ticket, arguments: text }), digest) !== undefined)
    throw new Error("the server's text does not match the ticket's digest");
  return text;
}
