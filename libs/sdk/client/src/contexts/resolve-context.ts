import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { CLIENT_SECRETS, configFolder, expandHome, fileText, ignoreClientFolder, nativeHash } from '@concordat/crypto';
import { genesisFromJson, isId, swarmId } from '@concordat/protocol';
import { ContextError } from './context-error';
import { exactJson, readParsed } from './context-files';
import { CONTEXT_FILE, contextFromJson, type SwarmContext, withPaths } from './context-format';
import { defaultSwarmFolder, readLocalSwarm } from './local-swarm';
import { addressVariables, type Environment, selectContext, whyOverridden } from './select-context';

// Every function of this file throws a ContextError on failure.

const CONTEXT_BYTES_MAX = 1024 * 1024;
const CONTEXTS = 'contexts';
const EXTENSION = '.json';

/** A context with its origin. */
export interface NamedContext extends SwarmContext {
  /** The value that selects it from any directory: its name or its absolute path. */
  readonly name: string;
  /** The absolute path of the context file, or of a local swarm's directory. */
  readonly file: string;
  /** The swarm's directory, if the context is a swarm that `concordat up` runs. */
  readonly localFolder?: string;
}

/** Returns the directory of the user's saved contexts and current context. */
export function settingsFolder(env: Environment): string {
  const folder = configFolder(env);
  if (folder !== undefined) return folder;
  throw new ContextError('HOME is not set, so there are no saved contexts: set it, or use the path of a context file');
}

/** Returns the path of a saved context, which need not exist. */
export const savedContextFile = (name: string, env: Environment): string =>
  join(settingsFolder(env), CONTEXTS, `${name}${EXTENSION}`);

/** Returns the names of the saved contexts, sorted. */
export function savedContextNames(env: Environment): string[] {
  const folder = join(settingsFolder(env), CONTEXTS);
  try {
    const files = readdirSync(folder).filter((file) => file.endsWith(EXTENSION));
    return files
      .map((file) => basename(file, EXTENSION))
      .filter(isId)
      .sort();
  } catch (cause) {
    const { code = '' } = cause as NodeJS.ErrnoException;
    if (code === 'ENOENT') return [];
    throw new ContextError(`the contexts in ${folder} cannot be accessed (${code})`, 'INVALID_CONTEXT', { cause });
  }
}

function existingSavedFile(name: string, env: Environment): string {
  const file = savedContextFile(name, env);
  if (existsSync(file)) return file;
  const names = savedContextNames(env);
  const choice = names.length === 0 ? '' : `choose ${names.join(' or ')}, or `;
  const advice = existsSync(name) ? `write ./${name} for the path` : `create it with \`concordat context add ${name}\``;
  throw new ContextError(`there is no context ${name}: ${choice}${advice}`, 'NO_CONTEXT');
}

function withHome(path: string, env: Environment): string {
  const expanded = expandHome(path, env);
  if (expanded === undefined) throw new ContextError(`HOME is not set, so ${path} cannot be found: use a full path`);
  return expanded;
}

/**
 * The files of a Kubernetes volume are links through `..data` into a directory such as `..2027_01_01`. Each update
 * deletes that directory, so a path that is read later must use the links.
 */
function withoutVolumeVersion(folder: string): string {
  const [, volume, rest = ''] = /^(.*\/)\.\.[^/]+(.*)$/.exec(folder) ?? [];
  return volume !== undefined && existsSync(join(volume, '..data')) ? join(volume, rest) : folder;
}

function contextIn(file: string, env: Environment, name = file): NamedContext {
  const context = readParsed(
    file,
    'context',
    (bytes) => contextFromJson(exactJson(bytes), fileText(bytes)),
    CONTEXT_BYTES_MAX,
  );
  const folder = withoutVolumeVersion(dirname(realpathSync(file)));
  const resolved = withPaths(context, (path) => resolve(folder, withHome(path, env)));
  // The directory may have been copied without its .gitignore, or be older than that file.
  const { key, accessKey, tokenFile, nkey } = resolved;
  const secrets = CLIENT_SECRETS.filter((each) => [key, accessKey, tokenFile, nkey].includes(join(folder, each)));
  if (secrets.length > 0) ignoreClientFolder(folder, secrets);
  return { ...resolved, name, file };
}

/** Describes the swarm that `concordat up` runs in a directory. */
export function localContext(path: string): NamedContext {
  const { folder, genesis, servers } = readLocalSwarm(path);
  const swarm = { swarmId: swarmId(nativeHash, genesisFromJson(genesis)), genesis: join(folder, 'genesis.json') };
  return { ...swarm, servers, name: folder, file: folder, localFolder: folder };
}

/**
 * Reads a saved context. A selector that is not a valid name, such as `./prod` or `prod.json`, is a path: that of a
 * context file, of a directory with a context.json, or of a local swarm's directory.
 */
export function readContext(selector: string, env: Environment): NamedContext {
  if (typeof selector !== 'string' || selector === '') throw new ContextError('the context must be a name or a path');
  if (isId(selector)) return contextIn(existingSavedFile(selector, env), env, selector);
  const path = resolve(withHome(selector, env));
  if (!existsSync(path) || !statSync(path).isDirectory()) return contextIn(path, env);
  const isLocal = !existsSync(join(path, CONTEXT_FILE)) && existsSync(join(path, 'genesis.json'));
  return isLocal ? localContext(path) : contextIn(join(path, CONTEXT_FILE), env);
}

/**
 * Returns a program's context: the one that it names, or CONCORDAT_CONTEXT, or the swarm that runs in the working
 * directory. It ignores the current context, so that `concordat context use` never redirects a program.
 */
export function resolveContext(selector: string | undefined, env: Environment): NamedContext {
  const selection = selectContext(selector, env);
  // NATS_URL may name a broker that the program uses for something else.
  const variables = addressVariables(env, selection).filter(({ isMember }) => isMember);
  if (selection === undefined) {
    if (variables.length === 0) return localContext(defaultSwarmFolder());
    const advice = 'set CONCORDAT_CONTEXT or the option `context`';
    throw new ContextError(`CONCORDAT_URL is set, but selects a swarm only for commands: ${advice}`, 'NO_CONTEXT');
  }
  const context = readContext(selection.name, env);
  // A program uses only members. No address outranks its context, so each conflict throws.
  whyOverridden(selection, { name: context.name, servers: context.servers, members: context.members }, variables);
  return context;
}
