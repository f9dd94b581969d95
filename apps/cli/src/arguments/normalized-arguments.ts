import { normalizePath, normalizeText } from '@concordat/service/given';
import { usageError } from '@concordat/tooling';
import { type Argument, type Command, InvalidArgumentError, type Option } from 'commander';
import { rejectIgnoredOptions } from './ignored-options';

/**
 * The placeholders of arguments and options that take free text, such as `text` in `<text>`. The values of these
 * arguments and options are not normalized.
 */
const FREE = new Set(['text', 'value', 'question', 'choice', 'json', 'prefix', 'lock']);
/**
 * The name of the positional argument for a key of the shared state. Such a key may be any text, so it is not
 * normalized. The placeholder `<key>` of an option has a different meaning, and is normalized.
 */
const STATE_KEY = 'key';
const PATHS = new Set(['file', 'dir', 'folder']);

/** Returns the placeholder of an option, such as `file` for `--genesis <file>`. */
export const placeholderOf = (option: Option): string => /[<[]([^>\].]+)/.exec(option.flags)?.[1] ?? '';

function normalize(placeholder: string, raw: string): string {
  if (!PATHS.has(placeholder)) return normalizeText(raw);
  const { text, error } = normalizePath(raw);
  if (error !== undefined) throw new InvalidArgumentError(`It ${error}.`);
  return text;
}

function addNormalizer(of: Option | Argument, placeholder: string): void {
  const { parseArg } = of;
  // A variadic argument without a custom parser relies on commander's built-in parser, which cannot be wrapped.
  const isList = 'variadic' in of && of.variadic && parseArg === undefined;
  if (placeholder === '' || FREE.has(placeholder) || isList) return;
  of.argParser((raw: string, earlier: unknown) => {
    const text = normalize(placeholder, raw);
    try {
      return parseArg === undefined ? text : parseArg(text, earlier);
    } catch (thrown) {
      // Commander's message would quote the address with its password.
      if (!(thrown instanceof InvalidArgumentError) || !/:.*@/s.test(raw)) throw thrown;
      throw usageError(`the value of ${'long' in of ? of.long : placeholder} is invalid. ${thrown.message}`, {
        cause: thrown,
      });
    }
  });
}

function addNormalizers(command: Command): void {
  for (const option of command.options) addNormalizer(option, placeholderOf(option));
  for (const argument of command.registeredArguments)
    if (argument.name() !== STATE_KEY) addNormalizer(argument, argument.name());
  for (const below of command.commands) addNormalizers(below);
}

/**
 * Makes all commands normalize file names, addresses, names and numbers, and then reject the options that they would
 * ignore. Scripts often pass on carriage returns and quotation marks from the files that they read.
 */
export function normalizeArguments(program: Command): void {
  addNormalizers(program);
  rejectIgnoredOptions(program);
}
