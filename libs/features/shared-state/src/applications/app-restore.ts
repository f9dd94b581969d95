import { compareKey } from '@concordat/page-tree';
import { utf8Bytes, utf8Length, type Hash } from '@concordat/protocol';
import { BOUNDS } from '../limits';
import { fail, type Failure } from '../results';
import { AppData, type AppParts } from './app-data';
import type { AppRecord, RestoreRecord } from './app-registry';
import { entryOfLine, isAppEntry, pageDigest, storedBytes, type AppEntry } from './restore-pages';
import { APP_BOUNDS, RESTORE_PAGE, type AppOutcomes, type RestoreApp, type RestorePage } from './types';

const LINE_BYTES_MAX = APP_BOUNDS.keyBytes + 1 + APP_BOUNDS.jsonBytes;

const follows = (key: string, earlier: string): boolean => compareKey(utf8Bytes(key), utf8Bytes(earlier)) > 0;

/** Replaces the data of one application, page by page, with data whose digest the operators approved (Spec §19.9). */
export class AppRestore {
  private readonly data: AppData;

  constructor(
    private readonly parts: AppParts,
    private readonly app: AppRecord,
  ) {
    this.data = new AppData(parts, app.name);
  }

  /** Returns a failure if the data would not fit. Pages are not checked again, so a restore can always finish. */
  lackOfRoom({ app, keys, bytes }: RestoreApp): Failure | undefined {
    const { store, apps } = this.parts;
    const max = this.app.quota_bytes;
    if (bytes > max)
      return { ...fail('STATE_FULL', 'restore_exceeds_quota', { app, bytes, max }), limit: 'quota_bytes', max };
    const excess = Math.min(keys, store.keys + keys - store.limits.keys);
    const present = this.data.keysAfter('');
    let replaced = 0;
    while (replaced < excess && present.next().done !== true) replaced++;
    return store.lackOfRoom(bytes - apps.usedBytes(app), keys - replaced);
  }

  /** Begins a restore, which replaces an unfinished one. The data does not change yet. */
  begin(request: RestoreApp): Failure | undefined {
    const { store, apps } = this.parts;
    const refusal = this.lackOfRoom(request);
    if (refusal !== undefined) return refusal;
    const { app, digest, keys, bytes } = request;
    const partial = apps.restores.get(app)?.partial ?? false;
    const cursor = { after: '', rest: '', keys, bytes };
    apps.restores.set(app, { digest, next: digest, partial, revision: ++store.revision, cursor });
    return undefined;
  }

  /** Makes the keys in a page's range equal to the page. If it has too many keys to delete, the page must be repeated. */
  write(hash: Hash, page: RestorePage): AppOutcomes['restore_app_page'] | Failure {
    const { store, apps } = this.parts;
    const { name: app } = this.app;
    const restore = apps.restores.get(app);
    if (restore?.next !== pageDigest(hash, page)) return fail('CONFLICT', 'unexpected_restore_page', { app });
    const read = this.read(restore.cursor, page);
    if (read === undefined) return fail('CONFLICT', 'invalid_restore_page', { app });
    const { entries, cursor } = read;
    const { next = null } = page;
    const others = this.otherKeys(entries, restore.cursor.after, next === null ? undefined : cursor.after);
    this.data.overwrite(others.map((key) => [key, undefined]));
    const isDone = others.length < BOUNDS.keysAtOnce;
    if (isDone) this.data.overwrite(entries.filter(([key, json]) => this.data.get(key) !== json));
    const updated = isDone ? { ...restore, next, cursor } : restore;
    apps.restores.set(app, { ...updated, partial: updated.next !== null, revision: store.revision });
    return { next: updated.next };
  }

  /** Parses a page. Returns undefined if it is malformed, or differs from the approved size. */
  private read(
    from: RestoreRecord['cursor'],
    { text, next }: RestorePage,
  ): { readonly entries: readonly AppEntry[]; readonly cursor: RestoreRecord['cursor'] } | undefined {
    const lines = (from.rest + text).split('\n');
    const rest = lines.pop() ?? '';
    if (lines.length > RESTORE_PAGE.lines || utf8Length(rest) > LINE_BYTES_MAX) return undefined;
    const entries = lines.map(entryOfLine);
    const isSorted = entries.every(([key], index) => follows(key, entries[index - 1]?.[0] ?? from.after));
    if (!isSorted || !entries.every(isAppEntry)) return undefined;
    const keys = from.keys - entries.length;
    const bytes = from.bytes - storedBytes(this.app.name, entries);
    const hasApprovedSize = next === undefined ? keys === 0 && bytes === 0 && rest === '' : keys >= 0 && bytes >= 0;
    const after = entries.at(-1)?.[0] ?? from.after;
    return hasApprovedSize ? { entries, cursor: { after, rest, keys, bytes } } : undefined;
  }

  /** Returns up to 1,000 stored keys after `after`, and up to `last`, that are not among the entries. */
  private otherKeys(entries: readonly AppEntry[], after: string, last: string | undefined): string[] {
    const kept = new Map(entries);
    const others: string[] = [];
    for (const key of this.data.keysAfter(after)) {
      if (others.length === BOUNDS.keysAtOnce || (last !== undefined && follows(key, last))) break;
      if (!kept.has(key)) others.push(key);
    }
    return others;
  }
}
