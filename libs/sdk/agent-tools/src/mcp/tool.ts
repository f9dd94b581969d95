import { RefusedRequest, StateError, type StateErrorCode, type SwarmClient, SwarmError } from '@concordat/client';
import { CliError, messageOf, type DocumentedCode } from '@concordat/tooling';
import { z } from 'zod';
import { type Answer } from './answer';
import { fittingPart } from './answer-size';
import { shownTicket } from './shown-ticket';

/** The timeout and abort signal of one tool call. */
export interface CallLimits {
  /** The timeout for each request to the swarm. */
  readonly timeoutMs: number;
  /** Aborts when the agent cancels the call. */
  readonly signal: AbortSignal;
}

/** A tool definition that is independent of the MCP transport. */
export interface Tool<Input extends z.ZodObject = z.ZodObject> {
  readonly name: string;
  /** The description that the model reads. */
  readonly description: string;
  readonly input: Input;
  readonly isRead?: true;
  run(input: z.output<Input>, limits: CallLimits, swarm: SwarmClient): Promise<Answer>;
}

/** Defines a tool, and infers the input type of `run` from the tool's schema. */
export const tool = <Input extends z.ZodObject>(described: Tool<Input>): Tool => described;

export const idempotencyKey = (example: string): z.ZodString =>
  z
    .string()
    .min(1)
    .max(128)
    .describe(
      `A unique name for this operation, such as "${example}". A retry with the same key takes effect only once.`,
    );

/** An error raised by the MCP server itself. `next` tells the model what to do about it. */
export class ToolError extends Error {
  override readonly name = 'ToolError';

  constructor(
    readonly code: DocumentedCode<'mcp'>,
    message: string,
    readonly next: string,
    readonly details: Answer = {},
  ) {
    super(message);
  }
}

const MESSAGE_BYTES_MAX = 1_000;

const REPEAT = 'Repeat the call unchanged, with the same idempotency_key: it takes effect only once.';
const REPORT_TO_USER = 'Repeating the call does not help: tell your user.';

const NEXT: Partial<Record<StateErrorCode, string>> = {
  INVALID_FIELD: 'Correct that field, and call again.',
  NOT_PERMITTED: `Your key does not have permission to do this. ${REPORT_TO_USER}`,
  NO_POLICY: 'Check the spelling of the kind. Only an operator can add a policy for a new kind.',
  UNKNOWN_TICKET: "Look up the ticket's id with ticket_list.",
  KEY_REUSED: 'If you mean the same action, use this ticket. Use a new idempotency_key only for a different action.',
  ARGUMENTS_DIFFER: 'Read the ticket again, and vote with its digest and cost_max.',
  HAS_VOTED: 'Your first vote remains in effect: a vote cannot be changed.',
  WRONG_STATE: "The ticket's state does not allow this call: check its state.",
  HALTED: `Do not act. Tickets are paused until an operator resumes them. ${REPORT_TO_USER}`,
  OVER_BUDGET:
    'Do not act, and do not split the action to fit the budget. Tell your user, and repeat the call when the budget has room.',
  STATE_FULL: `An operator has to free space in the shared state. ${REPORT_TO_USER}`,
  ANSWER_TOO_LARGE: 'Request less data.',
  UNKNOWN_OUTCOME: REPEAT,
  ENVELOPE_FULL: REPEAT,
};

/** Truncates an error message, which may quote the model's arguments or a member's response. */
function bounded(message: string): string {
  const start = fittingPart(message, 0, MESSAGE_BYTES_MAX);
  return start === message ? message : `${start}…`;
}

/** Converts a thrown value to an error result with a code, a message and the next step for the model. */
export function errorResultOf(thrown: unknown): Answer {
  const message = bounded(messageOf(thrown));
  if (thrown instanceof ToolError) return { error: thrown.code, message, next: thrown.next, ...thrown.details };
  if (thrown instanceof StateError) {
    const { code, ticket } = thrown;
    return {
      error: code,
      // The client library's UNKNOWN_OUTCOME message advises checking before a retry. These tools are idempotent and
      // can always be retried, so use a different message.
      message: code === 'UNKNOWN_OUTCOME' ? bounded(`the swarm did not respond: ${messageOf(thrown.cause)}`) : message,
      next: NEXT[code] ?? REPORT_TO_USER,
      ...(ticket && { ticket: shownTicket(ticket) }),
    };
  }
  if (thrown instanceof RefusedRequest)
    return {
      error: bounded(thrown.code),
      message: bounded(thrown.reason),
      next: [429, 503].includes(thrown.status) ? REPEAT : REPORT_TO_USER,
    };
  return thrown instanceof SwarmError || (thrown instanceof CliError && thrown.code === 'UNREACHABLE')
    ? {
        error: 'UNREACHABLE',
        message,
        next: `${REPEAT} If the swarm still does not respond, do not act: tell your user.`,
      }
    : { error: 'INTERNAL', message, next: REPORT_TO_USER };
}
