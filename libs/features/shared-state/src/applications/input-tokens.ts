import { isRecord } from '@concordat/protocol';

/**
 * Returns tokens that are equal for two JSON texts exactly if their values are equal (Spec §19.6). `canonicalJson` would
 * throw for some valid inputs: an unpaired surrogate, `1e999`, or nesting that exhausts the stack of only some members.
 */
export function inputTokens(json: string): string[] {
  const values: unknown[] = [JSON.parse(json)];
  const tokens: string[] = [];
  // The loop also visits the values that it appends.
  for (const value of values) {
    if (Array.isArray(value)) {
      tokens.push(`[${value.length}`);
      for (const item of value) values.push(item);
    } else if (isRecord(value)) {
      const names = Object.keys(value).sort();
      tokens.push(`{${names.length}`);
      for (const name of names) values.push(name, value[name]);
    } else tokens.push(typeof value === 'string' ? JSON.stringify(value) : String(value));
  }
  return tokens;
}
