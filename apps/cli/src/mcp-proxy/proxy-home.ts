import { existsSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { type SwarmTickets } from '@concordat/client';
import { ensureLocalPolicy, localIdentity, readLocalSwarm } from '@concordat/client/internal';
import { configFolder, nativeHash } from '@concordat/crypto';
import { type Genesis, genesisToJson, swarmId } from '@concordat/protocol';
import { commandLine, OPERATOR_KEY, usageError } from '@concordat/tooling';
import { realPath } from '../discovery/known-swarms';
import { type Session } from '../session';
import { stateFolder } from '../state-folder';

/** Returns the first argument that is the path of `folder` or of a directory above it. */
export function argumentAbove(args: readonly string[], folder: string, home = '~'): string | undefined {
  const paths = args.map((each) => each.replace(/^--?[\w-]+=/, '').replace(/^~(?=\/|$)/, () => home));
  return paths.find((path) => path !== '' && join(realPath(folder), sep).startsWith(join(realPath(path), sep)));
}

/** The directory of the proxy's key and store. It depends on the swarm, and never on the working directory. */
export class ProxyHome {
  storeFolder = '';
  private folder: string | undefined;
  private localFolder: string | undefined;
  private creating: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly session: Session,
    private readonly serverArgs: readonly string[],
    private readonly log: (message: string) => void,
  ) {}

  /** Selects the directory for a swarm that was found, and returns the path of the proxy's own key. */
  open(genesisFile: string, genesis: Genesis): string {
    const { env, target } = this.session;
    const beside = dirname(realPath(genesisFile));
    this.localFolder = target.context === undefined && existsSync(join(beside, OPERATOR_KEY)) ? beside : undefined;
    const state = stateFolder(env);
    const folder = this.localFolder ?? (state && join(state, swarmId(nativeHash, genesis).slice(0, 16)));
    if (folder === undefined)
      throw usageError('the proxy has no directory for its key and store: set HOME or XDG_STATE_HOME.');
    const { keyFile, storeFolder } = localIdentity({ folder, genesis: genesisToJson(genesis) }, 'mcp');
    if (storeFolder !== this.storeFolder) {
      this.log(`the proxy keeps its own key and its results in ${dirname(keyFile)}`);
      this.folder = folder;
      this.warnIfExposed(this.serverArgs);
    }
    this.storeFolder = storeFolder;
    return keyFile;
  }

  /** Creates one policy at a time, so that concurrent calls announce it once. */
  async ensurePolicy(tickets: SwarmTickets, kind: string, timeoutMs: number): Promise<void> {
    const folder = this.localFolder;
    if (folder === undefined || !existsSync(join(folder, 'addresses.json'))) return;
    const created = this.creating.then(() => ensureLocalPolicy(readLocalSwarm(folder), tickets, kind, { timeoutMs }));
    this.creating = created.catch(() => undefined);
    const message = await created;
    if (message !== undefined) this.log(message);
  }

  voteCommand(ticket: number): string {
    const vote = ['ticket', 'vote', String(ticket), 'approve'];
    return this.localFolder === undefined
      ? this.session.target.commandLine(...vote)
      : commandLine(...vote, '--swarm', this.localFolder);
  }

  /** Warns if one of the paths that the server receives contains keys. */
  warnIfExposed(paths: readonly string[]): void {
    const { env } = this.session;
    for (const keys of [this.folder, configFolder(env)].filter((each) => each !== undefined)) {
      const path = argumentAbove(paths, keys, env['HOME']);
      if (path !== undefined)
        this.log(
          `warning: the server is given the directory ${path}, which contains the keys in ${keys}. A model that can ` +
            'use those keys can approve its own calls: give the server a directory without them.',
        );
    }
  }
}
