import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { actionDigest, type TicketRequest, type TicketAction } from '@concordat/client';
import { checkedArgumentsSize } from '@concordat/client/internal';
import { CertificateError, parseExactly } from '@concordat/client/verify';
import { canonicalArguments, COST_RULE, TICKET_BOUNDS } from '@concordat/shared-state';
import { cellText, isInputStream, makeFile, readText, usageError, writing } from '@concordat/tooling';
import { Argument, type Command, InvalidArgumentError, Option } from 'commander';
import { integer } from '../arguments/options';
import { toCliError, type StateOptions } from '../state/connection';
import { check, readSaved } from '../state/user-input';
import { duration } from '../arguments/duration';

// Parses and validates user input for the ticket commands, before any request is sent.

/** The command-line options that specify an action's arguments. */
export interface ArgumentOptions {
  readonly arguments?: string;
  readonly argumentsFile?: string;
  readonly saltFile?: string;
}

/** The options of `ticket request` and `ticket run`. */
export interface AskOptions extends StateOptions {
  readonly kind: string;
  readonly resource?: string;
  readonly purpose?: string;
  readonly costMax?: number;
  readonly life?: number;
  readonly saltFile?: string;
  readonly again?: boolean;
}

/** The longest wait, 20 days. Node.js timers support at most 24 days. */
const WAIT_MS_MAX = 480 * 3_600_000;
/**
 * Maximum size of an arguments file. Private arguments are not stored in the log, so they may be larger than public
 * ones.
 */
const ARGUMENTS_BYTES_MAX = 16 * 1024 * 1024;
const SALT_BYTES_MAX = 4096;

/** Parses a cost or a limit. */
export function cost(text: string): number {
  if (/^\d*[.,]\d+$/.test(text)) throw new InvalidArgumentError(`It ${COST_RULE}.`);
  return integer(0, TICKET_BOUNDS.cost)(text);
}

/** Parses the lifetime of a ticket. */
export const lifeTime = duration(TICKET_BOUNDS.timeMsMin, TICKET_BOUNDS.timeMsMax);

export const ticketArgument = (): Argument =>
  new Argument('<id>', "the ticket's id").argParser(integer(1, Number.MAX_SAFE_INTEGER));

export const waitOption = (): Option =>
  new Option('--wait <time>', 'maximum time to wait, such as 10m (default: no limit)').argParser(
    duration(0, WAIT_MS_MAX),
  );

/** Adds the options that describe a ticket request. */
export const askOptions = (command: Command): Command =>
  command
    .requiredOption('--kind <kind>', 'the kind of action, such as deploy; it selects the policy')
    .option('--resource <name>', 'the resource that the action changes')
    .option('--purpose <text>', 'an explanation for the approvers')
    .option(
      '--cost-max <n>',
      "the action's maximum cost, as a whole number in the budget's unit, such as cents; a budget requires it",
      cost,
    )
    .option(
      '--life <time>',
      'the ticket expires unless it starts within this time (default: set by the policy)',
      lifeTime,
    )
    .option(
      '--salt-file <file>',
      'keep the arguments private: log only a digest, salted with the secret in this file (created if missing)',
    )
    .option('--again', 'request a new ticket if the previous ticket with this --once name ended without effect');

/** Adds `--arguments` and `--arguments-file`. */
export const argumentOptions = (command: Command, what: string): Command =>
  command
    .addOption(new Option('--arguments <json>', what).conflicts('argumentsFile'))
    .option('--arguments-file <file>', 'read the arguments from a file; - is standard input');

export const withoutUndefined = (fields: object): object =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));

/** Throws a CliError if members would reject the request as malformed. Ignores undefined fields. */
export const checkInput = (request: object): void => check(withoutUndefined(request));

/**
 * Parses JSON strictly, and rejects text that different parsers could read differently. Throws a CliError whose message
 * begins with `what`.
 */
export function jsonOf(text: string, what: string): unknown {
  try {
    parseExactly(text);
    // Parse again with JSON.parse, because `parseExactly` keeps any `decided_value` field as raw text.
    return JSON.parse(text.trim());
  } catch (thrown) {
    if (!(thrown instanceof CertificateError)) throw thrown;
    throw usageError(`${what}: ${cellText(thrown.message)}.`, { cause: thrown });
  }
}

/**
 * Reads the action's arguments from the command line or a file. Resolves with undefined if none were specified, and
 * rejects with a CliError if they are invalid.
 */
export async function readArguments({ arguments: input, argumentsFile: file }: ArgumentOptions): Promise<unknown> {
  const text = file === undefined ? input : await readSaved(file, ARGUMENTS_BYTES_MAX);
  return text === undefined ? undefined : jsonOf(text, 'arguments');
}

/** Reads a salt file, without the final line break that editors add. Throws a CliError on failure. */
export const readSalt = (file: string): string => readText(file, 'salt', SALT_BYTES_MAX).replace(/\r?\n$/, '');

function keptSalt(file: string): string {
  writing(`the salt file ${file}`, () => {
    if (!isInputStream(file) && !existsSync(file)) makeFile(file, `${randomBytes(24).toString('base64url')}\n`);
  });
  return readSalt(file);
}

/** Returns the digest of an action. Throws a CliError if the action is invalid. */
export function digestOf(action: TicketAction): string {
  try {
    return actionDigest(action);
  } catch (thrown) {
    throw toCliError(thrown);
  }
}

/** Builds a ticket request from the command-line options. Throws a CliError if they are invalid. */
export function askOf(options: AskOptions, key: string, input: unknown): TicketRequest {
  const { kind, resource, purpose, costMax, life: lifeMs, saltFile } = options;
  if (key === '') throw usageError('--once is empty: give the action a name, such as release-1.2.');
  checkInput({ op: 'ask', kind, key, resource, purpose });
  const salt = saltFile === undefined ? undefined : keptSalt(saltFile);
  const ask = { kind, key, resource, purpose, costMax, lifeMs, salt, arguments: input };
  digestOf(ask);
  try {
    if (salt === undefined) checkedArgumentsSize(canonicalArguments(input));
  } catch (thrown) {
    throw toCliError(thrown);
  }
  return ask;
}
