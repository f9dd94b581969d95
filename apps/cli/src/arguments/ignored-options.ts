import { isDeepStrictEqual } from 'node:util';
import { usageError } from '@concordat/tooling';
import { type Command, type Option } from 'commander';
import { fullNameOf } from '../commands/command-names';

/** An option, and the options or arguments without which (`needs`) or with which (`not`) it has no effect. */
type Rule = { readonly flag: string } & ({ readonly needs: readonly string[] } | { readonly not: readonly string[] });

const needs = (flag: string, ...anyOf: readonly string[]): Rule => ({ flag, needs: anyOf });
const not = (flag: string, ...anyOf: readonly string[]): Rule => ({ flag, not: anyOf });

/** The combinations that no command rejects by itself. A name such as `<id>` is an argument. */
export const INEFFECTIVE: Readonly<Record<string, readonly Rule[]>> = {
  'ticket run': [needs('--again', '--once'), needs('--reuse', '--once')],
  'ticket revoke': [not('--key', '--as-operator', '--operator-key')],
  'ticket settle': [not('--key', '--as-operator', '--operator-key')],
  'state delete': [needs('--all', '--prefix')],
  'setup key': [not('--scheme', '--nkey'), not('--bls', '--nkey')],
  'client close': [not('--out', '--dry-run')],
  'audit evidence': [not('--node-id', '<id>', '--file'), needs('--epochs', '--file')],
};

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype;

/** Returns true if an option's new value still has all of its earlier one, as the list of a repeatable option does. */
function keeps(value: unknown, earlier: unknown): boolean {
  if (Array.isArray(value) && Array.isArray(earlier))
    return earlier.every((item) => value.some((each) => isDeepStrictEqual(each, item)));
  if (isRecord(value) && isRecord(earlier))
    return Object.entries(earlier).every(([name, item]) => isDeepStrictEqual(value[name], item));
  return isDeepStrictEqual(value, earlier);
}

/** The error quotes no value, because an address may contain a password. */
function rejectRepeats(command: Command): void {
  const given = new Map<string, { readonly option: Option; readonly value: unknown }>();
  for (const option of command.options)
    command.on(`option:${option.name()}`, () => {
      const value: unknown = command.getOptionValue(option.attributeName());
      const earlier = given.get(option.attributeName());
      given.set(option.attributeName(), { option, value });
      if (earlier === undefined || keeps(value, earlier.value)) return;
      const [first = '', second = ''] = [earlier.option.long, option.long];
      throw usageError(
        first === second
          ? `${first} is given twice, with different values: remove one.`
          : `${first} and ${second} give one setting different values: remove one.`,
      );
    });
  for (const below of command.commands) rejectRepeats(below);
}

function isGiven(command: Command, name: string): boolean {
  const option = command.options.find(({ long }) => long === name);
  if (option !== undefined) return command.getOptionValueSource(option.attributeName()) === 'cli';
  return command.args[command.registeredArguments.findIndex((each) => `<${each.name()}>` === name)] !== undefined;
}

function rejectIneffective(command: Command, rules: readonly Rule[]): void {
  for (const rule of rules.filter(({ flag }) => isGiven(command, flag))) {
    const other = ('needs' in rule ? rule.needs : rule.not).find((name) => isGiven(command, name));
    if ('not' in rule && other !== undefined) throw usageError(`${rule.flag} has no effect with ${other}: remove one.`);
    if ('needs' in rule && other === undefined)
      throw usageError(
        `${rule.flag} has no effect without ${rule.needs.join(' or ')}: add that, or remove ${rule.flag}.`,
      );
  }
}

/** Makes all commands reject each option that they would otherwise ignore. */
export function rejectIgnoredOptions(program: Command): void {
  rejectRepeats(program);
  const parse = program.parseOptions.bind(program);
  program.parseOptions = (args) => {
    checkVersionAlone(args);
    return parse(args);
  };
  program.hook('preAction', (_, command) => {
    rejectIneffective(command, INEFFECTIVE[fullNameOf(command)] ?? []);
  });
}

/** Throws unless `--version` stands alone. Commander would print the version in place of the command, and succeed. */
function checkVersionAlone(args: readonly string[]): void {
  const options = args.slice(0, args.includes('--') ? args.indexOf('--') : undefined);
  if (options.includes('--version') && args.some((word) => word !== '--version' && word !== '--json'))
    throw usageError("--version prints Concordat's version, and takes no command or argument: remove it.");
}
