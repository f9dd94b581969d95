import { createHmac, randomBytes } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { DAY_MS } from '@concordat/protocol';
import { nodeFileSystem } from '@concordat/storage';
import { makeFile, replaceFile, systemCode } from '@concordat/tooling';

/** The time after a response during which a cancellation may still be on its way. */
export const CONFIRM_MS = 1000;
export const RECORDS_MAX = 5000;
const KEEP_MS = 30 * DAY_MS;
const POLL_MS = 20;
const SENT = 's';
const NOT_SENT = '-';

/** Returns undefined if another process has removed a file, or has filled a directory, before `work` could. */
function unlessRaced<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch (thrown) {
    if (['ENOENT', 'ENOTEMPTY', 'EEXIST'].includes(systemCode(thrown) ?? '')) return undefined;
    throw thrown;
  }
}

/**
 * A call whose result has not been delivered: the file `<call>/<nonce>`, whose path is also the ticket key. Processes
 * need no lock. A directory can be renamed only onto an empty one, so a call has at most one nonce. A process deletes
 * only the nonce that it has used, so it cannot delete the record of a later call.
 */
export class CallRecord {
  readonly key: string;
  private readonly file: string;

  constructor(
    private readonly folder: string,
    private readonly call: string,
    private readonly nonce: string,
  ) {
    this.key = `mcp/${call}/${nonce}`;
    this.file = join(folder, call, nonce);
  }

  /** Records that the result was not delivered, unless the call already has a newer record. */
  keep(): void {
    const draft = mkdtempSync(join(this.folder, '.draft-'));
    try {
      makeFile(join(draft, this.nonce), NOT_SENT);
      unlessRaced(() => renameSync(draft, join(this.folder, this.call)));
      nodeFileSystem.syncFolder(this.folder);
    } finally {
      rmSync(draft, { recursive: true, force: true });
    }
    this.markSent(false);
  }

  /** Tells other processes whether the record is about to be released. Also postpones the record's expiry. */
  markSent(isSent: boolean): void {
    unlessRaced(() => writeFileSync(this.file, isSent ? SENT : NOT_SENT, { flag: 'r+' }));
  }

  /** Prepares the record for a retry. Resolves with false if the record has been released. */
  async resume(): Promise<boolean> {
    // If the process that sent the result does not release the record in time, the delivery is in doubt.
    for (let waitedMs = 0; waitedMs <= 2 * CONFIRM_MS; waitedMs += POLL_MS) {
      const state = unlessRaced(() => readFileSync(this.file, 'utf8'));
      if (state === undefined) return false;
      if (state !== SENT) break;
      await pause(POLL_MS);
    }
    this.markSent(false);
    return true;
  }

  /** Records that the result was delivered, so that an identical call gets a new ticket. */
  release(): void {
    rmSync(this.file, { force: true });
    unlessRaced(() => rmdirSync(join(this.folder, this.call)));
    nodeFileSystem.syncFolder(this.folder);
  }
}

/** The proxy's own files in the directory of its ticket store. Any number of proxies may share them. */
export class CallRecords {
  /** Identifies the server. The hash has a secret key, so that readers cannot test guesses of a password with it. */
  readonly fingerprint: string;
  private readonly calls: string;
  private readonly lastRun: string;
  private readonly secret: Buffer;
  private prunedMs = -Infinity;

  constructor(
    private readonly folder: string,
    serverIdentity: string,
    private readonly environment?: string,
  ) {
    this.calls = join(folder, 'calls');
    mkdirSync(this.calls, { recursive: true, mode: 0o700 });
    const secret = join(folder, 'secret');
    makeFile(secret, randomBytes(32));
    this.secret = readFileSync(secret);
    this.fingerprint = this.keyedHash(serverIdentity);
    this.lastRun = join(folder, `${this.fingerprint}.last`);
  }

  /** Returns the record of the call with this hash in this environment, and creates it if the call is not a retry. */
  async open(call: string): Promise<CallRecord> {
    if (performance.now() - this.prunedMs > DAY_MS) this.prune();
    const name = this.nameOf(call);
    for (;;) {
      const nonce = unlessRaced(() => readdirSync(join(this.calls, name)))?.[0];
      const record = new CallRecord(this.calls, name, nonce ?? randomBytes(8).toString('hex'));
      if (nonce === undefined) this.create(record);
      if (await record.resume()) return record;
      await pause(POLL_MS);
    }
  }

  /** Returns the call's undelivered run in another environment, unless this environment has a record of its own. */
  async runElsewhere(call: string): Promise<{ readonly record: CallRecord; readonly ticket: number } | undefined> {
    const last = unlessRaced(() => readFileSync(join(this.folder, `${call}.last`), 'utf8'));
    if (last === undefined || existsSync(join(this.calls, this.nameOf(call)))) return undefined;
    const [, name = '', nonce = '', ticket] = last.split('/');
    const record = new CallRecord(this.calls, name, nonce);
    return (await record.resume()) ? { record, ticket: Number(ticket) } : undefined;
  }

  markRun(call: string, { key }: CallRecord, ticket: number): void {
    if (this.environment !== undefined) replaceFile(join(this.folder, `${call}.last`), `${key}/${ticket}`);
    replaceFile(this.lastRun, key);
  }

  /** Returns true if another protected call has reached the server after this one. */
  isOvertaken({ key }: CallRecord): boolean {
    return unlessRaced(() => readFileSync(this.lastRun, 'utf8')) !== key;
  }

  private nameOf(call: string): string {
    return this.environment === undefined ? call : this.keyedHash(call + this.environment);
  }

  private keyedHash(text: string): string {
    return createHmac('sha256', this.secret).update(text).digest('hex').slice(0, 32);
  }

  private create(record: CallRecord): void {
    if (readdirSync(this.calls).length >= RECORDS_MAX)
      throw new RangeError(
        `the limit of ${RECORDS_MAX} calls without a delivered result is reached: the user must delete old entries in ${this.calls}`,
      );
    record.keep();
  }

  /** Deletes unused records and old results. An interrupted run keeps its file, which shows that it had begun. */
  private prune(): void {
    const isOld = (path: string): boolean => unlessRaced(() => statSync(path).mtimeMs < Date.now() - KEEP_MS) === true;
    for (const call of readdirSync(this.calls))
      for (const nonce of unlessRaced(() => readdirSync(join(this.calls, call))) ?? [])
        if (isOld(join(this.calls, call, nonce))) new CallRecord(this.calls, call, nonce).release();
    for (const file of readdirSync(this.folder).map((name) => join(this.folder, name))) {
      if (!/(-\d+\.json|\.last)$/.test(file) || !isOld(file)) continue;
      rmSync(file.replace(/json$/, 'begun'), { force: true });
      rmSync(file, { force: true });
    }
    this.prunedMs = performance.now();
  }
}
