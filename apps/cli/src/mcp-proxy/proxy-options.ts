import { validateHeaderName, validateHeaderValue } from 'node:http';
import { resolve } from 'node:path';
import { readRules, type Rule, rulesForTools, type ServerDescription } from '@concordat/agent-tools';
import { expandHome } from '@concordat/crypto';
import { cellText, usageError } from '@concordat/tooling';
import { type Command, Option } from 'commander';
import { duration } from '../arguments/duration';
import { type Surroundings } from '../output/output';
import { describeCommand } from './server-description';
import { isDatabaseUrl, STORE_SETTING } from './store-location';

/** The options of `concordat mcp` that make it a proxy. */
export interface ProxyFlags {
  readonly requireApproval?: readonly string[];
  readonly rules?: string;
  readonly url?: string;
  readonly header?: readonly string[];
  readonly authFile?: string;
  readonly refusalCodes?: string;
  readonly name?: string;
  readonly store?: string;
  readonly wait: number;
}

export interface ProxyPlan {
  readonly rules: readonly Rule[];
  readonly requiredTools: readonly string[];
  readonly server: ServerDescription;
  readonly refusalCodes: readonly number[];
  readonly http?: { readonly url: URL; readonly headers: Readonly<Record<string, string>>; readonly authFile?: string };
}

/** With the default of `--timeout`, a call ends before the timeout of the official MCP clients, which is 60 s. */
const WAIT_MS = 45_000;
const WAIT_MS_MAX = 24 * 3_600_000;
const NAME_LENGTH_MAX = 100;
const FLAGS: readonly (keyof ProxyFlags)[] = [
  'requireApproval',
  'rules',
  'url',
  'header',
  'authFile',
  'refusalCodes',
  'name',
  'store',
  'wait',
];

export const proxyOptions = (command: Command): Command =>
  command
    .argument('[command...]', 'after --, the command that starts the MCP server behind the proxy')
    .option(
      '--require-approval <tool...>',
      'act as a proxy for another MCP server, and require approval for these tools',
    )
    .option('--rules <file>', 'act as a proxy, with a rules file in the format of `concordat hook`')
    .option('--url <url>', 'Streamable HTTP address of the MCP server behind the proxy, instead of a command')
    .option('--header <header...>', "HTTP headers for --url, as 'Name: value'; ${NAME} inserts an environment variable")
    .option('--auth-file <file>', "file with a bearer token or 'Name: value' headers for --url, read for each request")
    .option(
      '--refusal-codes <list>',
      'HTTP statuses and JSON-RPC error codes that the server returns only before it runs a tool, such as 429,-32002; the call may then be sent again',
    )
    .option('--name <name>', "the server's name in tickets (default: the name of its program or host)")
    .option(
      '--store <place>',
      `directory or PostgreSQL URL for the proxy's results (default: ${STORE_SETTING}, or a directory for the swarm)`,
    )
    .addOption(
      new Option('--wait <time>', 'how long the proxy waits for votes before it answers that the call is waiting')
        .argParser(duration(0, WAIT_MS_MAX))
        .default(WAIT_MS, '45s'),
    );

export const isProxy = (command: Command): boolean =>
  command.args.length > 0 || FLAGS.some((flag) => command.getOptionValueSource(flag) === 'cli');

// The errors below do not quote the URL or a header, which may contain credentials.

const expanded = (text: string, env: Surroundings['env']): string =>
  text.replace(/\$\{(\w+)\}/g, (_, name: string) => {
    const value = env[name];
    if (!value)
      throw usageError(`the environment variable ${name} is not set: set it in the MCP host's configuration.`);
    return value;
  });

function headerIn(text: string): [string, string] {
  const [, name = '', value = ''] = /^([^:]*):(.*)$/s.exec(text) ?? [];
  try {
    validateHeaderName(name);
    validateHeaderValue(name, value.trim());
  } catch {
    throw usageError("each --header must have the form 'Name: value', on one line.");
  }
  return [name.toLowerCase(), value.trim()];
}

function urlIn(text: string): URL {
  if (!/^https?:\/\//i.test(text) || !URL.canParse(text))
    throw usageError('--url must be an address that starts with http:// or https://.');
  return new URL(text);
}

/** Hosts start the proxy without a shell, which would replace the tilde. */
function pathIn(text: string, env: Surroundings['env']): string {
  const path = expandHome(text, env);
  if (path === undefined) throw usageError(`HOME is not set, so ${cellText(text)} cannot be found: use a full path.`);
  return resolve(path);
}

/** Returns the store that `--store` or its variable names, if any. Throws a CliError if the text is invalid. */
export function storeIn(
  text: string | undefined,
  env: Surroundings['env'],
): { readonly url?: string; readonly folder?: string } {
  if (text === undefined) return {};
  const place = expanded(text, env).trim();
  return isDatabaseUrl(place) ? { url: place } : { folder: pathIn(place, env) };
}

function rulesOf({ requireApproval, rules: file }: ProxyFlags): readonly Rule[] {
  if ((requireApproval === undefined) === (file === undefined))
    throw usageError('the proxy needs either --require-approval TOOL or --rules FILE, and not both.');
  if (file === undefined) return rulesForTools(requireApproval ?? []);
  const rules = readRules(file);
  if (rules.some(({ ticket }) => ticket?.repeat === false))
    throw usageError(
      `remove "repeat": false from ${cellText(file)}: the proxy always requests a new ticket for a deliberate repeat.`,
    );
  return rules;
}

function refusalCodesOf({ refusalCodes: list, url }: ProxyFlags): readonly number[] {
  const codes = list?.split(',').map((code) => code.trim()) ?? [];
  const invalid = codes.find((code) => !/^([45]\d\d|-[1-9]\d{0,9})$/.test(code));
  if (invalid !== undefined)
    throw usageError(
      `--refusal-codes contains '${cellText(invalid)}': list HTTP statuses from 400 to 599 and negative JSON-RPC error codes, as in 429,-32002.`,
    );
  if (url === undefined && codes.some((code) => Number(code) > 0))
    throw usageError('an HTTP status in --refusal-codes requires --url.');
  return codes.map(Number);
}

/** Validates the proxy's command line. Throws a CliError if it is invalid. */
export function planProxy(flags: ProxyFlags, argv: readonly string[], env: Surroundings['env']): ProxyPlan {
  const selection = {
    rules: rulesOf(flags),
    requiredTools: flags.requireApproval ?? [],
    refusalCodes: refusalCodesOf(flags),
  };
  const [program = ''] = argv;
  if ((program === '') === (flags.url === undefined))
    throw usageError(
      "the proxy needs either the server's command after -- or --url, as in `concordat mcp --require-approval TOOL -- COMMAND`.",
    );
  if (flags.name === '' || (flags.name ?? '').length > NAME_LENGTH_MAX)
    throw usageError(`--name must have 1 to ${NAME_LENGTH_MAX} characters.`);
  if (flags.url === undefined) {
    if (flags.header !== undefined) throw usageError('--header requires --url.');
    if (flags.authFile !== undefined) throw usageError('--auth-file requires --url.');
    return { ...selection, server: describeCommand(argv, env, flags.name) };
  }
  const given = (flags.header ?? []).map((header) => headerIn(expanded(header, env)));
  const headers = Object.fromEntries(given);
  if (given.some(([name, value]) => headers[name] !== value))
    throw usageError('--header gives one header two values: remove one, or join them with a comma.');
  // The identity contains the file's path and not its content, so that a ticket remains valid after a refresh.
  const file = flags.authFile !== undefined && { authFile: pathIn(expanded(flags.authFile, env), env) };
  const http = { url: urlIn(expanded(flags.url, env)), headers, ...file };
  return {
    ...selection,
    http,
    server: { shown: { name: flags.name ?? http.url.host }, identity: JSON.stringify(http) },
  };
}
