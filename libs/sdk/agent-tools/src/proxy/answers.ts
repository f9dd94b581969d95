import { type Ticket } from '@concordat/client';
import { shortened } from '@concordat/tooling';
import { fieldsOf, type Reply, resultReply, textAt, withFields } from './json-rpc';
import { ReplyError } from './reply-outcome';

/** The key in `_meta` under which programs find the status of an answer. */
export const STATUS_KEY = 'concordat/approval';

export type Status =
  'waiting' | 'running' | 'stored' | 'rejected' | 'unsure' | 'settled' | 'blocked' | 'denied' | 'error';

export const REPEAT = 'Repeat exactly this call';

const QUOTE_LENGTH_MAX = 2000;

/** Returns the server's own words about a failure, if it has sent any, as the end of a notice. */
export const serverQuote = (failure: unknown): string =>
  failure instanceof ReplyError && failure.serverText !== ''
    ? ` The server's message: ${JSON.stringify(shortened(failure.serverText, QUOTE_LENGTH_MAX))}`
    : '';

const textBlock = (text: string): object => ({ type: 'text', text: `Concordat: ${text}` });

/**
 * Returns an answer that is not the tool's result. It is a tool error without `structuredContent`, the only form that
 * clients accept for every output schema.
 */
export const notice = (status: Status, text: string, ticket?: number): Reply =>
  resultReply({ content: [textBlock(text)], isError: true, _meta: { [STATUS_KEY]: { status, ticket } } });

/** `unsureAt` is given if another process has started the ticket, and may have died. */
export function stillRunning(ticket: number, unsureAt: number | null = null): Reply {
  const text = `ticket ${ticket} was approved, and the tool is still running. ${REPEAT} to get its result. It will not run twice.`;
  if (unsureAt === null) return notice('running', text, ticket);
  const when = new Date(unsureAt).toISOString();
  return notice('running', `${text} If the run was interrupted, a call after ${when} says how to settle it.`, ticket);
}

const OVERTAKEN = 'Other calls have run since then, and may have undone its effect.';
const SECOND_RUN = 'Repeat the call only if you want the tool to run a second time, which needs a new approval.';

/** Returns the answer for a ticket that has run, but whose result is not available. */
export function withoutResult({ id, state }: Ticket, isOvertaken: boolean): Reply {
  const doubt = isOvertaken ? ' Later calls may have undone its effect.' : '';
  const text = `an identical earlier call has ended as ${state} (ticket ${id}), but its result is not available. The tool did not run again.${doubt} ${SECOND_RUN}`;
  return notice('settled', text, id);
}

/**
 * Adds to a stored reply that the tool did not run again. After other calls, the model may intend a new run, so
 * it must see this note. Some hosts show only the `structuredContent` of a success, so the reply then becomes an error.
 */
export function storedReply({ field, text }: Reply, ticket: number, isOvertaken: boolean): Reply {
  const note = [
    `this is the stored result of an identical earlier call (ticket ${ticket}). The tool ran then, and did not run again now.`,
    ...(isOvertaken ? [OVERTAKEN] : []),
    SECOND_RUN,
  ].join(' ');
  if (field === 'error') {
    const message = `${String(fieldsOf(JSON.parse(text))['message'])} (Concordat: ${note})`;
    return { field, text: withFields(text, { message: JSON.stringify(message) }) };
  }
  const blocks = /^\[(.*)\]$/s.exec(textAt(text, 'content') ?? '')?.[1]?.trim();
  const content = `[${[blocks, JSON.stringify(textBlock(note))].filter(Boolean).join()}]`;
  const _meta = withFields(textAt(text, '_meta') ?? '{}', {
    [STATUS_KEY]: JSON.stringify({ status: 'stored', ticket }),
  });
  return { field, text: withFields(text, { content, _meta, ...(isOvertaken && { isError: 'true' }) }) };
}
