import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { configFolder } from '@concordat/crypto';
import { isId } from '@concordat/protocol';
import { normalizePath } from '@concordat/service/given';
import {
  CliError,
  commandLine,
  EXIT,
  messageOf,
  readContextFile,
  replaceFile,
  systemCode,
  usageError,
  writeContextFile,
  type SwarmContext,
} from '@concordat/tooling';
import { httpUrl, natsUrl } from '../arguments/options';
import { type Surroundings } from '../output/output';
import { CURRENT_FILE } from './selection';

const CONTEXTS = 'contexts';
const EXTENSION = '.json';

/** A context with its origin. */
export interface NamedContext extends SwarmContext {
  /** The `--context` value that selects it from any directory: its name or its absolute path. */
  readonly name: string;
  readonly file: string;
}

/** The contexts in the user's configuration directory, one file each. Every method throws a CliError on failure. */
export class ContextStore {
  constructor(private readonly env: Surroundings['env']) {}

  /** Returns the names of the saved contexts, sorted. */
  names(): string[] {
    const folder = join(this.folder, CONTEXTS);
    const files = this.access(() => (existsSync(folder) ? readdirSync(folder) : []));
    const names = files.filter((file) => file.endsWith(EXTENSION)).map((file) => basename(file, EXTENSION));
    return names.filter(isId).sort();
  }

  has(name: string): boolean {
    return existsSync(this.fileOf(name));
  }

  /** Reads a saved context. A selector that is not a valid name, such as `./prod` or `prod.json`, is a path. */
  read(selector: string): NamedContext {
    const file = isId(selector) ? this.existingFileOf(selector) : pathIn(selector);
    return { ...withNormalAddresses(readContextFile(file), file), name: isId(selector) ? selector : file, file };
  }

  /** Saves a context, replacing any context of that name. */
  save(name: string, context: SwarmContext): void {
    this.access(() => mkdirSync(join(this.folder, CONTEXTS), { recursive: true, mode: 0o700 }));
    writeContextFile(this.fileOf(name), context);
  }

  /** Deletes a context, but none of the files that it names. */
  remove(name: string): void {
    const file = this.existingFileOf(name);
    this.access(() => rmSync(file));
  }

  /** Sets or clears the current context. */
  use(name: string | undefined): void {
    const file = join(this.folder, CURRENT_FILE);
    this.access(() => (name === undefined ? rmSync(file, { force: true }) : replaceFile(file, `${name}\n`)));
  }

  private get folder(): string {
    const folder = configFolder(this.env);
    if (folder === undefined)
      throw usageError('HOME is not set, so there are no saved contexts: set it, or use the path of a context file.');
    return folder;
  }

  private fileOf(name: string): string {
    return join(this.folder, CONTEXTS, `${name}${EXTENSION}`);
  }

  private existingFileOf(name: string): string {
    if (this.has(name)) return this.fileOf(name);
    const names = this.names();
    const choice = names.length === 0 ? '' : `choose ${names.join(' or ')}, or `;
    const add = commandLine('context', 'add', name);
    throw new CliError(EXIT.usage, 'NO_CONTEXT', `there is no context ${name}: ${choice}create it with \`${add}\`.`);
  }

  private access<T>(work: () => T): T {
    const { folder } = this;
    try {
      return work();
    } catch (thrown) {
      const reason = systemCode(thrown) ?? messageOf(thrown);
      throw usageError(`the contexts in ${folder} cannot be accessed (${reason}).`, { cause: thrown });
    }
  }
}

function pathIn(selector: string): string {
  const { text, error } = normalizePath(selector);
  if (error !== undefined) throw usageError(`the path of the context ${error}.`);
  return resolve(text);
}

/** Normalizes the addresses in the same way as those of options, so that the two can be compared. */
function withNormalAddresses(context: SwarmContext, file: string): SwarmContext {
  const normal = (field: string, url: string, parse = httpUrl): string => {
    try {
      return parse(url);
    } catch (thrown) {
      throw usageError(`the context ${file} has an invalid address in "${field}". ${messageOf(thrown)}`);
    }
  };
  const { servers, orchestrator, memoryLogger, nats } = context;
  return {
    ...context,
    servers: [...new Set(servers.map((url) => normal('servers', url)))],
    orchestrator: orchestrator && normal('orchestrator', orchestrator),
    memoryLogger: memoryLogger && normal('memory_logger', memoryLogger),
    nats: nats && normal('nats', nats, natsUrl),
  };
}
