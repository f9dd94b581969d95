import { createHash } from 'node:crypto';
import { deedDigest, type Ticket, type TicketDeed } from '@concordat/client';
import { canonicalArguments, TICKET_BOUNDS } from '@concordat/shared-state';
import { z } from 'zod';
import { textOf, type TicketTerms } from './rules';

const PREVIEW_FIELDS = 16;
const PREVIEW_NAME_LENGTH = 40;

const id = z.string().min(1).max(256);

/** What a coding agent says before and after a tool runs. It says more, which no rule reads. */
export const toolCall = z.object({
  session_id: id,
  tool_use_id: id,
  tool_name: id,
  // Taken as it is: a copy would lose a field that is called __proto__, which the tool may still read.
  tool_input: z.custom<Readonly<Record<string, unknown>>>(
    (given) => typeof given === 'object' && given !== null && !Array.isArray(given),
    'must be an object',
  ),
  cwd: z.string().max(4096).default(''),
  // Only in reports after the tool. Their form depends on the tool.
  tool_response: z.unknown().optional(),
  error: z.unknown().optional(),
  is_interrupt: z.unknown().optional(),
});

export type ToolCall = z.output<typeof toolCall>;

export const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');

const fits = (given: unknown): boolean => Buffer.byteLength(canonicalArguments(given)) <= TICKET_BOUNDS.argumentBytes;

/** Both ends, and how much lies between them: an approver must see that it has not seen all. */
function cut(text: string, length: number): string {
  if (text.length <= length) return text;
  const half = Math.floor(length / 2);
  const ends = `${text.slice(0, half)}[${text.length - 2 * half} characters left out]${text.slice(text.length - half)}`;
  return ends.replace(/\p{Cs}/gu, '\ufffd');
}

/** What the ticket of a call binds. An input that no ticket holds is bound by its digest. Throws a RangeError for input that JSON does not keep exactly, or that has more fields than a preview. */
export function deedOf(
  { tool_name: tool, tool_input: given, cwd }: ToolCall,
  { kind, resource, ignore }: TicketTerms,
): TicketDeed {
  const fields = Object.entries(given).filter(([field]) => !ignore.includes(field));
  const input = Object.fromEntries(fields);
  if (fits({ tool, cwd, input })) return { kind, resource, arguments: { tool, cwd, input } };
  if (fields.length > PREVIEW_FIELDS)
    throw new RangeError(
      `the input is too large for a ticket, and approvers could see only ${PREVIEW_FIELDS} of its fields`,
    );
  const text = canonicalArguments(input);
  const whole = {
    tool,
    cwd,
    input_sha256: sha256(text),
    input_bytes: Buffer.byteLength(text),
  };
  // In the order of the digest: the same input has the same preview, however its fields were ordered.
  const shown = Object.entries(JSON.parse(text) as object);
  for (let length = TICKET_BOUNDS.argumentBytes / 4; ; length >>= 1) {
    const preview = shown.map(([field, value]) => [cut(field, PREVIEW_NAME_LENGTH), cut(textOf(value), length)]);
    const bound = { ...whole, input_preview: Object.fromEntries(preview) as unknown };
    if (length === 0 || fits(bound)) return { kind, resource, arguments: bound };
  }
}

/** True if the reported tool and input give the ticket's digest. The directory is the ticket's, because a tool may change it. */
export function isBoundBy(ticket: Ticket, call: ToolCall, terms: TicketTerms): boolean {
  const { cwd = '' } = JSON.parse(ticket.arguments ?? '{}') as { readonly cwd?: string };
  try {
    return deedDigest(deedOf({ ...call, cwd }, terms)) === ticket.digest;
  } catch (thrown) {
    if (thrown instanceof RangeError) return false;
    throw thrown;
  }
}
