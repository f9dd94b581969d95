import { ERRORS } from '../errors';
import { isInternal, restrictedAccess, SERVICES } from '../operation';
import { ALL_OPERATIONS, type NamedOperation } from '../table';
import { schemaOf } from './openapi';

/** The subset of JSON Schema that this module renders. */
interface Form {
  readonly type?: string | readonly string[];
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Form[];
  readonly items?: Form;
  readonly properties?: Readonly<Record<string, Form>>;
  readonly additionalProperties?: Form | boolean;
  readonly required?: readonly string[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly default?: unknown;
  readonly description?: string;
}

const code = (text: string | undefined): string => (text === undefined ? '' : `\`${text}\``);
const literal = (value: unknown): string => code(JSON.stringify(value));
const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');

function typeOf(form: Form): string {
  const { type, anyOf, items, additionalProperties: values, minimum, maximum = Infinity } = form;
  if (anyOf !== undefined) return anyOf.map(typeOf).join(' or ');
  if ('const' in form || form.enum !== undefined) return (form.enum ?? [form.const]).map(literal).join(', ');
  if (items !== undefined) return `list of ${typeOf(items)}`;
  if (typeof values === 'object' && values.type !== undefined)
    return `${typeOf(values)} by ${form.required?.map(code).join(', ') ?? 'name'}`;
  const name = [type ?? 'any JSON'].flat().join(' or ');
  return minimum !== undefined && maximum < Number.MAX_SAFE_INTEGER ? `${name} from ${minimum} to ${maximum}` : name;
}

/** Returns one Markdown list item per field, with nested fields indented below their parent. */
function fieldLines({ anyOf = [], items, properties = {}, required = [] }: Form, indent = ''): string[] {
  const own = Object.entries(properties).flatMap(([name, form]) => {
    const need = 'default' in form ? `; default ${literal(form.default)}` : required.includes(name) ? '' : '; optional';
    const line = `${indent}- ${code(name)}: ${typeOf(form)}${need}. ${form.description ?? ''}`;
    return [line.trimEnd(), ...fieldLines(form, `${indent}  `)];
  });
  return [...own, ...[...anyOf, ...(items === undefined ? [] : [items])].flatMap((form) => fieldLines(form, indent))];
}

/** Renders a schema that may have several alternatives. Fields common to all alternatives are listed once. */
function formsOf(title: string, form: Form): string[] {
  const forms = (form.anyOf ?? [form]).map((each) => fieldLines(each));
  const isCommon = (line: string): boolean => forms.every((lines) => lines.includes(line));
  const others = forms.map((lines) => lines.filter((line) => !isCommon(line))).filter((lines) => lines.length > 0);
  const first =
    others.length < forms.length ? 'Either no further fields, or these:' : 'In addition, either these fields:';
  return [
    `${title}:${form.description === undefined ? '' : ` ${form.description} Its fields include:`}`,
    (forms[0] ?? []).filter(isCommon).join('\n'),
    ...others.flatMap((lines, index) => [index === 0 ? first : 'Or these:', lines.join('\n')]),
  ];
}

/** Renders one operation with all its fields as Markdown. */
export function fieldsOf(operation: NamedOperation): string {
  const { name, summary, http, query = [], verb, request, example, answer, errors = [] } = operation;
  const inQuery = query.length === 0 ? '' : `, with ${query.map(code).join(' and ')} in the query`;
  return [
    `### ${code(name)}`,
    `${summary} ${code(http)}${inQuery}; NATS endpoint ${code(verb)}.`,
    ...(request === undefined
      ? []
      : formsOf(example ? `Request, for example ${literal(example)}` : 'Request', schemaOf(request, 'input'))),
    ...(typeof answer === 'string' ? [] : formsOf('Response', schemaOf(answer, 'output'))),
    ...(errors.length === 0
      ? []
      : [`Errors: ${errors.map((error) => `${ERRORS[error][0]} ${code(error)}`).join(', ')}.`]),
  ].join('\n\n');
}

/** Renders one Markdown table of operations for each combination of topic and servers. */
export function callTables(operations = ALL_OPERATIONS): string {
  const tables = new Map<string, string[][]>();
  for (const operation of operations) {
    const { name, topic, servedBy, http, verb, role, since, summary } = operation;
    if (isInternal(operation)) continue;
    const title = `### ${topic} (${servedBy.length === SERVICES.length ? 'every service' : servedBy.join(', ')})`;
    const access = [http === undefined ? '' : role, restrictedAccess(operation)];
    const row = [code(name), code(http), code(verb), ...access, since ? `${summary} Since ${since}.` : summary];
    tables.set(title, [...(tables.get(title) ?? []), row]);
  }
  const head = ['name', 'HTTP', 'NATS endpoint', 'role', 'restricted', 'description'];
  return [...tables].map(([title, rows]) => `${title}\n\n${table(head, rows)}`).join('\n\n');
}
