import { existsSync, statSync } from 'node:fs';
import { type AdmittedClient } from '@concordat/client';
import { clientIdOf } from '@concordat/crypto';
import { isClientId } from '@concordat/shared-state/display-names';
import { cellText, CliError, EXIT, readGenesisFile, readMemberKey, usageError } from '@concordat/tooling';
import { DEFAULTS } from '../discovery/parts';
import { type Session } from '../session';
import { clientKeyFile, type KeyOptions, readKeyFor } from '../state/client-key';
import { type OfflineOptions, withSwarm } from '../state/connection';

/** The ways to specify a client, for help texts. */
export const CLIENT_FORMS = 'party/name, a client id, a key file, or "me"';

/** Whether a command gives a client a right. The name of a revoked client is then a mistake. */
type Purpose = 'grant' | 'refer';

/** A name without its party is never accepted, because any party could admit a client of that name. */
export const isFullName = (text: string): boolean => /^[\w-]{1,63}\/[a-z][a-z0-9-]{0,39}$/.test(text);

/**
 * Returns the client id and file of the user's signing key. If no swarm exists yet, uses the key that a `concordat up`
 * swarm would need. Throws a CliError on failure.
 */
export function ownKey(options: KeyOptions, session: Session): { readonly id: string; readonly file: string } {
  const hasSwarm = options.genesis !== DEFAULTS.genesis || existsSync(options.genesis);
  const scheme = hasSwarm ? readGenesisFile(options.genesis).table.signatureScheme : undefined;
  const file = clientKeyFile(options, scheme ?? 'ed25519', session);
  const key = scheme === undefined ? readMemberKey(file) : readKeyFor(file, scheme);
  return { id: clientIdOf(key), file };
}

export const unknownClient = (text: string): CliError =>
  new CliError(
    EXIT.absent,
    'UNKNOWN_CLIENT',
    `no party has admitted the client ${text}: see \`concordat client list\`.`,
  );

export const isFile = (path: string): boolean => existsSync(path) && !statSync(path).isDirectory();

/** Resolves the clients on a command line. Names are looked up with a verified read. All methods reject with CliErrors. */
export class ClientArguments {
  /** The user's own id, once the command line has named it as `me` or by default. */
  me: string | undefined;

  /** `signer` is the key with which the command will connect. */
  constructor(
    private readonly options: OfflineOptions,
    private readonly session: Session,
    private readonly signer: 'client' | 'operator' = 'client',
  ) {}

  /** Returns the id of a client in one of the CLIENT_FORMS. Errors begin with `flag`. */
  async id(text: string, flag: string, purpose: Purpose): Promise<string> {
    const { options, session } = this;
    if (text === 'me') return this.ownId();
    if (isClientId(text)) return text;
    if (!isFile(text)) {
      if (isFullName(text)) return (await this.named(text, purpose)).id;
      throw usageError(
        `${flag}: '${cellText(text)}' is not a client id, a key file, 'me', or a name in the form party/name.`,
      );
    }
    const { id } = ownKey({ ...options, key: text }, session);
    const namesake = isFullName(text) ? await this.lookUp(text) : null;
    if (namesake !== null && namesake.id !== id)
      throw usageError(
        `${flag}: ${text} is both a client and a file with another key: write ${namesake.id} for the client, or ./${text} for the file.`,
      );
    return id;
  }

  ownId(): string {
    this.me = ownKey(this.options, this.session).id;
    return this.me;
  }

  async ids(texts: readonly string[], flag: string, purpose: Purpose): Promise<string[]> {
    const ids: string[] = [];
    for (const text of texts) ids.push(await this.id(text, flag, purpose));
    return ids;
  }

  /** Returns the client that has a full name now. */
  async named(name: string, purpose: Purpose): Promise<AdmittedClient> {
    const client = await this.lookUp(name);
    if (client === null) throw unknownClient(name);
    if (purpose === 'grant' && client.state !== 'admitted')
      throw new CliError(
        EXIT.no,
        'NOT_ADMITTED',
        `the client ${name} is revoked: its party must first run \`concordat client replace-key\`, or admit a new client.`,
      );
    return client;
  }

  private lookUp(name: string): Promise<AdmittedClient | null> {
    const { options, session } = this;
    return withSwarm(
      options,
      session,
      ({ clients }) => clients.get(name, { timeoutMs: options.timeoutMs }),
      options.out === undefined ? this.signer : 'client',
    );
  }
}
