import {
  ANSWER_HEADER,
  CERTIFICATE_HEADER,
  fields,
  fromText,
  httpParts,
  type Operation,
  selectOperation,
} from '@concordat/api';
import { JsonText, memberTexts } from '@concordat/protocol';
import { type z } from 'zod';
import { invalidFields, parsed } from '../parsed';
import { type Call, type HttpRequest } from './handlers';

/** A request from any transport, parsed into the form that handlers accept. */
export interface ReadRequest {
  readonly request: unknown;
  readonly document?: unknown;
}

const decoder = new TextDecoder();

const isEmpty = (fields: object): boolean => Object.keys(fields).length === 0;

/**
 * Replaces the operation's `verbatim` fields with the exact JSON text that the sender wrote. `written` is the JSON from
 * which the fields were parsed.
 */
export function withTexts({ verbatim }: Operation, input: unknown, written: Uint8Array | undefined): unknown {
  if (verbatim === undefined || written === undefined) return input;
  if (typeof input !== 'object' || input === null || Array.isArray(input)) return input;
  const texts = memberTexts(decoder.decode(written));
  const kept: Record<string, unknown> = { ...input };
  for (const name of verbatim) {
    const text = texts.get(name);
    if (text !== undefined) kept[name] = new JsonText(text);
  }
  return kept;
}

function parsedTexts(schema: z.ZodObject, texts: Readonly<Record<string, unknown>>): object {
  const values = Object.entries(texts).map(([name, text]) => [name, fromText(schema.shape[name], text)]);
  return parsed(schema, Object.fromEntries(values));
}

/**
 * Returns a function that parses an operation's request from the HTTP query, path and body. The function throws an
 * ApiError that names the invalid fields.
 */
export function httpReader(operation: Operation): (request: HttpRequest) => ReadRequest {
  const parts = httpParts(operation);
  const hasOnlyBody = isEmpty(parts.query.shape) && isEmpty(parts.path.shape);
  return ({ query, params, body, rawBody }) => {
    const inUrl =
      hasOnlyBody && isEmpty(query)
        ? undefined
        : { ...parsedTexts(parts.query, query), ...parsedTexts(parts.path, params) };
    const inBody = parts.body && parsed(parts.body, withTexts(operation, body, rawBody));
    return { request: inUrl === undefined ? (inBody ?? {}) : { ...inUrl, ...inBody }, document: body };
  };
}

function readEnvelope(envelope: Uint8Array, header: Call['header']): ReadRequest {
  const answer = header(ANSWER_HEADER) ?? 'decided';
  if (answer !== 'decided' && answer !== 'accepted')
    throw invalidFields([{ field: ANSWER_HEADER, message: 'must be decided or accepted' }]);
  const certificate = header(CERTIFICATE_HEADER) ?? 'false';
  if (certificate !== 'true' && certificate !== 'false')
    throw invalidFields([{ field: CERTIFICATE_HEADER, message: 'must be true or false' }]);
  return { request: { envelope, wait: answer === 'decided', certificate: certificate === 'true' } };
}

/**
 * Returns a function that parses an operation's request from a NATS payload. A list operation may share its NATS
 * endpoint with an operation that returns a single item. In that case, pass the latter in `others`, so that its fields
 * are also accepted. Of POST operations, and of those with `selectedBy`, only the selected one's schema applies.
 */
export function natsReader(
  operation: Operation,
  ...others: readonly Operation[]
): (payload: unknown, header: Call['header'], written: Uint8Array) => ReadRequest {
  const own = (operation.request ?? fields({})) as z.ZodObject;
  if (operation.raw === 'envelope')
    // NestJS can send only JSON, so its request has the fields of the HTTP body.
    return (payload, header) =>
      payload instanceof Uint8Array ? readEnvelope(payload, header) : { request: parsed(own, payload) };
  const [item] = others;
  if (item?.http?.startsWith('POST') === true || others.some(({ selectedBy }) => selectedBy !== undefined)) {
    const first = { ...operation, read: natsReader(operation) };
    const readers = [first, ...others.map((each) => ({ ...each, read: natsReader(each) }))];
    return (payload, ...rest) => (selectOperation(readers, payload) ?? first).read(payload, ...rest);
  }
  if (operation.document === undefined) {
    const schema = item === undefined ? own : own.extend((item.request as z.ZodObject).partial().shape);
    return (payload, _header, written) => ({ request: parsed(schema, withTexts(operation, payload, written)) });
  }
  if (operation.request === undefined) return (document) => ({ request: {}, document });
  const beside = own.loose();
  return (payload) => {
    const all = Object.entries(parsed(beside, payload));
    const part = (isOwn: boolean) =>
      Object.fromEntries(all.filter(([name]) => Object.hasOwn(own.shape, name) === isOwn));
    return { request: part(true), document: part(false) };
  };
}
