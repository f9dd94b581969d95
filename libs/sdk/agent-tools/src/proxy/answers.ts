import { fieldsOf, type Reply, resultReply, textAt, withFields } from './json-rpc';

/** The key in `_meta` under which programs find the status of an answer. */
export const STATUS_KEY = 'concordat/approval';

export type Status = 'waiting' | 'running' | 'stored' | 'rejected' | 'unsure' | 'settled' | 'denied' | 'error';

export const REPEAT = 'Repeat exactly this call';

const textBlock = (text: string): object => ({ type: 'text', text: `Concordat: ${text}` });

/**
 * Returns an answer that is not the tool's result. It is a tool error without `structuredContent`, the only form that
 * clients accept for every output schema.
 */
export const notice = (status: Status, text: string, ticket?: number): Reply =>
  resultReply({ content: [textBlock(text)], isError: true, _meta: { [STATUS_KEY]: { status, ticket } } });

export const stillRunning = (ticket: number): Reply =>
  notice(
    'running',
    `ticket ${ticket} was approved, and the tool is still running. ${REPEAT} to get its result. It will not run twice.`,
    ticket,
  );

export const OVERTAKEN = 'Other calls have run since then, and may have undone its effect.';
export const ELSEWHERE = 'That call went to a server with other environment variables, which may be another server.';

/**
 * Adds to a stored reply that the tool did not run again. If there is a `doubt`, the model may intend a new run, so
 * it must see this note. Some hosts show only the `structuredContent` of a success, so the reply then becomes an error.
 */
export function storedReply({ field, text }: Reply, ticket: number, doubt: string | undefined): Reply {
  const note = [
    `this is the stored result of an identical earlier call (ticket ${ticket}). The tool ran then, and did not run again now.`,
    ...(doubt === undefined ? [] : [doubt]),
    'Repeat the call only if you want the tool to run a second time, which needs a new approval.',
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
  return { field, text: withFields(text, { content, _meta, ...(doubt !== undefined && { isError: 'true' }) }) };
}
