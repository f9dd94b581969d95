import { basename } from 'node:path';
import { type ServerDescription } from '@concordat/agent-tools';
import { type Surroundings } from '../output/output';

// Frozen (specification 20.1): these rules decide the arguments of released tickets and the names of stored records.
// After any change, a retry could miss its ticket. Users set `--name` instead.

/** Programs that start the package, script or image in their arguments. */
const LAUNCHER = /^(npx|p?npm|yarn|bunx?|deno|node|tsx|uvx?|pipx|python[\d.]*|java|docker|podman|cmd)(\.exe|\.cmd)?$/;
const WITHOUT_VALUE = /^(run|exec|dlx|\/c|-[yiqm]|-it|-jar|--(yes|rm|init|quiet)|--[\w-]+=.*)$/;
const WITH_VALUE = /^(-v|--(env|env-file|volume|mount|network|directory|from|with|package))$/;
/** A package, a path or an image. It excludes options, and URLs, which may contain credentials. */
const TARGET = /^(?!-|.*:(\/\/|.*@))[\w@./\\:-]{1,200}$/;

/** Variables that a shell, a terminal or a host changes with each start, and those that the server does not receive. */
const SESSION_VARIABLES = [
  /^(_|PATH|PWD|OLDPWD|SHLVL|TMPDIR|LINES|COLUMNS|STY|WINDOWID|GPG_TTY|INVOCATION_ID|JOURNAL_STREAM)$/i,
  /^(CONCORDAT|npm|TERM|ITERM|TMUX|KITTY|WEZTERM|GNOME|KONSOLE|WT|WSL|XPC|DBUS|VSCODE|CLAUDE_CODE|XDG_SESSION)(_|$)/,
  /^SSH_(AUTH_SOCK|CLIENT|CONNECTION|TTY)$|(SESSION_?ID|_PID)$/,
];

/** The names of variables that select or authenticate an account. */
const CREDENTIAL_NAME =
  /(TOKEN|SECRET|PASS(WORD|WD)?|(?<!SESSION_)KEY|CREDENTIALS?|AUTH(ORIZATION)?|HEADERS|_PAT|DSN|.USER(NAME)?|TENANT|ACCOUNT|_PROFILE)(_ID|_FILE)?$/i;
const CREDENTIAL_VALUE = /:\/\/[^/]*@|password=/i;

/**
 * Returns the program's name, and for a launcher such as `npx` also what it starts. The search ends at an unknown
 * option, because the next argument could be a password.
 */
function defaultName([path = '', ...args]: readonly string[]): string {
  const program = basename(path);
  if (!LAUNCHER.test(program)) return program;
  for (let next = args.shift(); next !== undefined; next = args.shift()) {
    if (LAUNCHER.test(next)) return defaultName([next, ...args]);
    if (WITH_VALUE.test(next) || (next === '-e' && /^(docker|podman)/.test(program))) args.shift();
    else if (!WITHOUT_VALUE.test(next)) return TARGET.test(next) ? `${program} ${next}` : program;
  }
  return program;
}

/** Describes a server that a command starts. Without `name`, only its environment may tell it from another server. */
export function describeCommand(
  argv: readonly string[],
  env: Surroundings['env'],
  name: string | undefined,
): ServerDescription {
  const bound = Object.keys(env)
    .filter((key) => !SESSION_VARIABLES.some((pattern) => pattern.test(key)))
    .sort();
  const secret = bound.filter((key) => CREDENTIAL_NAME.test(key) || CREDENTIAL_VALUE.test(env[key] ?? ''));
  return {
    // A relative path, in the command or in a call, names another file in another directory.
    shown: { name: name ?? defaultName(argv), cwd: process.cwd() },
    identity: JSON.stringify(argv),
    ...(name === undefined && { environment: JSON.stringify(env, bound) }),
    ...(name !== undefined && secret.length > 0 && { credentials: JSON.stringify(env, secret) }),
  };
}

// End of the frozen rules.
