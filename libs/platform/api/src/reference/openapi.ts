import { z } from 'zod';
import { ERRORS } from '../errors';
import { httpParts } from '../http-parts';
import { type Service } from '../operation';
import { type NamedOperation, operationsOf } from '../table';
import { VERSION } from '../version';

/** A JSON Schema object. */
export type JsonSchema = Readonly<Record<string, unknown>>;

/** An operation in the OpenAPI document. */
export interface DescribedOperation {
  readonly operationId: string;
  readonly tags: readonly string[];
  readonly summary: string;
  readonly description?: string;
  readonly parameters?: readonly {
    readonly name: string;
    readonly in: 'path' | 'query' | 'header';
    readonly required: boolean;
    readonly schema: JsonSchema;
    readonly description?: string;
  }[];
  readonly requestBody?: { readonly required: true; readonly content: Content };
  readonly responses: Readonly<
    Record<string, { readonly description: string; readonly content?: Content } | Reference>
  >;
  /** An empty list if the operation needs no token. */
  readonly security?: readonly [];
}

type Content = Readonly<Record<string, { readonly schema: JsonSchema; readonly example?: unknown }>>;
interface Reference {
  readonly $ref: string;
}

/** The subset of an OpenAPI document that this library uses. */
export interface OpenApiDocument {
  readonly openapi: string;
  readonly info: { readonly title: string; readonly version: string; readonly description: string };
  readonly paths: Readonly<Record<string, Readonly<Record<string, DescribedOperation>>>>;
  readonly components: Readonly<Record<string, unknown>> & { readonly schemas: Readonly<Record<string, JsonSchema>> };
  readonly [field: string]: unknown;
}

/** A schema with its name in the OpenAPI document. */
interface NamedSchema {
  readonly name: string;
  readonly schema: z.ZodType;
}

const SCHEMAS = '#/components/schemas/';
const ERROR: NamedSchema = {
  name: 'Error',
  schema: z.strictObject({
    error: z.strictObject({
      code: z.string().describe('A machine-readable code: upper-case words joined by underscores.'),
      message: z.string().describe('A human-readable description of the error.'),
      details: z
        .unknown()
        .optional()
        .describe(
          'Information that helps to correct the request, usually a list of {field, message}. If an application failed in version 2 of the sandbox, an object that can have `app_code` (the `code` of the thrown value), `line` and `column` in the deployed code, and `stack`.',
        ),
    }),
  }),
};
const REASONS: Readonly<Record<string, string>> = {
  200: 'Done',
  202: 'Accepted, but not yet complete',
  503: 'Currently unavailable',
};

/**
 * Some fields accept either an object or a short string. Their schema describes the string in its `shorthand` metadata.
 * This function rewrites such a JSON Schema so that it lists both alternatives.
 */
const override = ({ jsonSchema }: { readonly jsonSchema: Record<string, unknown> }): void => {
  const { shorthand, ...whole } = jsonSchema;
  if (typeof shorthand !== 'string') return;
  for (const key of Object.keys(jsonSchema)) Reflect.deleteProperty(jsonSchema, key);
  jsonSchema['anyOf'] = [{ type: 'string', description: shorthand }, whole];
};
/** Converts a schema to JSON Schema, for a request (`input`) or a response (`output`). */
export const schemaOf = (schema: z.ZodType, io: 'input' | 'output'): JsonSchema =>
  z.toJSONSchema(schema, { io, override });

/**
 * Moves a default from its keyword into the description. In a component, openapi-typescript takes the keyword to mean
 * that the field is always present, and would make callers send it.
 */
function describeDefault(schema: Record<string, unknown>): void {
  if (!('default' in schema)) return;
  schema['description'] = [schema['description'], `Default: \`${JSON.stringify(schema['default'])}\`.`]
    .filter(Boolean)
    .join(' ');
  Reflect.deleteProperty(schema, 'default');
}

const reference = ({ name }: NamedSchema): JsonSchema => ({ $ref: `${SCHEMAS}${name}` });

const json = (named: NamedSchema, example?: object): Content => ({
  'application/json': { schema: reference(named), ...(example && { example }) },
});

/** Converts named schemas to OpenAPI components. A nested schema that has its own name becomes a reference. */
function componentsOf(schemas: readonly NamedSchema[], io: 'input' | 'output'): [string, JsonSchema][] {
  const registry = z.registry<{ id: string }>();
  for (const { name, schema } of schemas) if (!registry.has(schema)) registry.add(schema, { id: name });
  const { schemas: found } = z.toJSONSchema(registry, {
    io,
    uri: (id) => `${SCHEMAS}${id}`,
    override: (context) => {
      override(context);
      if (io === 'input') describeDefault(context.jsonSchema);
    },
  });
  return Object.entries(found).map(([name, { $schema: _dialect, $id: _id, ...schema }]) => [name, schema]);
}

/**
 * Returns a schema with its name for the OpenAPI document. A schema without a title is named after its operation. That
 * schema is cloned first, because another operation may use the same schema under a different name.
 */
function namedFor(operation: string, schema: z.ZodType, title: string | undefined): NamedSchema {
  if (title !== undefined) return { name: title, schema };
  return {
    name: operation.replaceAll(/(?:^|_)(.)/g, (_, first: string) => first.toUpperCase()),
    schema: schema.clone(schema.def),
  };
}

function bodyOf(operation: NamedOperation): NamedSchema | undefined {
  const { name, request, document } = operation;
  const schema = document ?? httpParts(operation).body;
  return schema && namedFor(`${name}_request`, schema, (document ?? request)?.meta()?.title);
}

const answerOf = ({ name, answer }: NamedOperation): NamedSchema | string =>
  typeof answer === 'string' ? answer : namedFor(`${name}_answer`, answer, answer.meta()?.title);

function parametersOf(operation: NamedOperation): NonNullable<DescribedOperation['parameters']> {
  const { example = {}, headers = {} } = operation;
  const parts = httpParts(operation);
  const fields = (['path', 'query'] as const).flatMap((location) => {
    const { properties = {}, required = [] } = schemaOf(parts[location], 'input') as {
      properties?: Record<string, JsonSchema>;
      required?: string[];
    };
    return Object.entries(properties).map(([name, of]) => {
      // Describe a boolean parameter as the string `true` or `false`. Released OpenAPI documents did so, and programs
      // generated from them rely on it.
      const isFlag = of['type'] === 'boolean';
      const written = (value: unknown): unknown => (isFlag ? JSON.stringify(value) : value);
      const schema = isFlag ? { ...of, type: 'string', enum: ['true', 'false'], default: written(of['default']) } : of;
      return { name, in: location, required: required.includes(name), schema, example: written(example[name]) };
    });
  });
  const header = { in: 'header', required: false, schema: { type: 'string' } } as const;
  return [...fields, ...Object.entries(headers).map(([name, description]) => ({ name, description, ...header }))];
}

function responsesOf(operation: NamedOperation): DescribedOperation['responses'] {
  const { statuses = [200], errors = [], request, document } = operation;
  const answer = answerOf(operation);
  const content = typeof answer === 'string' ? { [answer]: { schema: { type: 'string' } } } : json(answer);
  const codes = (request ?? document) === undefined ? errors : (['INVALID_FIELD', ...errors] as const);
  const refused = codes.map((code) => {
    const [status] = ERRORS[code];
    const description = codes.filter((other) => ERRORS[other][0] === status).join(', ');
    return [status, { description, content: json(ERROR) }] as const;
  });
  const successes = statuses.map(
    (status) => [status, { description: REASONS[status] ?? 'Response', content }] as const,
  );
  return { ...Object.fromEntries([...refused, ...successes]), default: { $ref: '#/components/responses/Refused' } };
}

function describe(operation: NamedOperation): DescribedOperation {
  const { name, topic, summary, role, verb, since, example } = operation;
  const [parameters, body] = [parametersOf(operation), bodyOf(operation)];
  const inBody = Object.entries(example ?? {}).filter(([field]) => !parameters.some((each) => each.name === field));
  const sentences = [
    role !== 'anybody' && `Requires the role ${role} if tokens are configured.`,
    verb && `NATS endpoint: ${verb}.`,
    since && `Since ${since}.`,
  ];
  return {
    operationId: name,
    tags: [topic],
    summary,
    description: sentences.filter(Boolean).join(' '),
    ...(role === 'anybody' && { security: [] }),
    ...(parameters.length > 0 && { parameters }),
    ...(body && { requestBody: { required: true, content: json(body, example && Object.fromEntries(inBody)) } }),
    responses: responsesOf(operation),
  };
}

/** Returns the OpenAPI 3.1 document of a service's HTTP operations. */
export function openApiDocument(service: Service, served = operationsOf(service)): OpenApiDocument {
  const operations = served.filter(({ http }) => http !== undefined);
  const paths: Record<string, Record<string, DescribedOperation>> = {};
  for (const operation of operations) {
    const [method = '', path = ''] = operation.http?.split(' ') ?? [];
    (paths[path] ??= {})[method.toLowerCase()] = describe(operation);
  }
  const bodies = operations.flatMap((operation) => bodyOf(operation) ?? []);
  const answers = operations.map(answerOf).filter((answer) => typeof answer !== 'string');
  return {
    openapi: '3.1.1',
    info: {
      title: service === 'member' ? 'A member of a Concordat swarm' : `concordat-${service}`,
      version: VERSION,
      description:
        'The HTTP API of this service. Every error has the same format: a machine-readable code and a human-readable message.',
    },
    // A relative URL is also correct behind a proxy, where the service does not know its public address.
    servers: [{ url: '/', description: 'The server that returned this document.' }],
    // The empty object makes the token optional, because callers need no token if none are configured.
    security: [{ token: [] }, {}],
    paths,
    components: {
      securitySchemes: { token: { type: 'http', scheme: 'bearer' } },
      responses: { Refused: { description: 'An error', content: json(ERROR) } },
      schemas: Object.fromEntries([...componentsOf(bodies, 'input'), ...componentsOf([ERROR, ...answers], 'output')]),
    },
  };
}
