import { createHmac } from 'node:crypto';
import { statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { LastingConnection } from '@concordat/agent-tools';
import { connect, type ConnectOptions } from '@concordat/client';
import { type CommandOf } from '@concordat/client/internal';
import { clientIdOf, type StoredKey } from '@concordat/crypto';
import { genesisToJson, invariant } from '@concordat/protocol';
import { CliError, messageOf, readGenesisFile, readMemberKey } from '@concordat/tooling';
import { type Command } from 'commander';
import { connectionOptions } from '../arguments/connection-options';
import { brokerOf } from '../discovery/broker';
import { type Session } from '../session';
import { type LinkOf, ticketLinks } from '../ticket/links';
import { KEY_SETTING, keyForScheme } from './client-key';
import { reachOf, type StateOptions } from './connection';
import { sameSwarmCommand, swarmOptions } from './same-swarm';
import { type OwnKey, ServerIdentity } from './server-identity';

/**
 * The swarm connection of `concordat mcp` and `concordat hook`. Both must keep running while the swarm is down or does
 * not exist yet.
 */
export interface ServerConnection {
  readonly swarm: LastingConnection;
  /** Returns the options that make another command use the same swarm, from any directory. */
  readonly swarmOptions: () => readonly string[];
  /** Returns a secret that depends only on the client's key. Call it after the swarm has been found. */
  readonly secret: () => Uint8Array;
  /**
   * The client id. Undefined if no key was specified and no genesis was found, because a server has its own key for each
   * swarm.
   */
  readonly id: string | undefined;
  readonly linkOf: LinkOf;
  readonly commandOf: CommandOf;
}

/** Adds the connection options and `--key`. */
export const serverOptions = (command: Command): Command =>
  connectionOptions(
    command.option(
      '--key <file>',
      "file with the private signing key (default: the key of an admitted client's --context, or a key that the server creates)",
    ),
  );

/** Returns a string that changes when the file changes, or an empty string if the file does not exist. */
function fileVersion(path: string): string {
  try {
    const { ino, mtimeMs } = statSync(path);
    return `${ino}/${mtimeMs}`;
  } catch {
    return '';
  }
}

/** Resolves the swarm that a command line refers to. It can be called repeatedly. */
class Locator {
  key: StoredKey | undefined;
  private keyFile: string | undefined;
  private genesisFile: string | undefined;

  /**
   * Throws a CliError if the specified key cannot be used. The key is read only once, because it may come from a pipe.
   */
  constructor(
    private readonly command: Command,
    private readonly aim: () => Promise<void>,
    private readonly session: Session,
    private readonly ownKey: OwnKey,
  ) {
    this.genesisFile = command.opts<Partial<StateOptions>>().genesis;
    this.keyFile = command.opts<StateOptions>().key;
    this.key = this.keyFile === undefined ? undefined : readMemberKey(this.keyFile);
  }

  async locate(): Promise<ConnectOptions> {
    // Restore the user's `--genesis` value. `aim` runs swarm discovery, which fills in a default for this option. The
    // next discovery would mistake that default for the user's choice.
    this.command.setOptionValue('genesis', this.genesisFile);
    await this.aim();
    const options = this.command.opts<StateOptions>();
    const genesis = readGenesisFile(options.genesis);
    // Keep using this swarm from now on, even if another swarm later becomes the only running one.
    this.genesisFile = options.genesis;
    const scheme = genesis.table.signatureScheme;
    const ownFile = this.ownKey(new ServerIdentity(this.session, options.genesis, genesis), options.key !== undefined);
    if (ownFile !== undefined && options.key === undefined) {
      this.keyFile = ownFile;
      this.key = readMemberKey(ownFile);
    }
    invariant(this.key !== undefined && this.keyFile !== undefined, 'a server without --key has its own key');
    const { privateKey, clientId } = keyForScheme(this.key, this.keyFile, scheme);
    const reach = await reachOf(options, this.session, brokerOf);
    return { ...reach, genesis: genesisToJson(genesis), privateKey, clientId };
  }

  commands(): CommandOf {
    const options = { ...this.command.opts<StateOptions>(), genesis: this.genesisFile ?? '' };
    return sameSwarmCommand(options, this.session, this.keyFile);
  }

  swarmOptions(): readonly string[] {
    return swarmOptions({ ...this.command.opts<StateOptions>(), genesis: this.genesisFile ?? '' }, this.session);
  }

  secret(): Uint8Array {
    if (this.key === undefined) throw new Error('the client has no key yet, because the swarm has not been found');
    return createHmac('sha256', this.key.privateKey).update('concordat.mcp-proxy.fingerprint.v1').digest();
  }

  version(): string {
    const { genesisFile } = this;
    if (genesisFile === undefined) return '';
    return [genesisFile, join(dirname(genesisFile), 'addresses.json')].map(fileVersion).join();
  }
}

/**
 * Prepares a server's connection without waiting for the swarm. `aim` is the function that `deferSwarm` returned. If
 * the swarm cannot be found, only prints an error. Rejects with a CliError if the specified key cannot be used.
 */
export async function openServerConnection(
  command: Command,
  aim: () => Promise<void>,
  session: Session,
  ownKey: OwnKey,
): Promise<ServerConnection> {
  if (command.opts<StateOptions>().key === undefined && session.env[KEY_SETTING])
    session.output.warning(`${KEY_SETTING} may name your own key, so this server does not use it: pass --key instead.`);
  const locator = new Locator(command, aim, session, ownKey);
  await locator.locate().catch((thrown: unknown) => {
    const code = thrown instanceof CliError ? thrown.code : 'INTERNAL';
    session.output.failure({ code, message: `${messageOf(thrown)} Each call that needs the swarm will try again.` });
  });
  return {
    swarm: new LastingConnection({ locate: () => locator.locate(), version: () => locator.version(), connect }),
    swarmOptions: () => locator.swarmOptions(),
    secret: () => locator.secret(),
    id: locator.key && clientIdOf(locator.key),
    commandOf: (words, signer) => locator.commands()(words, signer),
    linkOf: ticketLinks(command.opts<StateOptions>(), session),
  };
}
