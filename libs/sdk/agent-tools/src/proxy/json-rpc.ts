import { eachItem, endOfValue, isRecord, memberTexts, skipSpace } from '@concordat/protocol';

// The proxy relays the text of a message, and not its parsed value, because parsing rounds large numbers.

export type Fields = Readonly<Record<string, unknown>>;

/** One JSON-RPC request, notification or response. */
export interface Message {
  readonly text: string;
  readonly fields: Fields;
  readonly method: unknown;
  readonly params: Fields;
  /** The id in a form that is suitable as the key of a map. Undefined for a notification. */
  readonly id: string | undefined;
}

/** A response without its id: the JSON text of its `result` or `error`. */
export interface Reply {
  readonly field: 'result' | 'error';
  readonly text: string;
}

export const PARSE_ERROR = -32_700;
export const INVALID_REQUEST = -32_600;
export const METHOD_NOT_FOUND = -32_601;
export const INVALID_PARAMS = -32_602;
export const INTERNAL_ERROR = -32_603;
export const CANCELLED = 'notifications/cancelled';
export const PROGRESS = 'notifications/progress';

export const fieldsOf = (value: unknown): Fields => (isRecord(value) ? value : {});

export const itemsOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

export const idOf = (value: unknown): string => JSON.stringify(value ?? null);

function messageOf(text: string, value: unknown): Message {
  if (!isRecord(value)) throw new SyntaxError('a message must be an object');
  const id = value['id'] === undefined ? undefined : idOf(value['id']);
  return { text, fields: value, method: value['method'], params: fieldsOf(value['params']), id };
}

export const isBatch = (line: string): boolean => line[skipSpace(line, 0)] === '[';

/** Returns the message in a line, or the messages of a batch. Returns undefined for any other text. */
export function messagesIn(line: string): readonly Message[] | undefined {
  try {
    const value: unknown = JSON.parse(line);
    if (!Array.isArray(value)) return [messageOf(line, value)];
    const messages: Message[] = [];
    eachItem(line, skipSpace(line, 0), (from) => {
      const end = endOfValue(line, from);
      messages.push(messageOf(line.slice(from, end), value[messages.length]));
      return end;
    });
    return messages;
  } catch {
    return undefined;
  }
}

export const isRequest = (message: Message): message is Message & { readonly id: string } =>
  message.method !== undefined && message.id !== undefined;

/** Returns the JSON text at a path of field names, or undefined if a field is missing. */
export const textAt = (text: string, ...path: readonly string[]): string | undefined =>
  path.reduce<string | undefined>((outer, name) => outer && memberTexts(outer).get(name), text);

/** Sets fields in the text of an object. The new values are JSON texts, and undefined removes a field. */
export function withFields(text: string, changes: Readonly<Record<string, string | undefined>>): string {
  const members = [...new Map([...memberTexts(text), ...Object.entries(changes)])];
  return `{${members.flatMap(([name, value]) => (value === undefined ? [] : `${JSON.stringify(name)}:${value}`)).join()}}`;
}

export const resultReply = (result: Fields): Reply => ({ field: 'result', text: JSON.stringify(result) });

export const errorReply = (code: number, message: string): Reply => ({
  field: 'error',
  text: JSON.stringify({ code, message: `Concordat: ${message}` }),
});

export function replyIn(text: string): Reply {
  const members = memberTexts(text);
  const error = members.get('error') ?? 'null';
  return error === 'null'
    ? { field: 'result', text: members.get('result') ?? 'null' }
    : { field: 'error', text: error };
}

/** Returns the fields of a result. An error has none. */
export const resultOf = ({ field, text }: Reply): Fields => (field === 'result' ? fieldsOf(JSON.parse(text)) : {});

/** Returns the fields of an error. A result has none. */
export const errorOf = ({ field, text }: Reply): Fields => (field === 'error' ? fieldsOf(JSON.parse(text)) : {});

export const responseTo = (request: Message | undefined, { field, text }: Reply): string =>
  `{"jsonrpc":"2.0","id":${(request && textAt(request.text, 'id')) ?? 'null'},"${field}":${text}}`;

/** Returns the protocol version that a request states. Requests do so since MCP 2026-07-28, which has no sessions. */
export function statedVersion({ params }: Message): string | undefined {
  const version = fieldsOf(params['_meta'])['io.modelcontextprotocol/protocolVersion'];
  return typeof version === 'string' ? version : undefined;
}

/** Returns the text of the parameters for a request that the proxy makes in the protocol version of `origin`. */
export const paramsLike = (origin: Message, params: Fields): string =>
  JSON.stringify(
    statedVersion(origin) === undefined
      ? params
      : { ...params, _meta: { ...fieldsOf(origin.params['_meta']), progressToken: undefined } },
  );
