import { dirname } from 'node:path';
import { contextAccess, type NamedContext, readContext } from '@concordat/client/internal';
import { nativeHash } from '@concordat/crypto';
import { type Genesis, swarmId } from '@concordat/protocol';
import { type ContextRoute, isProvisionedDir } from '@concordat/provisioning';
import { resolving, usageError } from '@concordat/tooling';
import { type Command } from 'commander';
import { contextFlagOf, selectionOf } from '../../contexts/selection';
import { type Session, tokenOf } from '../../session';

/**
 * What the selected context adds to a command that manages clients. The context is read only if the command needs it.
 * Each method throws a CliError if it is unusable.
 */
export class SponsorContext {
  constructor(
    private readonly command: Command,
    private readonly session: Session,
  ) {}

  /** Returns the directory of `concordat setup provision` that contains the context's genesis. */
  provisionedDir(): string | undefined {
    const context = this.read();
    const dir = context && dirname(dirname(context.genesis));
    return dir !== undefined && isProvisionedDir(dir) ? dir : undefined;
  }

  /** Returns the context's addresses and token, if it is a context of this swarm. */
  readonly routeTo = (genesis: Genesis): ContextRoute | undefined => {
    const context = this.read();
    if (context?.swarmId !== swarmId(nativeHash, genesis) || context.servers.length === 0) return undefined;
    const { ca, token } = resolving(() => contextAccess({ ...context, members: [] }, tokenOf(this.session)));
    return { servers: context.servers, ca, ...(token !== undefined && { token }) };
  };

  /** Throws if `--context` names another swarm than that of the directory. */
  check(genesis: Genesis, dir: string): void {
    const name = contextFlagOf(this.command);
    if (name !== undefined && this.read()?.swarmId !== swarmId(nativeHash, genesis))
      throw usageError(
        `the context ${name} is not one of the swarm in ${dir}: pass that swarm's --dir, or remove --context.`,
      );
  }

  private read(): NamedContext | undefined {
    const { env } = this.session;
    const selection = selectionOf(this.command, env);
    return selection && resolving(() => readContext(selection.name, env));
  }
}
