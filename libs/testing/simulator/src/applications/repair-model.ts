import { utf8Bytes, type Hash } from '@concordat/protocol';
import type { RestorePage } from '@concordat/shared-state';
import { sortedEntries, type BoardData, type Prediction, type Task } from './board-model';

export const digestOf = (hash: Hash, text: string): string => hash(utf8Bytes(text)).toHex();

/** The reference model of a board's pause and restore (Spec §19.8, §19.9). */
export class RepairModel {
  /** The revision at which the pause began. */
  pausedAt: number | undefined;
  /** The digest of the page that a restore awaits. */
  awaited: string | undefined;
  private received = '';

  refusalOf(op: 'call_app' | 'query_app'): Prediction | undefined {
    if (this.awaited !== undefined) return { error: 'HALTED', message: 'app_restoring', event: 'halted_by_restore' };
    if (op === 'query_app' || this.pausedAt === undefined) return undefined;
    return { error: 'HALTED', message: 'app_paused', event: 'halted_by_pause' };
  }

  /** `approvedAt` is the revision that an approval names. */
  resume(approvedAt: number | undefined): Prediction {
    if (approvedAt !== undefined && approvedAt < (this.pausedAt ?? Infinity)) return { error: 'CHANGE_REFUSED' };
    this.pausedAt = undefined;
    return { event: 'resumed' };
  }

  restore(digest: string): Prediction {
    this.awaited = digest;
    this.received = '';
    return {};
  }

  /** After a page, all keys up to the last complete line equal the received text. */
  page(hash: Hash, data: BoardData, { text, next }: RestorePage): Prediction {
    if (digestOf(hash, `${next ?? ''}\n${text}`) !== this.awaited) return { error: 'CONFLICT' };
    this.awaited = next;
    this.received += text;
    const lines = [...this.received.matchAll(/(.*)\t(.*)\n/g)].map(([, key = '', json = '']) => ({ key, json }));
    const deletedBefore = sortedEntries(data)
      .map(([key]) => key)
      .filter((key) => next === undefined || key < (lines.at(-1)?.key ?? ''))
      .filter((key) => !lines.some((line) => line.key === key));
    const changed = lines.filter(({ key, json }) => JSON.stringify(data.get(key)) !== json);
    const writes = Object.fromEntries(changed.map(({ key, json }) => [key, JSON.parse(json) as Task | number]));
    return { deletedBefore, writes, event: changed.length + deletedBefore.length > 0 ? 'restored' : undefined };
  }
}
