import { mkdir, mkdtemp, readdir, readFile, rename, rm, rmdir, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { type TicketStore } from '@concordat/client';
import { writableStore } from '@concordat/client/internal';
import { keepOutOfGit, syncFolder } from '@concordat/files';
import { makeFile, replaceFile, systemCode } from '@concordat/tooling';
import { KEEP_MS, type ProxyStore, type RecordId } from './proxy-store';

export const RECORDS_MAX = 5000;
const SENT = 's';
const NOT_SENT = '-';
/** The user may have chosen a directory that has other files. */
const NOTE = /^[0-9a-f]{32}\.last$/;

/** How often an operation is retried that Windows refuses because another process has the file open or is deleting it. */
const BUSY_RETRIES = 40;
const BUSY_PAUSE_MS = 50;

/** Resolves with undefined if another process has removed a file, or has filled a directory, before `work` could. */
async function unlessRaced<T>(work: () => Promise<T>, retries = BUSY_RETRIES): Promise<T | undefined> {
  try {
    return await work();
  } catch (thrown) {
    const code = systemCode(thrown) ?? '';
    if (['ENOENT', 'ENOTEMPTY', 'EEXIST'].includes(code)) return undefined;
    if (retries === 0 || !['EPERM', 'EBUSY'].includes(code)) throw thrown;
    await pause(BUSY_PAUSE_MS);
    return unlessRaced(work, retries - 1);
  }
}

/** Rejects with ENOTEMPTY if `to` has a file. Windows renames onto no directory, so an empty one is removed first. */
async function moveUnlessFilled(from: string, to: string): Promise<void> {
  await rmdir(to).catch((thrown: unknown) => {
    if (systemCode(thrown) !== 'ENOENT') throw thrown;
  });
  await rename(from, to);
}

const changedMs = async (path: string): Promise<number> => (await unlessRaced(() => stat(path)))?.mtimeMs ?? Infinity;
const isOld = (ms: number): boolean => ms < Date.now() - KEEP_MS;

/**
 * A record is the file `calls/<name>/<nonce>`, and a note is `<name>.last`. Processes need no lock: a directory can be
 * renamed only onto an empty one, so a name has at most one nonce.
 */
export class DirectoryStore implements ProxyStore {
  private readonly calls: string;

  private constructor(
    private readonly folder: string,
    readonly results: TicketStore,
    readonly secret: Uint8Array,
  ) {
    this.calls = join(folder, 'calls');
  }

  /** Opens or creates a store. An existing store keeps its secret, which version 0.3.0 chose at random. */
  static async open(folder: string, secret: Uint8Array): Promise<DirectoryStore> {
    const results = await writableStore(folder, 'choose another directory with --store');
    await mkdir(join(folder, 'calls'), { recursive: true, mode: 0o700 });
    keepOutOfGit(folder, ['secret']);
    const file = join(folder, 'secret');
    if ((await unlessRaced(() => stat(file))) === undefined) makeFile(file, secret);
    return new DirectoryStore(folder, results, await readFile(file));
  }

  async read(name: string): ReturnType<ProxyStore['read']> {
    const nonce = (await unlessRaced(() => readdir(join(this.calls, name))))?.[0];
    if (nonce === undefined) return undefined;
    const state = await unlessRaced(() => readFile(join(this.calls, name, nonce), 'utf8'));
    return state === undefined ? undefined : { nonce, isSent: state === SENT };
  }

  async checkRoom(): Promise<void> {
    if ((await readdir(this.calls)).length >= RECORDS_MAX)
      throw new RangeError(
        `the limit of ${RECORDS_MAX} calls without a delivered result is reached: the user must delete old entries in ${this.calls}`,
      );
  }

  async add({ name, nonce }: RecordId): Promise<void> {
    const draft = await mkdtemp(join(this.calls, '.draft-'));
    try {
      makeFile(join(draft, nonce), NOT_SENT);
      await unlessRaced(() => moveUnlessFilled(draft, join(this.calls, name)));
      syncFolder(this.calls);
    } finally {
      await rm(draft, { recursive: true, force: true });
    }
  }

  async markSent({ name, nonce }: RecordId, isSent: boolean): Promise<void> {
    await unlessRaced(() => writeFile(join(this.calls, name, nonce), isSent ? SENT : NOT_SENT, { flag: 'r+' }));
  }

  async remove({ name, nonce }: RecordId): Promise<void> {
    await unlessRaced(() => rm(join(this.calls, name, nonce), { force: true }));
    await unlessRaced(() => rmdir(join(this.calls, name)));
    syncFolder(this.calls);
  }

  async note(name: string): Promise<string> {
    return (await unlessRaced(() => readFile(join(this.folder, `${name}.last`), 'utf8'))) ?? '';
  }

  async setNote(name: string, text: string): Promise<void> {
    const file = join(this.folder, `${name}.last`);
    if (text === '') await rm(file, { force: true });
    else replaceFile(file, text);
  }

  async prune(): Promise<void> {
    const records: (RecordId & { readonly ms: number })[] = [];
    for (const name of (await readdir(this.calls)).filter((each) => /^([0-9a-f]{32}$|\.draft-)/.test(each)))
      for (const nonce of (await unlessRaced(() => readdir(join(this.calls, name)))) ?? [])
        records.push({ name, nonce, ms: await changedMs(join(this.calls, name, nonce)) });
    for (const record of records.sort((a, b) => b.ms - a.ms).slice(RECORDS_MAX / 2))
      if (isOld(record.ms)) await this.remove(record);
    for (const name of (await readdir(this.folder)).filter((each) => NOTE.test(each)))
      if (isOld(await changedMs(join(this.folder, name)))) await rm(join(this.folder, name), { force: true });
  }
}
