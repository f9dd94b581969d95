import { eachItem, eachMember, endOfValue } from '@concordat/protocol';
import { fail, type Failure } from '../results';
import { TICKET_BOUNDS } from './bounds';
import { pointerTokens } from './json-pointer';

/** The fields of a ticket whose cost the members took from its arguments. */
export interface DerivedCost {
  readonly cost_max: number;
  readonly cost_from: string;
}

interface Lookup {
  /** The JSON text of the value, if there is one. */
  value?: string;
  isAmbiguous: boolean;
}

/**
 * Folds the case of ASCII letters, including the Kelvin sign and the long s, which Unicode folds to `k` and `s`. The
 * case of other letters depends on the Unicode version of a member's Node.js.
 */
const folded = (name: string): string =>
  name.replace(/[A-Z\u212a]/g, (letter) => letter.toLowerCase()).replaceAll('\u017f', 's');

/** Evaluates a JSON pointer in one pass over canonical JSON. Building 1 MiB of small objects would take much longer. */
function lookUp(text: string, pointer: string): Lookup {
  const tokens = pointerTokens(pointer);
  const lookup: Lookup = { isAmbiguous: false };
  const visit = (at: number, depth: number): number => {
    const token = tokens[depth];
    if (token === undefined) {
      lookup.value = text.slice(at, endOfValue(text, at));
      return at + lookup.value.length;
    }
    const foldedToken = folded(token);
    const visitChild = (name: string, from: number): number => {
      if (name === token) return visit(from, depth + 1);
      lookup.isAmbiguous ||= name.length === token.length && folded(name) === foldedToken;
      return endOfValue(text, from);
    };
    if (text[at] === '{') return eachMember(text, at, visitChild);
    let index = 0;
    return text[at] === '[' ? eachItem(text, at, (from) => visitChild(String(index++), from)) : endOfValue(text, at);
  };
  visit(0, 0);
  return lookup;
}

/** Takes a ticket's cost from its canonical arguments, which are undefined if they are private (Spec §15.10). */
export function derivedCost(text: string | undefined, pointer: string): DerivedCost | Failure {
  const params = { field: 'arguments', pointer };
  if (text === undefined) return fail('INVALID_FIELD', 'amount_private', params);
  const { value, isAmbiguous } = lookUp(text, pointer);
  if (value === undefined) return fail('INVALID_FIELD', 'amount_missing', params);
  // Some JSON decoders, such as Go's, ignore the case of names. An executor could then read another amount.
  if (isAmbiguous) return fail('INVALID_FIELD', 'amount_ambiguous', params);
  if (!/^\d+$/.test(value) || Number(value) > TICKET_BOUNDS.cost)
    return fail('INVALID_FIELD', 'amount_invalid', { ...params, max: TICKET_BOUNDS.cost });
  return { cost_max: Number(value), cost_from: pointer };
}
