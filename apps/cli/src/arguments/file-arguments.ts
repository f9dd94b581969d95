import { isInputStream, isStandardInput, STANDARD_STREAM, usageError } from '@concordat/tooling';
import { type Command } from 'commander';
import { fullNameOf } from '../commands/command-names';
import { isStandardError, isStandardOutput } from '../output/output-target';
import { type Session } from '../session';
import { placeholderOf } from './normalized-arguments';

/**
 * What a command does with a path (Spec §20.13). It reads an `input`, writes an `output`, and does both to an `update`.
 * The other roles cannot be a standard stream.
 */
export type FileRole = 'input' | 'output' | 'update' | 'key' | 'stored' | 'directory';

/** An argument or option that names a file or a directory. */
export interface FileArgument {
  /** A flag such as `--out`, or a placeholder such as `<file>`. */
  readonly name: string;
  readonly role: FileRole;
  /** The paths that the parsed command line has for it. */
  readonly paths: readonly string[];
}

const withRole = (role: FileRole, ...names: string[]): [string, FileRole][] => names.map((name) => [name, role]);

/** The roles by `COMMAND NAME`, by `COMMAND` and by `NAME`, in this order of precedence. Any other file is an input. */
const ROLES: ReadonlyMap<string, FileRole> = new Map([
  ...withRole('output', '--out', '--output-report', '--cert', '--export', '--checkpoint', '--change-file'),
  ...withRole('output', 'state get --proof', 'audit log export <file>', 'operator snapshot save <file>'),
  ...withRole('update', 'operator change sign <file>'),
  ...withRole('input', 'operator change show <change>', 'context follow <party>'),
  ...withRole('key', '--key', '--key-file', '--operator-key', '--operator-key-out', '--member-key', '--nkey'),
  ...withRole('key', '--log-key', 'setup key <file>'),
  ...withRole('stored', 'context add', '--nats-ca', '--auth-file'),
]);

const REFUSALS: Partial<Record<FileRole, string>> = {
  key: 'a private key stays in a file that only its owner can read',
  stored: 'the file is read again later',
  directory: 'it names a directory',
};

/** Returns the arguments and options of a command that name files or directories. */
export function fileArgumentsOf(command: Command): FileArgument[] {
  const commandName = fullNameOf(command);
  const described = (name: string, placeholder: string, value: unknown): FileArgument[] => {
    const paths = [value].flat().filter((each) => typeof each === 'string');
    const own = ROLES.get(`${commandName} ${name}`);
    if (own !== undefined) return [{ name, role: own, paths }];
    if (['dir', 'folder'].includes(placeholder)) return [{ name, role: 'directory', paths }];
    if (!placeholder.split('|').includes('file')) return [];
    return [{ name, role: ROLES.get(commandName) ?? ROLES.get(name) ?? 'input', paths }];
  };
  const values = command.opts();
  return [
    ...command.registeredArguments.flatMap((argument, at) =>
      described(`<${argument.name()}>`, argument.name(), command.processedArgs[at]),
    ),
    ...command.options.flatMap((option) =>
      described(`--${option.name()}`, placeholderOf(option), values[option.attributeName()]),
    ),
  ];
}

function assignStreams({ name, role, paths }: FileArgument, session: Session): void {
  for (const path of paths) {
    const refusal = REFUSALS[role];
    if (refusal !== undefined && path === STANDARD_STREAM)
      throw usageError(`${name} cannot be "-", because ${refusal}: pass a path.`);
    if (role === 'output' && path !== STANDARD_STREAM && (isStandardError(path) || isStandardInput(path)))
      throw usageError(
        `${name} names standard error or standard input: pass "-" for standard output, or another file.`,
      );
    if (role !== 'output' && isStandardInput(path)) session.takeStream('input', name);
    if (role === 'output' ? isStandardOutput(path) : role === 'update' && isInputStream(path)) {
      session.takeStream('output', name);
      session.output.reserveForData();
    }
  }
}

/** Makes every command check, before it does anything, which of its arguments use standard input and output. */
export function assignStandardStreams(program: Command, session: Session): void {
  program.hook('preAction', (_, command) => {
    if (fullNameOf(command) === 'mcp') session.takeStream('input', 'the protocol');
    for (const argument of fileArgumentsOf(command)) assignStreams(argument, session);
  });
}
