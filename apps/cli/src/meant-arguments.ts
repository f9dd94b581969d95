import { meantPath, meantText } from '@concordat/service/given';
import { type Argument, type Command, InvalidArgumentError, type Option } from 'commander';

/** What users write themselves: it is taken as it is. */
const FREE = new Set(['text', 'value', 'question', 'choice', 'json', 'prefix', 'lock']);
/** As an argument it names a key of the shared state, which may be any text. Options take public keys. */
const STATE_KEY = 'key';
const PATHS = new Set(['file', 'dir', 'folder']);

/** The word in `--genesis <file>`. */
const wordOf = (option: Option): string => /[<[]([^>\].]+)/.exec(option.flags)?.[1] ?? '';

function meant(word: string, given: string): string {
  if (!PATHS.has(word)) return meantText(given);
  const { text, fault } = meantPath(given);
  if (fault !== undefined) throw new InvalidArgumentError(`It ${fault}.`);
  return text;
}

function take(of: Option | Argument, word: string): void {
  const { parseArg } = of;
  // Without a parser of its own one with several values has commander's, which nothing can stand before.
  const isList = 'variadic' in of && of.variadic && parseArg === undefined;
  if (word === '' || FREE.has(word) || isList) return;
  of.argParser((given: string, earlier: unknown) => {
    const text = meant(word, given);
    return parseArg === undefined ? text : parseArg(text, earlier);
  });
}

/**
 * Has a command and those below it take files, addresses, names and numbers as they are meant: scripts hand on the carriage returns and quotation
 * marks of the files that they read.
 */
export function takeMeantArguments(command: Command): void {
  for (const option of command.options) take(option, wordOf(option));
  for (const argument of command.registeredArguments)
    if (argument.name() !== STATE_KEY) take(argument, argument.name());
  for (const below of command.commands) takeMeantArguments(below);
}
