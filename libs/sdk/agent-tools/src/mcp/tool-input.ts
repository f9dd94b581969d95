import { isExactJson, isShallowJson, unlessThrown } from '@concordat/protocol';
import { z } from 'zod';
import { ToolError } from './tool';

/** One argument, in the subset of JSON Schema that all model providers accept. */
interface FieldSchema {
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
  // Default to `string`, because hosts either send an untyped argument as text or reject the tool.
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
 * Converts a tool's input schema to portable JSON Schema. Hosts pass schemas to model providers, and one unknown
 * keyword, such as `$schema`, `additionalProperties` or `propertyNames`, fails the whole request. The result therefore
 * has only common keywords; `inputReader` still enforces all rules.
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

/**
 * Parses text as JSON. Returns undefined if the text is not JSON, or if parsing would round a number or drop a
 * duplicate field name.
 */
export function exactJsonIn(text: string): unknown {
  // `isExactJson` also throws if the text is not JSON.
  return unlessThrown((): unknown =>
    isShallowJson(Buffer.from(text)) && isExactJson(text) ? JSON.parse(text) : undefined,
  );
}

/**
 * Converts a value that a host sent with the wrong type, such as "5" for an integer, if the conversion is unambiguous.
 */
function converted(value: unknown, type: unknown): unknown {
  if (type === 'string' && Number.isSafeInteger(value)) return String(value);
  if (typeof value !== 'string') return value;
  if (type === 'integer' && /^-?\d+(\.0+)?$/.test(value)) return Number(value);
  if (type === 'boolean' && /^(true|false)$/i.test(value)) return value.toLowerCase() === 'true';
  return (type === 'object' ? exactJsonIn(value) : undefined) ?? value;
}

/**
 * Returns true if a value means "not specified": null, or an empty string or zero that the field does not accept. Some
 * providers make the model fill in every argument.
 */
const isPlaceholder = (value: unknown, field: z.ZodType): boolean =>
  value === null || ((value === '' || value === 0) && !field.safeParse(value).success);

/** Returns a function that validates a call's arguments, and throws a ToolError that lists the invalid ones. */
export function inputReader<Input extends z.ZodObject>(input: Input): (args: unknown) => z.output<Input> {
  const { properties = {}, required = [] } = z.toJSONSchema(input, { io: 'input' });
  const shape: Readonly<Record<string, z.ZodType>> = input.shape;
  return (args) => {
    const fields = Object.entries(args ?? {}).flatMap(([name, sent]: [string, unknown]) => {
      const field = Object.hasOwn(shape, name) ? shape[name] : undefined;
      if (field === undefined) return [[name, sent] as const];
      const value = converted(sent, (properties[name] as GeneratedField).type);
      return !required.includes(name) && isPlaceholder(value, field) ? [] : [[name, value] as const];
    });
    const result = input.safeParse(Object.fromEntries(fields));
    if (result.success) return result.data;
    const problems = result.error.issues.map(({ path, message }) => [...path, message].join(': '));
    throw new ToolError('INVALID_FIELD', problems.join('; '), 'Correct that field, and call again.');
  };
}
