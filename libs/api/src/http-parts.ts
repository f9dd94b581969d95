import { z } from 'zod';
import type { Operation } from './operation';
import { fields } from './request-fields';
import { pathFields } from './routes';

/** A request's schema, divided as HTTP divides its fields. */
export interface HttpParts {
  readonly path: z.ZodObject;
  readonly query: z.ZodObject;
  /** Of a POST without a document. */
  readonly body?: z.ZodType<object>;
}

/** Throws an Error for a request that cannot be divided: it lacks a field of its path or query, or has a rule across its parts. */
export function httpParts(operation: Operation): HttpParts {
  const { http, request = fields({}), query = [], document } = operation;
  const path = pathFields(operation);
  const whole = request as z.ZodObject;
  const mask = (names: readonly string[]): Record<string, true> =>
    Object.fromEntries(names.map((name) => [name, true as const]));
  const only = (names: readonly string[]): z.ZodObject =>
    fields(names.length === 0 ? {} : whole.pick(mask(names)).shape);
  const rest = path.length + query.length === 0 ? whole : whole.omit(mask([...path, ...query]));
  if (http?.startsWith('GET') === true) return { path: only(path), query: rest };
  return { path: only(path), query: only(query), ...(document === undefined && { body: rest }) };
}

/** A text of a path or query as the number or truth value that its field takes. What is none stays as it is, for the schema to refuse. */
export function fromText(schema: unknown, given: unknown): unknown {
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodDefault) return fromText(schema.unwrap(), given);
  if (schema instanceof z.ZodNumber && typeof given === 'string' && /^\d{1,16}$/.test(given)) return Number(given);
  if (schema instanceof z.ZodBoolean && (given === 'true' || given === 'false')) return given === 'true';
  return given;
}
