/** The values that a message names. They are names, numbers and a caller's own texts, and never phrases of ours. */
export type Params = Readonly<Record<string, string | number | readonly string[]>>;

/** The names that a template has in braces. */
export type Placeholders<Template> = Template extends `${string}{${infer Name}}${infer Rest}`
  ? (Name extends `${number},${number}` ? never : Name) | Placeholders<Rest>
  : never;

/** The argument that gives a value to each name. It is omitted if there are no names. */
export type ParamsArgument<Names extends string> = [Names] extends [never]
  ? []
  : [params: Readonly<Record<Names, Params[string]>>];

function displayed(name: string, value: Params[string]): string {
  if (typeof value === 'object') return value.join(name === 'words' ? ' ' : ', ');
  if (name === 'caller' && value === '') return 'a caller without a key';
  return name === 'note' && value !== '' ? `: ${String(value)}` : String(value);
}

/**
 * Replaces each `{name}` with its parameter. Lists are joined with commas, except for `words`. `caller` is a client id or
 * empty, and `note` is an optional text at the end of the message. The Python client has the same rules.
 */
export const fillTemplate = (template: string, params: Params): string =>
  template.replace(/\{([a-z_]+)\}/g, (placeholder, name: string) => displayed(name, params[name] ?? placeholder));
