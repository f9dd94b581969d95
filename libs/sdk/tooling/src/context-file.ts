import { dirname, isAbsolute, relative, resolve, sep } from 'node:path';
import {
  CONTEXT_FORMAT,
  ContextError,
  contextFromJson,
  contextToJson,
  readContext,
  type SwarmContext,
  withPaths,
} from '@concordat/client/internal';
import { replaceFile } from '@concordat/files';
import { CliError, EXIT } from './errors';
import { fileStep } from './output-file';

export {
  CONTEXT_FILE,
  CONTEXT_PATHS,
  contextToJson,
  type ContextMember,
  type SwarmContext,
} from '@concordat/client/internal';

/**
 * Returns the text of the context file at `file`. Paths inside the file's directory become relative to it, so that the
 * directory can be copied to another machine. All other paths become absolute.
 */
export function contextText(file: string, context: SwarmContext): string {
  const portable = withPaths(context, (path) => {
    const near = relative(dirname(file), path);
    return near.startsWith(`..${sep}`) || near.startsWith('~') || isAbsolute(near) ? resolve(path) : near;
  });
  return `${JSON.stringify({ format: CONTEXT_FORMAT, ...contextToJson(portable) }, undefined, 2)}\n`;
}

/** Writes a context file atomically, replacing any existing file. Throws a CliError on failure. */
export function writeContextFile(file: string, context: SwarmContext): void {
  fileStep(`the context cannot be written to ${file}`, () => {
    const text = contextText(file, context);
    // A file that no client can read must not replace a valid one.
    contextFromJson(JSON.parse(text));
    replaceFile(file, text);
  });
}

/** Runs a function of the client's resolver, and converts its errors to CliErrors. */
export function resolving<T>(work: () => T): T {
  try {
    return work();
  } catch (thrown) {
    if (!(thrown instanceof ContextError)) throw thrown;
    const code = thrown.code === 'INVALID_CONTEXT' ? 'USAGE' : thrown.code;
    throw new CliError(EXIT.usage, code, `${thrown.message}.`, { cause: thrown });
  }
}

/** Reads a context file, and makes its paths absolute. Throws a CliError that names the file and what is wrong. */
export const readContextFile = (file: string): SwarmContext => resolving(() => readContext(resolve(file), process.env));
