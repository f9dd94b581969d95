import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { CLIENT_CHANGE_FILE, type ErrorBody, REFUSED_CHANGE_FILE } from '@concordat/api';
import { fileJson, nativeHash } from '@concordat/crypto';
import { isMissing, replaceFile } from '@concordat/files';
import { errorMessage } from '@concordat/protocol';
import { type Problem, reloader } from '@concordat/service';
import { admittedId, type ClientOperation } from '@concordat/shared-state';
import { checkedRequest } from '../api/state-refusals';

/** An admission or revocation that this member's party has made, and that is not executed yet. */
export interface ClientChange {
  readonly file: string;
  readonly bytes: Buffer;
  /** The id of the client that is revoked, or of the key that is admitted. They differ after a replacement. */
  readonly id: string;
  readonly request: Extract<ClientOperation, { op: 'admit_client' | 'revoke_client' }>;
}

const PROBLEMS_MAX = 8;

function parseChange(file: string, bytes: Buffer): ClientChange {
  const { request } = (fileJson(bytes) ?? {}) as { readonly request?: ClientOperation };
  if (request?.op !== 'admit_client' && request?.op !== 'revoke_client')
    throw new Error('it contains no admit_client or revoke_client request');
  checkedRequest(request);
  const id = request.op === 'revoke_client' ? request.id : admittedId(nativeHash, request);
  return { file, bytes, id, request };
}

/** Reads the changes in CLIENT_CHANGES_DIR, and removes those that are finished (Spec §17.6). */
export class ClientChanges {
  private byFile = new Map<string, ClientChange>();
  private byClient = new Map<string, ClientChange[]>();
  private faults: string[] = [];
  /** A finished change whose file cannot be removed must not be applied or ordered again. */
  private readonly finished = new WeakSet<ClientChange>();
  private readonly refresh: () => void;

  /** Without a directory, there are no changes. */
  constructor(private readonly directory: string) {
    this.refresh = reloader(directory, () => this.load());
  }

  /** Returns the waiting changes of one client, or of all, oldest first. */
  pending(id?: string): readonly ClientChange[] {
    if (this.directory !== '') this.refresh();
    const changes = id === undefined ? [...this.byFile.values()] : (this.byClient.get(id) ?? []);
    return changes.filter((change) => !this.finished.has(change));
  }

  problems(): Problem[] {
    if (this.directory !== '') this.refresh();
    return this.faults
      .slice(0, PROBLEMS_MAX)
      .map((fault) => ({ code: 'client_change_failed', message: `CLIENT_CHANGES_DIR: ${fault}` }));
  }

  /** Returns false if a command has removed the change, or has reused its file name. */
  isOnDisk({ file, bytes }: ClientChange): boolean {
    try {
      return readFileSync(join(this.directory, file)).equals(bytes);
    } catch (error) {
      if (isMissing(error)) return false;
      throw error;
    }
  }

  /** Removes an executed change, or replaces a refused one by its error. Throws if the directory cannot be written. */
  finish(change: ClientChange, error?: ErrorBody['error']): void {
    this.finished.add(change);
    if (!this.isOnDisk(change)) return;
    const path = join(this.directory, change.file);
    if (error !== undefined) {
      const refused = path.replace(/json$/, 'refused');
      const text = JSON.stringify({ request: change.request, error });
      replaceFile(refused, text, { mode: 0o666, temporary: `${refused}.tmp` });
    }
    rmSync(path, { force: true });
    this.byFile.delete(change.file);
  }

  private load(): boolean {
    let names: string[] = [];
    try {
      names = readdirSync(this.directory).sort((a, b) => (parseInt(a, 10) || 0) - (parseInt(b, 10) || 0));
    } catch (error) {
      this.faults = [`cannot be read: ${errorMessage(error)}`];
      if (!isMissing(error)) return false;
    }
    this.faults = [];
    const changes = names.filter((name) => CLIENT_CHANGE_FILE.test(name)).flatMap((file) => this.read(file) ?? []);
    this.byFile = new Map(changes.map((change) => [change.file, change]));
    this.byClient = new Map();
    for (const change of changes) this.byClient.set(change.id, [...(this.byClient.get(change.id) ?? []), change]);
    const isComplete = this.faults.length === 0;
    for (const name of names.filter((each) => REFUSED_CHANGE_FILE.test(each)))
      this.faults.push(`the swarm refused a change: read the reason in ${name}, and delete that file`);
    return isComplete;
  }

  private read(file: string): ClientChange | undefined {
    const known = this.byFile.get(file);
    try {
      const bytes = readFileSync(join(this.directory, file));
      return known?.bytes.equals(bytes) === true ? known : parseChange(file, bytes);
    } catch (error) {
      if (isMissing(error)) return undefined;
      this.faults.push(`${file} cannot be used: ${errorMessage(error)}`);
      return known;
    }
  }
}
