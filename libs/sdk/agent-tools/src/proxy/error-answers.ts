import { StateError, type Ticket } from '@concordat/client';
import { isOverBudget } from '@concordat/client/internal';
import { notice, REPEAT, serverQuote, stillRunning } from './answers';
import { EqualRunError } from './call-history';
import { StatusError } from './http-errors';
import { type Reply } from './json-rpc';
import { UpstreamError } from './upstream';

export interface AnswerOptions {
  /** Returns how a person approves the ticket, as in "run ..., or open ...". */
  readonly howToVote: (ticket: Ticket) => Promise<string>;
  readonly log: (message: string) => void;
}

/** The end of one request. After the delivery of a final answer, an identical call gets a new ticket. */
export interface Answer {
  readonly reply: Reply;
  /** What a request receives instead of `reply` if it has not run the tool itself. */
  readonly retryReply?: Reply;
  readonly isFinal: boolean;
  readonly ticket?: Ticket;
}

const NO_BYPASS = 'Do not try to do this in another way.';
const OTHER_CALLER =
  'It ran with other credentials, settings or optional arguments, so its result is not shown. This call may be its retry, and did not run. ' +
  'Check with your user, and repeat the call only if the tool should run again, which needs a new approval.';

const RATE_LIMIT =
  ' If this server applies its rate limit only before it runs a tool, the user can add --refusal-codes 429.';

function causeText(cause: unknown): string {
  if (!(cause instanceof UpstreamError)) return '';
  return ` The cause: ${cause.message}.${cause instanceof StatusError && cause.status === 429 ? RATE_LIMIT : ''}`;
}

const interim = (reply: Reply): Answer => ({ reply, isFinal: false });

/** Returns the answer for an error of the approval loop. Throws an error that says nothing about the call's ticket. */
export async function answerToError(thrown: unknown, { howToVote, log }: AnswerOptions): Promise<Answer> {
  if (!(thrown instanceof StateError)) throw thrown;
  const { code, message, ticket, cause } = thrown;
  if (code === 'INVALID_FIELD') return { reply: notice('denied', message), isFinal: true };
  if (ticket === undefined || isOverBudget(ticket)) throw thrown;
  const { id } = ticket;
  if (thrown instanceof EqualRunError)
    return { reply: notice('blocked', `${message}. ${OTHER_CALLER}`, id), isFinal: true, ticket };
  const waiting = (text: string): Answer =>
    interim(notice('waiting', `${text} The tool has not run. ${REPEAT} to keep waiting, or after the approval.`, id));
  switch (code) {
    case 'STILL_WAITING':
      return waiting(
        `ticket ${id} is waiting for approval. Ask your user to ${await howToVote(ticket)} (never vote yourself).`,
      );
    case 'TOO_FEW_APPROVERS':
      return interim(notice('error', `${message}. Tell your user. ${NO_BYPASS}`, id));
    case 'RESOURCE_BUSY':
      return waiting(`ticket ${id} is granted, but ${message}.`);
    case 'STILL_RUNNING':
      return interim(stillRunning(id, ticket.state === 'started' ? ticket.settle_by : null));
    case 'REJECTED':
      return { reply: notice('rejected', `${message} ${NO_BYPASS}`, id), isFinal: true };
    case 'NO_EFFECT':
      return interim(notice('error', `${message}. The tool did not run. ${REPEAT} to request a new ticket.`, id));
    case 'UNSURE': {
      const text = message + causeText(cause);
      log(text);
      const advice = `Leave the check and the commands to your user. ${NO_BYPASS}`;
      return interim(notice('unsure', `${text} ${advice}${serverQuote(cause)}`, id));
    }
    default:
      throw thrown;
  }
}
