import type { StoredKey } from '@concordat/crypto';
import { bareToken } from '@concordat/protocol';
import { normalizeSetting } from '@concordat/service/given';
import { EXIT, messageOf, usageError, type ExitCode } from '@concordat/tooling';
import { type Command, type Option } from 'commander';
import { PartOption } from './discovery/parts';
import { Target } from './discovery/target';
import { httpUrl } from './arguments/options';
import { Output, type Surroundings } from './output/output';

/** The options of commands that call a member over HTTP. */
export interface ServerOptions {
  readonly server?: string;
}

/** The state of one CLI run: environment, output, target swarm and exit code. */
export class Session {
  /** Exit code of the command that ran. */
  exitCode: ExitCode = EXIT.done;
  /** The swarm that the command acts on. */
  target = new Target();
  /** The signing keys that were read, by file. A command may connect several times, but a pipe can be read only once. */
  readonly keys = new Map<string, StoredKey>();

  private readonly streamUsers = new Map<string, string>();

  constructor(
    readonly output: Output,
    /** The command line as it was typed. */
    readonly args: readonly string[] = [],
  ) {}

  get surroundings(): Surroundings {
    return this.output.surroundings;
  }

  /** Records that an argument uses standard input or output. Throws a CliError if another one already does. */
  takeStream(stream: 'input' | 'output', argument: string): void {
    const other = this.streamUsers.get(stream);
    if (other !== undefined)
      throw usageError(`${other} and ${argument} cannot both use standard ${stream}: pass a file instead.`);
    this.streamUsers.set(stream, argument);
  }

  /** The environment of this process. */
  get env(): Surroundings['env'] {
    return this.surroundings.env;
  }

  /**
   * Returns the normalized value of an environment setting, or else the context's value. Throws a CliError if the
   * value is invalid.
   */
  setting(name: string): string | undefined {
    // An option that names the swarm ranks above the addresses in the environment.
    if (this.target.isNamed && ['CONCORDAT_URL', 'NATS_URL'].includes(name)) return undefined;
    const { text, error } = normalizeSetting(name, this.env[name]);
    if (error !== undefined) throw usageError(`${name} ${error}.`);
    return text || this.target.setting(name);
  }

  /** Wraps a command's action, so that its return value becomes the exit code. */
  action<Arguments extends readonly unknown[]>(
    run: (...args: Arguments) => ExitCode | Promise<ExitCode>,
  ): (...args: Arguments) => Promise<void> {
    return async (...args) => {
      this.exitCode = await run(...args);
    };
  }
}

/** Creates the `--server` option for commands that call a member over HTTP. */
export const serverOption = (what = 'URL of the member to contact'): Option =>
  new PartOption('member', '--server <url>', what, 'CONCORDAT_URL');

/** Returns the bearer token from CONCORDAT_TOKEN, if it is set. Throws a CliError if the value is not a valid token. */
export function tokenOf(session: Pick<Session, 'setting'>): string | undefined {
  const text = session.setting('CONCORDAT_TOKEN');
  try {
    return text && bareToken(text);
  } catch (thrown) {
    throw usageError(`CONCORDAT_TOKEN: ${messageOf(thrown)}.`, { cause: thrown });
  }
}

/**
 * Returns the address from `--server` or CONCORDAT_URL, or otherwise that of a member of the selected swarm. Throws
 * a CliError if there is no member or CONCORDAT_URL is invalid.
 */
export function memberUrlOf({ server }: ServerOptions, session: Session): string {
  if (session.target.context !== undefined) {
    // This throws if the member that the user named, or every member, belongs to another swarm.
    const checked = session.target.address('member');
    return server ?? checked;
  }
  if (server !== undefined) return server;
  const set = session.setting('CONCORDAT_URL');
  if (set === undefined) return session.target.address('member');
  try {
    return httpUrl(set);
  } catch (thrown) {
    throw usageError(`CONCORDAT_URL: ${messageOf(thrown)}`, { cause: thrown });
  }
}

/** A function that adds a command to the CLI. */
export type Register = (program: Command, session: Session) => void;
