import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { localIdentity, MOVE_STATE } from '@concordat/client/internal';
import { KeyFileError, nativeHash, readKeyFile, stateFolder, userKeyFile } from '@concordat/crypto';
import { equalBytes, type Genesis, genesisToJson, originId, swarmId, unlessError } from '@concordat/protocol';
import { OPERATOR_KEY, realPath, usageError } from '@concordat/tooling';
import { type Session } from '../session';

// A model decides what the MCP server, the proxy and the hook sign. They therefore never sign with a person's key,
// unless `--key` names it.

/** Each server has its own key, so that a right of one, such as a vote, is no right of the others. */
export type ServerRole = 'agent' | 'hook' | 'mcp';

/** A successor uses the directory of the first swarm, unless version 0.3.0 has created one for a later swarm. */
function swarmFolder(state: string, genesis: Genesis): string {
  const folderOf = (id: string): string => join(state, id.slice(0, 16));
  const later = [swarmId(nativeHash, genesis), genesis.predecessor?.swarmId ?? []].flat().map(folderOf);
  return later.find((each) => existsSync(join(each, 'approvals', 'mcp'))) ?? folderOf(originId(nativeHash, genesis));
}

const publicKeyIn = (file: string | undefined): Uint8Array | undefined =>
  file === undefined ? undefined : unlessError(KeyFileError, () => readKeyFile(file).publicKey);

/** The key and the directory of a server. They depend on the swarm, and never on the working directory. */
export class ServerIdentity {
  /** The directory of a local swarm. */
  readonly localFolder: string | undefined;

  constructor(
    private readonly session: Pick<Session, 'env' | 'target'>,
    genesisFile: string,
    private readonly genesis: Genesis,
  ) {
    const beside = dirname(realPath(genesisFile));
    const isLocal = session.target.context === undefined && existsSync(join(beside, OPERATOR_KEY));
    this.localFolder = isLocal ? beside : undefined;
  }

  /**
   * Returns the key of a context that was written for one admitted client, and was selected for this server. The key of
   * the current context is the user's, and that of any other context may be an approver's.
   */
  admittedKey(): string | undefined {
    const { env, target } = this.session;
    if (target.context === undefined || target.isCurrentContext) return undefined;
    const { members = [], key, accessKey = key, operatorKey } = target.context;
    if (members.length === 0 || accessKey !== key || operatorKey !== undefined) return undefined;
    const { operators, signatureScheme } = this.genesis.table;
    const own = publicKeyIn(key);
    const personal = [publicKeyIn(userKeyFile(env, signatureScheme)) ?? [], operators].flat();
    return own !== undefined && personal.some((each) => equalBytes(each, own)) ? undefined : key;
  }

  /** Returns the server's own files, and creates its key if necessary. `flags` are the options that replace them. */
  ownFiles(role: ServerRole, flags: string): Readonly<Record<'folder' | 'keyFile' | 'storeFolder', string>> {
    const state = stateFolder(this.session.env);
    const folder = this.localFolder ?? (state && swarmFolder(state, this.genesis));
    if (folder === undefined)
      throw usageError(`there is no directory for this server's files: pass ${flags}, or set HOME or XDG_STATE_HOME.`);
    const remedy = `pass ${flags}${this.localFolder === undefined ? `, or ${MOVE_STATE}` : ''}.`;
    return { folder, ...localIdentity({ folder, genesis: genesisToJson(this.genesis) }, role, remedy) };
  }
}

/** Returns the key file of a server. It is undefined only if `hasKey`, which is true if `--key` names one. */
export type OwnKey = (identity: ServerIdentity, hasKey: boolean) => string | undefined;

/** Selects the key of a server that keeps no other files. */
export const ownKeyOf =
  (role: ServerRole): OwnKey =>
  (identity, hasKey) =>
    hasKey ? undefined : (identity.admittedKey() ?? identity.ownFiles(role, '--key').keyFile);
