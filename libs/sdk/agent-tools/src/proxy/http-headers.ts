import { type Fields, fieldsOf, itemsOf, type Message, statedVersion } from './json-rpc';

export type HeaderValues = Readonly<Record<string, string>>;

/** The parameter that the header Mcp-Name repeats, by method. */
const NAME_SOURCES: readonly (readonly [RegExp, string])[] = [
  [/^(tools\/call|prompts\/get|events\/\w+)$/, 'name'],
  [/^resources\/read$/, 'uri'],
  [/^tasks\//, 'taskId'],
];

function headerValue(text: string): string {
  const isPlain = /^[ -~]+$/.test(text) && text === text.trim() && !text.startsWith('=?base64?');
  return isPlain ? text : `=?base64?${Buffer.from(text).toString('base64')}?=`;
}

function argumentHeaders(schema: Fields, value: unknown): [string, string][] {
  const name = schema['x-mcp-header'];
  if (typeof name === 'string' && ['string', 'number', 'boolean'].includes(typeof value))
    return [[`mcp-param-${name}`, headerValue(String(value))]];
  return Object.entries(fieldsOf(schema['properties'])).flatMap(([field, inner]) =>
    argumentHeaders(fieldsOf(inner), fieldsOf(value)[field]),
  );
}

/** Derives the HTTP headers that repeat parts of a request. Servers require them since MCP 2026-07-28. */
export class RequestHeaders {
  private readonly inputSchemas = new Map<unknown, Fields>();

  /** Reads a result of `tools/list`. A tool's schema states which arguments are repeated in headers. */
  learnTools(result: Fields): void {
    for (const tool of itemsOf(result['tools']).map(fieldsOf))
      this.inputSchemas.set(tool['name'], fieldsOf(tool['inputSchema']));
  }

  of(message: Message): Record<string, string> {
    const { method, params } = message;
    const version = statedVersion(message);
    if (version === undefined || typeof method !== 'string') return {};
    const source = NAME_SOURCES.find(([methods]) => methods.test(method));
    const name = source && params[source[1]];
    const schema = method === 'tools/call' ? this.inputSchemas.get(name) : undefined;
    return {
      'mcp-protocol-version': version,
      'mcp-method': method,
      ...(typeof name === 'string' && { 'mcp-name': headerValue(name) }),
      ...Object.fromEntries(argumentHeaders(schema ?? {}, params['arguments'])),
    };
  }
}
