import { createHash, type KeyObject } from 'node:crypto';
import { type Ticket } from '@concordat/client';
import { durationText } from '../arguments/duration';
import { type Output } from '../output/output';
import { webhookHeaders } from './webhook-headers';
import { backoffMs, isInvalidMessage, type Receiver, throwIfFinal } from './webhook-receivers';
import { type Failure, post, type Route, type WebhookMessage } from './webhook-request';

export interface WebhookAddress extends Route {
  readonly signingKey?: KeyObject | undefined;
}

/** Builds the message about the tickets that still wait. Returns undefined if it needs new lookups for that. */
export type Draft = (waiting: ReadonlySet<number>) => WebhookMessage | undefined;

/** The dependencies of a Webhook. */
export interface WebhookParts {
  readonly address: WebhookAddress;
  readonly receiver: Receiver;
  readonly swarmId: string;
  /** Yields the open tickets and then their changes, until the signal aborts. */
  readonly follow: (signal: AbortSignal, onListed: (open: ReadonlySet<number>) => void) => AsyncIterable<Ticket>;
  /** Returns true if a ticket should be posted in its current state. */
  readonly isDue: (ticket: Ticket) => boolean;
  readonly draftOf: (tickets: readonly Ticket[], signal: AbortSignal) => Promise<Draft>;
  /** Resolves after the delay, or as soon as the signal aborts. */
  readonly pause: (delayMs: number, signal: AbortSignal) => Promise<void>;
  readonly output: Pick<Output, 'event'>;
}

interface Queued {
  /** The latest state. */
  ticket: Ticket;
  failures: number;
}

const BOUNDS = {
  queueTicketsMax: 1_000,
  /** A burst has ended after this time without a new ticket. */
  quietMs: 1_000,
  /** The longest wait for the end of a burst. */
  burstMsMax: 5_000,
  answerMs: 10_000,
  /** The delay after a skipped ticket until the open tickets are scanned again. */
  roundMs: 60_000,
};

/**
 * Posts each waiting ticket to a webhook at least once, unless the ticket stops waiting first. All tickets share one
 * queue and one backoff. Nothing is stored on disk. If the queue is full or the receiver rejects a message as invalid,
 * the ticket is skipped for now. A later scan of the swarm's open tickets, by this process or the next one, finds it.
 */
export class Webhook {
  /** The tickets to post, in arrival order. */
  private readonly queue = new Map<number, Queued>();
  private readonly delivered = new Set<number>();
  private readonly bounds: typeof BOUNDS;
  private round = new AbortController();
  private roundTimer: NodeJS.Timeout | undefined;
  private wake: (() => void) | undefined;
  private hasNewTickets = false;
  /** The number of consecutive failed requests. */
  private failures = 0;

  constructor(
    private readonly parts: WebhookParts,
    bounds: Partial<typeof BOUNDS> = {},
  ) {
    this.bounds = { ...BOUNDS, ...bounds };
  }

  /** Posts tickets until `stop` aborts. Rejects if `follow` rejects, and with a CliError if a retry cannot succeed. */
  async serve(stop: AbortSignal): Promise<void> {
    const over = new AbortController();
    const signal = AbortSignal.any([stop, over.signal]);
    signal.addEventListener('abort', () => {
      this.round.abort();
      this.wake?.();
    });
    const loops = [this.fillQueue(signal), this.drainQueue(signal)];
    try {
      await Promise.all(loops);
    } finally {
      over.abort();
      await Promise.allSettled(loops);
      clearTimeout(this.roundTimer);
    }
  }

  private async fillQueue(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      this.round = new AbortController();
      this.roundTimer = undefined;
      for await (const ticket of this.parts.follow(this.round.signal, (open) => this.keepOnly(open))) this.note(ticket);
    }
  }

  /** No change is reported for a ticket that has ended between two scans. */
  private keepOnly(open: ReadonlySet<number>): void {
    for (const known of [this.queue, this.delivered])
      for (const id of known.keys()) if (!open.has(id)) known.delete(id);
  }

  private note(ticket: Ticket): void {
    const { queue, delivered } = this;
    const { id } = ticket;
    const queued = queue.get(id);
    if (!this.parts.isDue(ticket)) for (const each of [queue, delivered]) each.delete(id);
    else if (delivered.has(id)) return;
    else if (queued !== undefined) queued.ticket = ticket;
    else if (queue.size >= this.bounds.queueTicketsMax) this.deferToNextRound();
    else {
      queue.set(id, { ticket, failures: 0 });
      this.hasNewTickets = true;
      this.wake?.();
    }
  }

  private deferToNextRound(): void {
    this.roundTimer ??= setTimeout(() => this.round.abort(), this.bounds.roundMs);
  }

  private async drainQueue(signal: AbortSignal): Promise<void> {
    while (!signal.aborted)
      if (this.queue.size === 0) await new Promise<void>((resolve) => (this.wake = resolve));
      else {
        const delayMs = await this.deliver(await this.nextTickets(signal), signal);
        if (delayMs > 0) await this.parts.pause(delayMs, signal);
      }
  }

  private async nextTickets(signal: AbortSignal): Promise<Ticket[]> {
    const { quietMs, burstMsMax } = this.bounds;
    const { combines } = this.parts.receiver;
    for (let waitedMs = 0; combines && this.hasNewTickets && waitedMs < burstMsMax; waitedMs += quietMs) {
      this.hasNewTickets = false;
      await this.parts.pause(quietMs, signal);
    }
    // A ticket on which the receiver always fails must not block the others.
    const tickets = [...this.queue.values()].sort((a, b) => a.failures - b.failures).map(({ ticket }) => ticket);
    return combines ? tickets : tickets.slice(0, 1);
  }

  /** Makes one attempt. Resolves with the delay until the next request. */
  private async deliver(tickets: readonly Ticket[], signal: AbortSignal): Promise<number> {
    const { address, receiver, output } = this.parts;
    const draft = await this.parts.draftOf(tickets, signal);
    // Tickets may have stopped waiting during the lookups.
    const ids = tickets.map(({ id }) => id).filter((id) => this.queue.has(id));
    const message = draft(new Set(ids));
    if (message === undefined) return 0;
    const failure = await post(address, this.signed(message, ids), this.bounds.answerMs, signal);
    if (signal.aborted) return 0;
    if (failure !== undefined) return this.backOff(ids, failure);
    this.failures = 0;
    for (const id of ids) {
      if (this.queue.delete(id)) this.delivered.add(id);
      output.event({ event: 'posted', ticket: id }, `concordat: posted ticket ${id} to the webhook`);
    }
    return receiver.intervalMs;
  }

  private signed({ headers, body }: WebhookMessage, ids: readonly number[]): WebhookMessage {
    const { swarmId, address } = this.parts;
    const list = ids.toSorted((a, b) => a - b).join();
    const id = `${swarmId}-${ids.length === 1 ? list : createHash('sha256').update(list).digest('hex')}`;
    return { headers: { ...headers, 'idempotency-key': id, ...webhookHeaders(id, body, address.signingKey) }, body };
  }

  private backOff(ids: readonly number[], failure: Failure): number {
    const { receiver, output } = this.parts;
    const { reason } = failure;
    throwIfFinal(receiver, failure);
    for (const id of ids) {
      const queued = this.queue.get(id);
      if (queued === undefined || ++queued.failures > 1) continue;
      const human = `concordat: the webhook did not accept ticket ${id} (${reason}); posting is retried while the ticket is waiting`;
      output.event({ event: 'not_posted', ticket: id, reason }, human);
    }
    if (isInvalidMessage(failure)) {
      for (const id of ids) this.queue.delete(id);
      this.deferToNextRound();
      this.failures = 0;
    }
    const delayMs = backoffMs(receiver, failure, ++this.failures);
    const human = `concordat: the request to the webhook failed (${reason}); posting continues in ${durationText(delayMs)}`;
    output.event({ event: 'delayed', delay_ms: delayMs, reason }, human);
    return delayMs;
  }
}
