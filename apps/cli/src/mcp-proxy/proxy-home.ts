import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type SwarmTickets } from '@concordat/client';
import { ensureLocalPolicy, readLocalSwarm } from '@concordat/client/internal';
import { configFolder, expandHome } from '@concordat/crypto';
import { commandLine, isWithin } from '@concordat/tooling';
import { type Session } from '../session';
import { type ServerIdentity } from '../state/server-identity';

/** A refused call is sent again only within `receipt_ms`, and many rate limits ask for a pause of a minute. */
const HTTP_RECEIPT_MS = 5 * 60_000;

/** Returns the first argument that is the path of `folder` or of a directory above it. */
export function argumentAbove(args: readonly string[], folder: string, env: Session['env']): string | undefined {
  const paths = args.map((each) => expandHome(each.replace(/^--?[\w-]+=/, ''), env) ?? '');
  return paths.find((path) => path !== '' && isWithin(folder, path));
}

/** The directory of the proxy's key and store. It depends on the swarm, and never on the working directory. */
export class ProxyHome {
  storeFolder = '';
  private folder: string | undefined;
  private localFolder: string | undefined;
  private isAdmitted = false;
  private creating: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly session: Session,
    private readonly serverArgs: readonly string[],
    private readonly log: (message: string) => void,
  ) {}

  /**
   * Selects the directory for a swarm that was found, and returns the path of the proxy's key. A proxy that was given
   * both a key and a store needs no directory, and so runs on a read-only disk.
   */
  open(identity: ServerIdentity, needs: { readonly key: boolean; readonly store: boolean }): string | undefined {
    const admitted = identity.admittedKey();
    this.localFolder = identity.localFolder;
    this.isAdmitted = admitted !== undefined;
    if (!needs.store && (!needs.key || admitted !== undefined)) {
      this.folder = this.localFolder;
      this.warnIfExposed(this.serverArgs);
      return admitted;
    }
    const { folder, keyFile, storeFolder } = identity.ownFiles('mcp', '--key and --store');
    if (storeFolder !== this.storeFolder) {
      this.log(
        `the proxy keeps ${admitted === undefined ? 'its own key and ' : ''}its default store in ${dirname(keyFile)}`,
      );
      this.folder = folder;
      this.warnIfExposed(this.serverArgs);
    }
    this.storeFolder = storeFolder;
    return admitted ?? keyFile;
  }

  /** Creates one policy at a time, so that concurrent calls announce it once. */
  async ensurePolicy(tickets: SwarmTickets, kind: string, timeoutMs: number, isHttp: boolean): Promise<void> {
    const folder = this.localFolder;
    if (folder === undefined || !existsSync(join(folder, 'addresses.json'))) return;
    const terms = isHttp ? { receipt_ms: HTTP_RECEIPT_MS } : {};
    const created = this.creating.then(() =>
      ensureLocalPolicy(readLocalSwarm(folder), tickets, kind, { timeoutMs }, terms),
    );
    this.creating = created.catch(() => undefined);
    const message = await created;
    if (message !== undefined) this.log(message);
  }

  /** `swarmOptions` select a swarm that is not local. */
  voteCommand(ticket: number, swarmOptions: readonly string[]): string {
    // An approver must not vote with the proxy's own key.
    const remote = this.isAdmitted ? [] : swarmOptions;
    const swarm = this.localFolder === undefined ? remote : ['--swarm', this.localFolder];
    return commandLine('ticket', 'vote', String(ticket), 'approve', ...swarm);
  }

  /** Warns if one of the paths that the server receives contains keys. */
  warnIfExposed(paths: readonly string[]): void {
    const { env, target } = this.session;
    const key = target.context?.key;
    for (const keys of [this.folder, key && dirname(key), configFolder(env)].filter((each) => each !== undefined)) {
      const path = argumentAbove(paths, keys, env);
      if (path !== undefined)
        this.log(
          `warning: the server is given the directory ${path}, which contains the keys in ${keys}. A model that can ` +
            'use those keys can approve its own calls: give the server a directory without them.',
        );
    }
  }
}
