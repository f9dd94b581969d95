import { DAY_MS } from '@concordat/protocol';
import type { Policy, Ticket } from '@concordat/shared-state';
import { isOpen } from '../tickets';
import type { Census } from './census';

/** A ticket that members must still know, whole or as the record of its key. */
export interface Known {
  /** The last version of the whole ticket. */
  ticket: Ticket;
  readonly account: string;
  /** The longest periods that the ticket's kind has had since its request. */
  keepMs: number;
  rememberMs: number;
  /** The log time of the ticket's end, and the longest time without a write since then. */
  endedAt: number;
  gapMs: number;
  /** The life of the record when the ticket shrank. Absent for a whole ticket. */
  firstLifeMs?: number;
}

/** Members read the age clock at this interval, so they miss a shorter gap, and may add this much to a longer one. */
const READING_MS = 60_000;
/** Members round the life of a record up to seconds. */
const ROUNDING_MS = 1000;

export const hasRun = ({ state }: Ticket): boolean => state === 'done' || state === 'failed';
export const isRejected = ({ votes }: Ticket): boolean => votes.some(({ approve }) => !approve);
export const isShrunk = ({ firstLifeMs }: Known): boolean => firstLifeMs !== undefined;
export const lifeOf = ({ keepMs, rememberMs }: Known): number => Math.max(keepMs, rememberMs);

const periodsIn = ({ keep_ms: keepMs, remember_ms: rememberMs }: Policy): Pick<Known, 'keepMs' | 'rememberMs'> => ({
  keepMs,
  rememberMs: rememberMs ?? (keepMs < 30 * DAY_MS ? 0 : 400 * DAY_MS),
});

/** The reference model of the tickets and ticket keys that members must remember (Spec §15.11). */
export class TicketMemory {
  /** The known tickets by id, in ascending order. */
  readonly all = new Map<number, Known>();
  /** The log time of the first write under protocol 5, which indexes the tickets that ended before it. */
  indexedAt: number | undefined;
  /** True after the first write under protocol 6, which indexes the earlier rejections. */
  hasRejectionIndex = false;
  private readonly idsByKey = new Map<string, number>();
  private readonly reusable = new Set<string>();
  private lastWrite = Infinity;

  /** The tickets in the index of actions, oldest first. */
  get runs(): Known[] {
    return this.indexedAt === undefined ? [] : [...this.all.values()].filter(({ ticket }) => hasRun(ticket));
  }

  /** Returns the newest ticket of a key, unless members may have forgotten it. */
  holderOf({ kind, key }: Pick<Ticket, 'kind' | 'key'>): Known | undefined {
    return this.all.get(this.idsByKey.get(`${kind}/${key}`) ?? 0);
  }

  /** Returns true if a ticket of this key has run, and was forgotten. */
  wasForgotten({ kind, key }: Pick<Ticket, 'kind' | 'key'>): boolean {
    return this.reusable.has(`${kind}/${key}`);
  }

  /** Adds the new tickets of a census, and updates the others. `policyOf` returns the policy of a new ticket. */
  follow({ tickets }: Census, time: number, policyOf: (kind: string) => Policy | undefined): void {
    for (const { account, ...ticket } of tickets.values()) {
      const policy = this.all.has(ticket.id) ? undefined : policyOf(ticket.kind);
      if (policy !== undefined) {
        this.all.set(ticket.id, { ticket, account, ...periodsIn(policy), endedAt: Infinity, gapMs: 0 });
        this.idsByKey.set(`${ticket.kind}/${ticket.key}`, ticket.id);
      }
      const known = this.all.get(ticket.id);
      if (known === undefined) continue;
      known.ticket = ticket;
      if (!isOpen(ticket.state)) known.endedAt = Math.min(known.endedAt, time);
    }
  }

  /** Applies the longer periods of a policy to the known tickets of its kinds. Returns the tickets that this changed. */
  extend(policy: Policy): Known[] {
    const { keepMs, rememberMs } = periodsIn(policy);
    const shorter = [...this.all.values()].filter(
      (known) => policy.kinds.includes(known.ticket.kind) && (known.keepMs < keepMs || known.rememberMs < rememberMs),
    );
    for (const known of shorter) {
      known.keepMs = Math.max(known.keepMs, keepMs);
      known.rememberMs = Math.max(known.rememberMs, rememberMs);
    }
    return shorter;
  }

  /** Returns true if the current policy of a ticket's kind would let a new ticket be forgotten sooner. */
  outlives(known: Known, policy: Policy): boolean {
    const { keepMs, rememberMs } = periodsIn(policy);
    return lifeOf(known) > Math.max(keepMs, rememberMs);
  }

  /** Notes the first write of a batch under protocol 5. */
  onWrite(time: number): void {
    const gapMs = time - this.lastWrite;
    for (const known of this.all.values())
      if (known.endedAt < time && gapMs >= READING_MS) known.gapMs = Math.max(known.gapMs, gapMs);
    this.indexedAt ??= time;
    this.lastWrite = time;
  }

  forget({ ticket }: Known): void {
    this.all.delete(ticket.id);
    if (hasRun(ticket)) this.reusable.add(`${ticket.kind}/${ticket.key}`);
  }

  /** Returns the log time before which members must not delete a record. */
  earliestEndOf(known: Known): number {
    return known.endedAt + lifeOf(known) + known.gapMs;
  }

  /** Returns the log time from which members must delete a record, unless another record delays that. */
  latestEndOf(known: Known, time: number): number {
    const { indexedAt = time } = this;
    const addedGapMs = time - indexedAt < READING_MS ? 0 : READING_MS;
    const lifeMs = Math.ceil(lifeOf(known) / ROUNDING_MS) * ROUNDING_MS;
    return Math.max(known.endedAt, indexedAt) + lifeMs + known.gapMs + addedGapMs;
  }
}
