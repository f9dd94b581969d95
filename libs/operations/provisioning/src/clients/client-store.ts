import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { CLIENT_CHANGE_FILE, REFUSED_CHANGE_FILE } from '@concordat/api';
import { nativeHash } from '@concordat/crypto';
import { CLIENT_CHANGES, CLIENT_RECORDS } from '@concordat/local-swarm';
import { type AdmitClient, admittedId } from '@concordat/shared-state';
import { messageOf, systemCode, usageError } from '@concordat/tooling';
import { type Files, jsonText } from '../files';
import { idOf } from './admission';

/** A request that the member applies locally at once, and orders when it has a quorum. */
export type ClientChange = AdmitClient | { readonly op: 'revoke_client'; readonly id: string };

/** A change that the member has not seen executed. It has an error if the swarm has refused it. */
export interface QueuedChange {
  readonly file: string;
  /** The id of the client that the change concerns. */
  readonly id: string;
  readonly request: ClientChange;
  readonly error?: { readonly code: string; readonly message: string };
}

/** What a party remembers of a client, so that it can revoke the client by name without a quorum. */
export interface ClientRecord {
  readonly swarm_id: string;
  readonly admission: AdmitClient;
  /** True if the client signs with another key, and uses the admitted key only to prove access. */
  readonly access_only?: boolean;
  /** Present if the party has issued only one of a token and an nkey. A new key gets the same. */
  readonly only?: 'token' | 'nkey' | undefined;
  readonly revoked?: boolean;
  /** Present if the admission's key has replaced an earlier one: the client's id, and the revision of that change. */
  readonly replaced?: { readonly client_id: string; readonly revision: number };
  /** True if the client has lost its token and nkey with its key, and so gets new ones with a new key. */
  readonly needs_token?: boolean;
}

/** Returns the id of a record's client. */
export const clientIdIn = ({ replaced, admission }: ClientRecord): string => replaced?.client_id ?? idOf(admission);

const namesIn = (dir: string): string[] => (existsSync(dir) ? readdirSync(dir) : []);

/** The member can remove a file at any time, so a missing file is no error. */
function readIfPresent(file: string, field: string): unknown {
  try {
    const value = JSON.parse(readFileSync(file, 'utf8')) as Readonly<Record<string, unknown>>;
    if (typeof value[field] !== 'object' || value[field] === null) throw new Error(`it has no "${field}"`);
    return value;
  } catch (thrown) {
    const code = systemCode(thrown);
    if (code === 'ENOENT') return undefined;
    const advice = code === undefined ? 'repair or delete it' : 'check its permissions and its disk';
    throw usageError(`${file} cannot be read (${code ?? messageOf(thrown)}): ${advice}.`);
  }
}

/** The files about clients in a member's directory. Change them only while the directory is locked. */
export class ClientStore {
  private readonly queue: string;
  private readonly recordsDir: string;

  constructor(
    private readonly files: Files,
    memberDir: string,
  ) {
    this.queue = join(memberDir, CLIENT_CHANGES);
    this.recordsDir = join(memberDir, CLIENT_RECORDS);
  }

  record(name: string): ClientRecord | undefined {
    return readIfPresent(this.recordFile(name), 'admission') as ClientRecord | undefined;
  }

  records(): ClientRecord[] {
    const files = namesIn(this.recordsDir).filter((file) => file.endsWith('.json'));
    return files.flatMap((file) => this.record(basename(file, '.json')) ?? []);
  }

  /** Replaces or removes the record of a name. */
  save(name: string, record: ClientRecord | undefined): void {
    if (record === undefined) rmSync(this.recordFile(name), { force: true });
    else this.files.keep(this.recordFile(name), jsonText(record));
  }

  /** Returns the waiting and the refused changes, oldest first. */
  changes(): QueuedChange[] {
    return this.changeFiles().flatMap((name) => {
      const file = join(this.queue, name);
      const change = readIfPresent(file, 'request') as Pick<QueuedChange, 'request' | 'error'> | undefined;
      if (change === undefined) return [];
      const { request } = change;
      return { ...change, file, id: request.op === 'revoke_client' ? request.id : this.clientOf(request) };
    });
  }

  enqueue(request: ClientChange): void {
    // The time keeps the number of a deleted file from being used again while the member still orders that file.
    const number = Math.max(Date.now(), parseInt(this.changeFiles().at(-1) ?? '0', 10) + 1);
    this.files.write(join(this.queue, `${number}.json`), jsonText({ request }));
  }

  /** Removes a client's queued changes of one kind. */
  discard(id: string, op: ClientChange['op']): void {
    for (const change of this.changes())
      if (change.id === id && change.request.op === op) rmSync(change.file, { force: true });
  }

  private clientOf(admission: AdmitClient): string {
    const record = this.record(admission.name);
    return record?.admission.key === admission.key ? clientIdIn(record) : admittedId(nativeHash, admission);
  }

  private changeFiles(): string[] {
    return namesIn(this.queue)
      .filter((name) => CLIENT_CHANGE_FILE.test(name) || REFUSED_CHANGE_FILE.test(name))
      .sort((a, b) => parseInt(a, 10) - parseInt(b, 10));
  }

  private recordFile(name: string): string {
    return join(this.recordsDir, `${name}.json`);
  }
}
