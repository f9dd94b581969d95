import { actionDigest, type Ticket, type TicketAction } from '@concordat/client';
import { canonicalArguments, TICKET_BOUNDS } from '@concordat/shared-state';
import { z } from 'zod';
import { sha256 } from '@concordat/tooling';
import { textOf, type TicketTerms } from './rules';

const PREVIEW_FIELDS = 16;
const PREVIEW_NAME_LENGTH = 40;

const id = z.string().min(1).max(256);

/** The schema of the JSON that a coding agent sends before and after a tool runs. Other fields are ignored. */
export const toolCall = z.object({
  session_id: id,
  tool_use_id: id,
  tool_name: id,
  // Passed through without copying. A copy would drop a field named __proto__, which the tool may still read.
  tool_input: z.custom<Readonly<Record<string, unknown>>>(
    (rawInput) => typeof rawInput === 'object' && rawInput !== null && !Array.isArray(rawInput),
    'must be an object',
  ),
  cwd: z.string().max(4096).default(''),
  // These fields are only sent after the tool has run. Their format depends on the tool.
  tool_response: z.unknown().optional(),
  error: z.unknown().optional(),
  is_interrupt: z.unknown().optional(),
});

export type ToolCall = z.output<typeof toolCall>;

const fits = (rawInput: unknown): boolean =>
  Buffer.byteLength(canonicalArguments(rawInput)) <= TICKET_BOUNDS.argumentBytes;

/**
 * Shortens text by replacing its middle with the number of omitted characters, so that an approver can see that the
 * text is incomplete.
 */
function cut(text: string, length: number): string {
  if (text.length <= length) return text;
  const half = Math.floor(length / 2);
  const ends = `${text.slice(0, half)}[${text.length - 2 * half} characters left out]${text.slice(text.length - half)}`;
  return ends.toWellFormed();
}

/** The actions that a tool call's ticket can approve. */
export interface CallActions {
  /** The action with the whole input. */
  readonly whole: TicketAction;
  /** A large input's digest and a preview. The call's ticket keys derive from it, and a ticket of protocol 2 approves it. */
  readonly preview?: TicketAction;
}

/**
 * Returns the actions for a tool call. There is no preview if the input is small, or has too many fields to show.
 * Throws a RangeError if JSON cannot represent the input exactly.
 */
export function actionsOf(
  { tool_name: tool, tool_input: rawInput, cwd }: ToolCall,
  { kind, resource, ignore }: TicketTerms,
): CallActions {
  const fields = Object.entries(rawInput).filter(([field]) => !ignore.includes(field));
  const input = Object.fromEntries(fields);
  const whole = { kind, resource, arguments: { tool, cwd, input } };
  if (fits(whole.arguments) || fields.length > PREVIEW_FIELDS) return { whole };
  const text = canonicalArguments(input);
  const summary = {
    tool,
    cwd,
    input_sha256: sha256(text),
    input_bytes: Buffer.byteLength(text),
  };
  // Use the canonical field order, so that the same input always has the same preview.
  const shown = Object.entries(JSON.parse(text) as object);
  for (let length = TICKET_BOUNDS.argumentBytes / 4; ; length >>= 1) {
    const preview = shown.map(([field, value]) => [cut(field, PREVIEW_NAME_LENGTH), cut(textOf(value), length)]);
    const bound = { ...summary, input_preview: Object.fromEntries(preview) as unknown };
    if (length === 0 || fits(bound)) return { whole, preview: { kind, resource, arguments: bound } };
  }
}

/** Returns the action that a ticket approves, or undefined if the ticket is for another call. */
export const approvedBy = ({ digest }: Ticket, { whole, preview }: CallActions): TicketAction | undefined =>
  [preview, whole].find((action) => action !== undefined && actionDigest(action) === digest);

/**
 * Returns true if the reported tool and input match the ticket's action digest. Uses the working directory stored in
 * the ticket, because the tool may have changed directory.
 */
export function isBoundBy(ticket: Ticket, call: ToolCall, terms: TicketTerms): boolean {
  const { cwd = call.cwd } = JSON.parse(ticket.arguments ?? '{}') as { readonly cwd?: string };
  try {
    return approvedBy(ticket, actionsOf({ ...call, cwd }, terms)) !== undefined;
  } catch (thrown) {
    if (thrown instanceof RangeError) return false;
    throw thrown;
  }
}
