import { homedir } from 'node:os';
import { isAbsolute, join } from 'node:path';
import { normalizeText, unlessThrown } from '@concordat/protocol';

export type Environment = Readonly<Record<string, string | undefined>>;

function absolute(setting = ''): string | undefined {
  const path = normalizeText(setting);
  return isAbsolute(path) ? path : undefined;
}

/** Returns the home directory that the operating system reports. A container's user id may have none. */
export function systemHome(): string | undefined {
  return unlessThrown(() => absolute(homedir()));
}

/** Returns HOME. cmd.exe and PowerShell do not set it, so the default on Windows is the user's profile. */
export const homeFolder = (env: Environment): string | undefined =>
  absolute(env['HOME']) ?? (process.platform === 'win32' ? (absolute(env['USERPROFILE']) ?? systemHome()) : undefined);

/**
 * Expands a leading `~`. No shell does that in a JSON file, a systemd unit or an MCP host's configuration. Returns
 * undefined if the path needs a home directory and the user has none.
 */
export function expandHome(path: string, env: Environment): string | undefined {
  if (!/^~([/\\]|$)/.test(path)) return path;
  const home = homeFolder(env);
  return home && join(home, path.slice(2));
}

function xdgFolder(setting: string | undefined, home: string | undefined, inHome: string): string | undefined {
  const base = absolute(setting) ?? (home && join(home, inHome));
  return base && join(base, 'concordat');
}

/** Returns the directory of the user's default keys and contexts, or undefined if the user has no home directory. */
export const configFolder = (env: Environment): string | undefined =>
  xdgFolder(env['XDG_CONFIG_HOME'], homeFolder(env), '.config');

/** Returns the directory of the user's ticket stores, or undefined if the user has no home directory. */
export const stateFolder = (env: Environment): string | undefined =>
  xdgFolder(env['XDG_STATE_HOME'], homeFolder(env), '.local/state');
