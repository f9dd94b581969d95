import { ANSWER_HEADER, CERTIFICATE_HEADER, fields, fromText, httpParts, type Operation } from '@concordat/api';
import { JsonText, memberTexts } from '@concordat/protocol';
import { type z } from 'zod';
import { invalidFields, parsed } from '../parsed';
import { type Call, type HttpRequest } from './handlers';

/** What a transport brought, as a handler takes it. */
export interface ReadRequest {
  readonly request: unknown;
  readonly document?: unknown;
}

const decoder = new TextDecoder();

/** The fields with their sender's own texts where the operation wants them. `written`: the JSON that they were read from. */
export function withTexts({ verbatim }: Operation, given: unknown, written: Uint8Array | undefined): unknown {
  if (verbatim === undefined || written === undefined) return given;
  if (typeof given !== 'object' || given === null || Array.isArray(given)) return given;
  const texts = memberTexts(decoder.decode(written));
  const kept: Record<string, unknown> = { ...given };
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

/** Reads an operation's requests from query, path and body. The result throws an ApiError that names the wrong fields. */
export function httpReader(operation: Operation): (request: HttpRequest) => ReadRequest {
  const parts = httpParts(operation);
  return ({ query, params, body, rawBody }) => ({
    request: {
      ...(operation.ignoresQuery ? {} : parsedTexts(parts.query, query)),
      ...parsedTexts(parts.path, params),
      ...(parts.body && parsed(parts.body, withTexts(operation, body, rawBody))),
    },
    document: body,
  });
}

function readEnvelope(envelope: unknown, header: Call['header']): ReadRequest {
  const answer = header(ANSWER_HEADER) ?? 'decided';
  if (answer !== 'decided' && answer !== 'accepted')
    throw invalidFields([{ field: ANSWER_HEADER, message: 'must be decided or accepted' }]);
  const certificate = header(CERTIFICATE_HEADER) ?? 'false';
  if (certificate !== 'true' && certificate !== 'false')
    throw invalidFields([{ field: CERTIFICATE_HEADER, message: 'must be true or false' }]);
  return { request: { envelope, wait: answer === 'decided', certificate: certificate === 'true' } };
}

/** The same for the payloads of a verb. `item`: the operation that shares the verb of a list. */
export function natsReader(
  operation: Operation,
  item?: Operation,
): (payload: unknown, header: Call['header'], written: Uint8Array) => ReadRequest {
  const own = (operation.request ?? fields({})) as z.ZodObject;
  if (operation.raw === 'envelope') return readEnvelope;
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
