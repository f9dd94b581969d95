import { conversationOf, type NamedConversation } from './conversation';
import { fieldsOf } from './internals';
import type { ToolCall } from './tool-call';

export interface Message {
  readonly role: string;
  readonly content: unknown;
}

export interface ApprovalRequest {
  readonly type: 'tool-approval-request';
  readonly approvalId: string;
  readonly toolCallId: string;
  /** The input as the model sent it, if the schema changed it. */
  readonly inputSchemaInput?: unknown;
}

type Part =
  | ApprovalRequest
  | { readonly type: 'tool-call'; readonly toolCallId: string; readonly toolName: string; readonly input: unknown }
  | { readonly type: 'tool-result'; readonly toolCallId: string }
  | { readonly type: 'tool-approval-response'; readonly approvalId: string };

export const partsOf = <Type extends Part['type']>(
  messages: readonly Message[],
  type: Type,
): Extract<Part, { type: Type }>[] =>
  messages
    .flatMap(({ content }) => (Array.isArray(content) ? (content as Part[]) : []))
    .filter((part): part is Extract<Part, { type: Type }> => part.type === type);

/** Returns what a part says, without the metadata and error texts that change when a chat UI stores the messages. */
function contentOf(part: unknown): unknown {
  const { type, text, toolCallId, input, output, image, data = image } = fieldsOf(part);
  if (type === 'text') return text || undefined;
  if (type === 'tool-call') return [toolCallId, input];
  if (type === 'tool-result')
    return /error|denied/.test(String(fieldsOf(output)['type'])) ? undefined : fieldsOf(output)['value'];
  return data instanceof Uint8Array || data instanceof ArrayBuffer
    ? Buffer.from(new Uint8Array(data)).toString('base64')
    : data;
}

const historyOf = (messages: readonly Message[]): unknown[] =>
  messages
    .flatMap(({ content }) => (Array.isArray(content) ? content.map(contentOf) : [content || undefined]))
    .filter((each) => each !== undefined);

/** Describes a call. Its messages end before the call, or contain the call without a result if the run has paused. */
export function callIn(
  messages: readonly Message[],
  id: string | undefined,
  input: unknown,
  context: unknown,
  named: NamedConversation,
): ToolCall {
  const hasId = ({ toolCallId }: { readonly toolCallId: string }): boolean => toolCallId === id;
  const lastWith = (type: 'tool-call' | 'tool-result'): number =>
    messages.findLastIndex((message) => partsOf([message], type).some(hasId));
  // A call that has a result belongs to an earlier turn, in which the model used the same id.
  const answeredAt = lastWith('tool-result');
  const calledAt = lastWith('tool-call');
  const earlier = calledAt > answeredAt ? messages.slice(0, calledAt) : messages;
  const request = partsOf(messages.slice(answeredAt + 1), 'tool-approval-request').findLast(hasId);
  return {
    id,
    input,
    conversation: named(context) ?? conversationOf(id, { context, history: () => historyOf(earlier) }),
    pause: request && { id: request.approvalId, ownsUnmarked: true, mayHaveChanged: true },
  };
}
