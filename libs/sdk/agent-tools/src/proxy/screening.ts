import { eachMember, endOfValue, isExactJson, isRecord, isShallowJson, skipSpace } from '@concordat/protocol';
import { sha256 } from '@concordat/tooling';
import { parseRules, type Rule, ruleFor, type TicketTerms } from '../hook/rules';
import { type Fields, type Message, textAt } from './json-rpc';

/** A call that needs a ticket. The approvers see `input`, and the server receives it. */
export interface ProtectedCall {
  readonly tool: string;
  readonly input: Fields;
  readonly terms: TicketTerms;
}

/** What to do with a message from the host. `invalid` is a protocol error, and `deny` is an answer for the model. */
export type Screening =
  | { readonly action: 'pass' }
  | { readonly action: 'invalid' | 'deny'; readonly reason: string }
  | { readonly action: 'protect'; readonly call: ProtectedCall };

export const TOOL_CALL = 'tools/call';
const PASS: Screening = { action: 'pass' };
const INEXACT =
  'the arguments have a duplicate field, too many levels, or a number that would be rounded. Send such a number as a string.';

/** Returns a name as lenient parsers compare it: Go ignores the case of field names, and C ends a string at NUL. */
const folded = (name: string): string => (name.split('\0', 1)[0] ?? '').trim().toUpperCase().toLowerCase();

/** Returns true if a server could find another value than the proxy for one of the fields `names` of an object. */
function isAmbiguous(text: string, names: readonly string[]): boolean {
  const unseen = new Set(names);
  const watched = new Set(names.map(folded));
  let isFound = watched.size < unseen.size;
  eachMember(text, skipSpace(text, 0), (name, from) => {
    if (watched.has(folded(name)) && !unseen.delete(name)) isFound = true;
    return endOfValue(text, from);
  });
  return isFound;
}

const ambiguous = (part: string): Screening => ({
  action: 'invalid',
  reason: `a field of the ${part} appears twice or in the wrong case: send each field once, with its exact name`,
});

const deny = (reason: string): Screening => ({ action: 'deny', reason });

/** Decides which messages may reach the server. Refuses each message that the server could read differently. */
export class Screen {
  private readonly lenientRules: readonly Rule[];

  constructor(private readonly rules: readonly Rule[]) {
    this.lenientRules = rules.map((rule) => ({ ...rule, tool: new RegExp(rule.tool, 'si') }));
  }

  check({ text, method, params }: Message): Screening {
    if (isAmbiguous(text, ['id', 'method', 'params'])) return ambiguous('message');
    if (method === undefined || (typeof method === 'string' && folded(method) !== TOOL_CALL)) return PASS;
    const tool = params['name'];
    const input = params['arguments'] ?? {};
    if (method !== TOOL_CALL || typeof tool !== 'string' || !isRecord(input))
      return {
        action: 'invalid',
        reason: `a call needs the method ${TOOL_CALL}, a name, and an object as its arguments`,
      };
    const paramsText = textAt(text, 'params') ?? '{}';
    if (isAmbiguous(paramsText, ['name', 'arguments'])) return ambiguous('parameters');
    return this.checkCall(tool, input, paramsText);
  }

  private checkCall(tool: string, input: Fields, paramsText: string): Screening {
    const rule = ruleFor(this.rules, tool, input);
    if (rule === undefined || rule.deny !== undefined) return deny(rule?.deny ?? 'no rule allows this tool call.');
    const lenient = ruleFor(this.lenientRules, folded(tool), input);
    if (lenient !== undefined && lenient.pass === undefined && lenient.tool.source !== rule.tool.source)
      return deny('the name differs from that of a restricted tool only in case or spacing. Use the exact name.');
    const terms = rule.ticket;
    const examined = this.lenientRules.flatMap((each) => (each.tool.test(folded(tool)) ? Object.keys(each.input) : []));
    if (terms === undefined && examined.length === 0) return PASS;
    const inputText = Object.keys(input).length === 0 ? '{}' : (textAt(paramsText, 'arguments') ?? '{}');
    if (!isShallowJson(Buffer.from(inputText)) || !isExactJson(inputText)) return deny(INEXACT);
    if (examined.some((field) => isAmbiguous(inputText, [field]))) return ambiguous('arguments');
    if (terms === undefined) return PASS;
    if (isAmbiguous(inputText, Object.keys(input))) return ambiguous('arguments');
    const approved = Object.entries(input).filter(([field]) => !terms.ignore.includes(field));
    return { action: 'protect', call: { tool, input: Object.fromEntries(approved), terms } };
  }
}

function kindOf(tool: string): string {
  if (/^[\w.:-]{1,60}$/.test(tool)) return `mcp.${tool}`;
  return `mcp.${tool.replace(/[^\w.:-]/g, '_').slice(0, 51)}-${sha256(tool).slice(0, 8)}`;
}

/** Returns the rules that require a ticket of the kind `mcp.<tool>` for each named tool, and pass all other tools. */
export function rulesForTools(tools: readonly string[]): readonly Rule[] {
  const rules = tools.map((tool) => ({ tool: tool.replace(/\W/g, '\\$&'), ticket: { kind: kindOf(tool) } }));
  return parseRules({ rules: [...rules, { tool: '.*', pass: true }] }, '--require-approval');
}
