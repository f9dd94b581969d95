import { isExactJson, isShallowJson } from '@concordat/protocol';
import { z } from 'zod';
import { ToolError } from './tool';

/** One argument, in the subset of JSON Schema that all model providers accept. */
export interface FieldSchema {
  readonly type: string;
  readonly description?: string;
  readonly enum?: readonly unknown[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly minLength?: number;
  readonly maxLength?: number;
}

/** The arguments of a tool, as `tools/list` shows them. */
export interface InputSchema {
  readonly type: 'object';
  readonly properties: Readonly<Record<string, FieldSchema>>;
  readonly required?: readonly string[];
}

type GeneratedField = Partial<FieldSchema> & { readonly default?: unknown };

function portableField(field: GeneratedField): FieldSchema {
  // Hosts send an argument without a type as text, or refuse the tool.
  const { type = 'string', minimum, maximum, minLength, maxLength } = field;
  const defaultText = field.default === undefined ? undefined : `Default: ${JSON.stringify(field.default)}.`;
  const description = [field.description, defaultText].filter(Boolean).join(' ');
  return {
    type,
    ...(description !== '' && { description }),
    ...(field.enum !== undefined && { enum: field.enum }),
    ...(minimum !== undefined && { minimum }),
    ...(maximum !== undefined && maximum < Number.MAX_SAFE_INTEGER && { maximum }),
    ...(minLength !== undefined && { minLength }),
    ...(maxLength !== undefined && { maxLength }),
  };
}

/**
 * Hosts pass schemas on to model providers, and one keyword that a provider does not know, such as `$schema`, `additionalProperties` or
 * `propertyNames`, fails the whole request. So only known keywords are listed; `inputReader` still applies all rules.
 */
export function inputSchemaOf(input: z.ZodObject): InputSchema {
  const { properties = {}, required } = z.toJSONSchema(input, { io: 'input' });
  const fields = Object.entries(properties).map(([name, field]) => [name, portableField(field as GeneratedField)]);
  return {
    type: 'object',
    properties: Object.fromEntries(fields) as InputSchema['properties'],
    ...(required !== undefined && { required }),
  };
}

/** The value that a text holds as JSON. Undefined for any other text, and where parsing would round a number or drop a repeated name. */
export function exactJsonIn(text: string): unknown {
  try {
    return isShallowJson(Buffer.from(text)) && isExactJson(text) ? JSON.parse(text) : undefined;
  } catch {
    return undefined;
  }
}

/** Converts a value that a host sent in another type, where only one meaning is possible. */
function converted(value: unknown, type: unknown): unknown {
  if (type === 'string' && Number.isSafeInteger(value)) return String(value);
  if (typeof value !== 'string') return value;
  if (type === 'integer' && /^-?\d+(\.0+)?$/.test(value)) return Number(value);
  if (type === 'boolean' && /^(true|false)$/i.test(value)) return value.toLowerCase() === 'true';
  return (type === 'object' ? exactJsonIn(value) : undefined) ?? value;
}

/** Some providers make the model fill in every argument. Null, and an empty or zero value that the field cannot take, then mean "not given". */
const isPlaceholder = (value: unknown, field: z.ZodType): boolean =>
  value === null || ((value === '' || value === 0) && !field.safeParse(value).success);

/** Returns a function that validates a call's arguments, and throws a ToolError that names the wrong ones. */
export function inputReader<Input extends z.ZodObject>(input: Input): (given: unknown) => z.output<Input> {
  const { properties = {}, required = [] } = z.toJSONSchema(input, { io: 'input' });
  const shape: Readonly<Record<string, z.ZodType>> = input.shape;
  return (given) => {
    const fields = Object.entries(given ?? {}).flatMap(([name, sent]: [string, unknown]) => {
      const field = Object.hasOwn(shape, name) ? shape[name] : undefined;
      if (field === undefined) return [[name, sent] as const];
      const value = converted(sent, (properties[name] as GeneratedField).type);
      return !required.includes(name) && isPlaceholder(value, field) ? [] : [[name, value] as const];
    });
    const result = input.safeParse(Object.fromEntries(fields));
    if (result.success) return result.data;
    const faults = result.error.issues.map(({ path, message }) => [...path, message].join(': '));
    throw new ToolError('INVALID_FIELD', faults.join('; '), 'Correct that field, and call again.');
  };
}
