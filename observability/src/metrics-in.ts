const WORDS = new Set([
  'by',
  'without',
  'on',
  'ignoring',
  'group_left',
  'group_right',
  'and',
  'or',
  'unless',
  'bool',
  'offset',
  'inf',
]);
const LABEL_LISTS = /\b(?:by|without|on|ignoring|group_left|group_right)\s*\([^)]*\)/g;

const SELECTORS = /(?<![\w:])([a-z_][\w:]*)(?![\w:]*\s*\()(?:\{([^}]*)\})?/gi;

/** A metric or recording rule in a PromQL expression, with the text of its label matchers. */
export interface Selector {
  readonly name: string;
  readonly matchers: string;
}

/** Returns the selectors of a PromQL expression. Histogram suffixes such as `_bucket` are removed from the names. */
export function selectorsIn(expr: string): Selector[] {
  const bare = expr.replaceAll(/\[[^\]]*\]/g, ' ').replaceAll(LABEL_LISTS, ' ');
  return [...bare.matchAll(SELECTORS)]
    .map(([, name = '', matchers = '']) => ({ name: name.replace(/_(?:bucket|sum|count)$/, ''), matchers }))
    .filter(({ name }) => !WORDS.has(name));
}

/** Returns the names of the metrics and recording rules in a PromQL expression. */
export const metricsIn = (expr: string): Set<string> => new Set(selectorsIn(expr).map(({ name }) => name));
