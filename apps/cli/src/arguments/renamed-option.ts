import { type Command, Option } from 'commander';
import { duration, durationText, orDuration } from './duration';
import { integer } from './options';

interface OldSpelling {
  /** The flag and its placeholder, such as `--timeout-ms <ms>`. */
  readonly was: string;
  /** The parser of the old spelling, if it takes another unit. */
  readonly parse?: (text: string) => number;
}

/** An option that a release spelled differently. Both spellings set the old name's value, so the last one counts. */
export class RenamedOption extends Option {
  constructor(
    flags: string,
    description: string,
    readonly old: OldSpelling,
  ) {
    super(flags, description);
  }

  override attributeName(): string {
    return new Option(this.old.was).attributeName();
  }
}

/** Creates the `--timeout` option, whose value is `timeoutMs`. */
export function timeoutOption(description: string, minMs: number, maxMs: number, defaultMs?: number): Option {
  const old = { was: '--timeout-ms <ms>', parse: orDuration(1, integer(minMs, maxMs)) };
  const option = new RenamedOption('--timeout <time>', description, old).argParser(duration(minMs, maxMs));
  return defaultMs === undefined ? option : option.default(defaultMs, durationText(defaultMs));
}

/** Makes a command and its subcommands accept the old spelling of each RenamedOption, which no help lists. */
export function addOldSpellings(command: Command): void {
  for (const option of command.options.filter((each) => each instanceof RenamedOption)) {
    const { was, parse = option.parseArg } = option.old;
    const old = new Option(was, option.description).makeOptionMandatory(option.mandatory).hideHelp();
    if (option.argChoices !== undefined) old.choices(option.argChoices);
    else if (parse !== undefined) old.argParser<unknown>(parse);
    command.addOption(old);
  }
  for (const below of command.commands) addOldSpellings(below);
}

/** Returns the old and the current flags of each option of a command that has two spellings. */
export const oldSpellingsOf = ({ options }: Command): [was: string, now: string][] =>
  options.flatMap((option): [string, string][] => {
    // This is no RenamedOption, because swarm discovery reads its value separately.
    if (option.long === '--swarm-id') return [[option.flags, '--swarm <name>']];
    return option instanceof RenamedOption ? [[option.old.was, option.flags]] : [];
  });
