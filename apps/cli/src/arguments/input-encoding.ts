import { isAbsolute } from 'node:path';
import { cellText, usageError } from '@concordat/tooling';
import { type Command } from 'commander';
import { type Surroundings } from '../output/output';

// Node.js decodes arguments, environment variables and the working directory as UTF-8, and replaces invalid bytes with
// U+FFFD. Two different keys could then become equal, and a command could receive a different file name than the user
// typed. The checks in this file reject that character.

type Environment = Surroundings['env'];

/** The environment variables from which the CLI reads paths and settings. */
const SETTINGS = /^(HOME|TMPDIR|XDG_\w+_HOME|CONCORDAT_\w+|NATS_\w+)$/;

/** The message does not repeat the text, which may be a secret. */
function checkText(text: string, what: string, advice: string): void {
  if (text.includes('\uFFFD')) throw usageError(`${what} is not valid UTF-8, or contains U+FFFD: ${advice}.`);
}

/** Throws a CliError for an argument that contains U+FFFD. */
export function checkArgumentBytes(args: readonly string[]): void {
  for (const [index, argument] of args.entries())
    checkText(argument, `argument ${index + 1}`, 'convert it, encode it as base64, or put it into a file');
}

/** Throws a CliError for a variable whose name or value contains U+FFFD. `names` selects the variables to check. */
export function checkVariableBytes(env: Environment, names = /^/): void {
  for (const [name, value = ''] of Object.entries(env))
    if (names.test(name))
      checkText(name + value, `the environment variable ${cellText(name)}`, 'convert it or unset it');
}

/** Throws a CliError if the path of the working directory contains U+FFFD. */
export function checkWorkingDirectoryBytes(): void {
  checkText(process.cwd(), 'the path of the working directory', 'use an absolute path, or change to another directory');
}

/**
 * Makes every command reject settings and relative directories that are not valid UTF-8, because they would resolve to
 * a different path than the user intended.
 */
export function requireValidPaths(program: Command, env: Environment): void {
  program.hook('preAction', (_, command) => {
    checkVariableBytes(env, SETTINGS);
    const directories = command.options.filter(({ flags }) => /<(dir|folder)>/.test(flags));
    const values = directories.map((option): unknown => command.getOptionValue(option.attributeName()));
    if (values.some((value) => typeof value === 'string' && !isAbsolute(value))) checkWorkingDirectoryBytes();
  });
}
