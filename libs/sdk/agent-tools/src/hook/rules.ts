import { costField } from '@concordat/api';
import { BOUNDS } from '@concordat/shared-state';
import { cellText, placeIn, readJson, usageError } from '@concordat/tooling';
import { z } from 'zod';

const FILE_BYTES_MAX = 1024 * 1024;

/**
 * Returns a schema that compiles a regular expression. The `s` flag makes `.*` match line breaks, so that a line break
 * cannot hide the rest of a command.
 */
const pattern = (around: (source: string) => string) =>
  z.string().transform((source, context) => {
    try {
      return new RegExp(around(new RegExp(source).source), 's');
    } catch {
      context.addIssue({ code: 'custom', message: 'must be a regular expression' });
      return z.NEVER;
    }
  });

const ticketTerms = z.strictObject({
  kind: z.string().regex(/^[\w.:-]{1,64}$/, 'must be 1 to 64 letters, digits or _ . : -'),
  resource: z.string().max(BOUNDS.keyBytes).default(''),
  cost: costField.optional(),
  /** Input fields that are excluded from the approved action, because a model words them differently on each try. */
  ignore: z.array(z.string()).default([]),
  /** Whether a call that has already run may get another ticket in the same session. */
  repeat: z.boolean().optional(),
});

const rule = z
  .strictObject({
    /** A pattern that must match the whole tool name. */
    tool: pattern((source) => `^(?:${source})$`),
    /** Patterns by input field. Each pattern must match somewhere in the value of its field. */
    input: z.record(z.string(), pattern(String)).default({}),
    ticket: ticketTerms.optional(),
    deny: z.string().min(1).optional(),
    pass: z.literal(true).optional(),
  })
  .refine(
    ({ ticket, deny, pass }) => [ticket, deny, pass].filter(Boolean).length === 1,
    'must have exactly one of ticket, deny and pass',
  );

const file = z.strictObject({ rules: z.array(rule) });

export type Rule = z.output<typeof rule>;
export type TicketTerms = z.output<typeof ticketTerms>;

/** Parses the hook's rules. Throws a CliError that describes the first validation error. */
export function parseRules(json: unknown, source: string): readonly Rule[] {
  const { data, error } = file.safeParse(json);
  if (data !== undefined) return data.rules;
  const [issue] = error.issues;
  throw usageError(
    cellText(
      `invalid rules in ${placeIn(source, issue ?? { path: [] })}: ${issue?.path.join('.') || 'the file'}: ${issue?.message ?? ''}.`,
    ),
  );
}

/** Reads the hook's rules from a file. Throws a CliError if the file is unreadable or invalid. */
export const readRules = (path: string): readonly Rule[] =>
  parseRules(readJson(path, 'rules file', FILE_BYTES_MAX), path);

/** Returns the first rule that matches a tool call. An input field that is not a string is matched as JSON text. */
export const ruleFor = (
  rules: readonly Rule[],
  tool: string,
  input: Readonly<Record<string, unknown>>,
): Rule | undefined =>
  rules.find(
    (each) =>
      each.tool.test(tool) &&
      Object.entries(each.input).every(
        ([field, wanted]) => Object.hasOwn(input, field) && wanted.test(textOf(input[field])),
      ),
  );

export const textOf = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));

const COMMAND_TOOLS = ['Bash', 'PowerShell', 'Monitor'];

/**
 * Returns the shell tools through which an agent could bypass the rules for Bash. A tool is listed if the rules
 * restrict a command for Bash, but the first rule that covers the same command for this tool is a `pass` rule.
 */
export function unrestrictedTools(rules: readonly Rule[]): readonly string[] {
  const patternOf = ({ input }: Rule): string | undefined => input['command']?.source;
  const takesAnyInput = ({ input }: Rule): boolean => Object.keys(input).length === 0;
  const restrictions = rules.filter(
    (each) => each.pass === undefined && each.tool.test('Bash') && (takesAnyInput(each) || patternOf(each)),
  );
  const covers = (each: Rule, restriction: Rule): boolean =>
    takesAnyInput(each) || (!takesAnyInput(restriction) && patternOf(each) === patternOf(restriction));
  const escapes = (tool: string, restriction: Rule): boolean =>
    rules.find((each) => each.tool.test(tool) && covers(each, restriction))?.pass === true;
  return COMMAND_TOOLS.filter(
    (tool) => tool !== 'Bash' && restrictions.some((restriction) => escapes(tool, restriction)),
  );
}
