import { type KeyObject } from 'node:crypto';
import { unescape } from 'node:querystring';
import { setTimeout as pause } from 'node:timers/promises';
import { type Ticket } from '@concordat/client';
import { CliError, EXIT, systemCode, usageError, retryAfterMs } from '@concordat/tooling';
import { type Output } from '../output/output';
import { durationText } from '../arguments/duration';
import { webhookHeaders } from './webhook-headers';

/** The address of a webhook. Any part of it may be secret, including the host, so messages never quote it. */
export interface WebhookAddress {
  readonly url: string;
  readonly authorization?: string;
  readonly signingKey?: KeyObject | undefined;
}

export interface WebhookMessage {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/** The dependencies of a Webhook. */
export interface WebhookParts {
  readonly address: WebhookAddress;
  readonly swarmId: string;
  /** Yields the open tickets and then their changes, until the signal aborts. */
  readonly follow: (signal: AbortSignal) => AsyncIterable<Ticket>;
  /** Returns true if a ticket should be posted in its current state. */
  readonly isDue: (ticket: Ticket) => boolean;
  /** Must not reject. */
  readonly messageOf: (ticket: Ticket, signal: AbortSignal) => Promise<WebhookMessage>;
  readonly output: Pick<Output, 'event'>;
}

interface Failure {
  readonly reason: string;
  /** The delay that the receiver requested, or 0. */
  readonly delayMs: number;
}

const GONE = 410;

const BOUNDS = {
  queueTicketsMax: 1_000,
  /** The maximum number of attempts to post a ticket before it is skipped. */
  tries: 4,
  /** The initial retry delay. It doubles after each attempt. */
  retryMs: 500,
  /** The longest delay that a receiver can request with `Retry-After`. */
  retryAfterMsMax: 3_600_000,
  answerMs: 10_000,
  /** The delay after a skipped ticket until the open tickets are scanned again. */
  roundMs: 60_000,
};

/**
 * Parses a webhook URL, and moves any credentials into an Authorization header. Throws a CliError if the URL is
 * invalid.
 */
export function webhookAddress(text: string): WebhookAddress {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url?.protocol !== 'http:' && url?.protocol !== 'https:')
    throw usageError('the webhook must be an address that begins with http:// or https://.');
  const user = unescape(`${url.username}:${url.password}`);
  // `fetch` rejects a URL that contains a password, with an error that quotes the URL.
  url.username = url.password = '';
  return { url: url.href, ...(user !== ':' && { authorization: `Basic ${Buffer.from(user).toString('base64')}` }) };
}

/**
 * Posts each waiting ticket to a webhook at least once, unless the ticket stops waiting first. Nothing is stored on
 * disk. If the in-memory queue is full or all attempts fail, the ticket is skipped for now. A later scan of the swarm's
 * open tickets, by this process or the next one, finds the ticket again.
 */
export class Webhook {
  /** The latest state of each ticket to post, in arrival order. */
  private readonly queue = new Map<number, Ticket>();
  private readonly delivered = new Set<number>();
  private readonly bounds: typeof BOUNDS;
  private readonly gone = new AbortController();
  private round = new AbortController();
  private roundTimer: NodeJS.Timeout | undefined;
  private posting: Promise<void> | undefined;

  constructor(
    private readonly parts: WebhookParts,
    bounds: Partial<typeof BOUNDS> = {},
  ) {
    this.bounds = { ...BOUNDS, ...bounds };
  }

  /** Posts tickets until `stop` aborts. Rejects if `follow` rejects, and with a CliError after the status 410. */
  async serve(stop: AbortSignal): Promise<void> {
    const signal = AbortSignal.any([stop, this.gone.signal]);
    const over = new AbortController();
    const end = (): void => [over, this.round].forEach((each) => each.abort());
    signal.addEventListener('abort', end);
    try {
      while (!signal.aborted) {
        [this.round, this.roundTimer] = [new AbortController(), undefined];
        for await (const ticket of this.parts.follow(this.round.signal)) this.note(ticket, over.signal);
      }
    } finally {
      signal.removeEventListener('abort', end);
      end();
      await this.posting;
      clearTimeout(this.roundTimer);
    }
    if (this.gone.signal.aborted)
      throw new CliError(
        EXIT.no,
        'WEBHOOK_GONE',
        'the webhook responded with 410 Gone, so no more tickets are posted: create a new webhook, and restart this command with its address.',
      );
  }

  private note(ticket: Ticket, signal: AbortSignal): void {
    const { queue, delivered } = this;
    const { id } = ticket;
    if (!this.parts.isDue(ticket)) for (const each of [queue, delivered]) each.delete(id);
    else if (delivered.has(id)) return;
    else if (!queue.has(id) && queue.size >= this.bounds.queueTicketsMax) this.deferToNextRound();
    else {
      queue.set(id, ticket);
      this.posting ??= this.postAll(signal);
    }
  }

  private deferToNextRound(): void {
    this.roundTimer ??= setTimeout(() => this.round.abort(), this.bounds.roundMs);
  }

  private async postAll(signal: AbortSignal): Promise<void> {
    // A Map iterator also visits keys that are added during the iteration.
    for (const id of this.queue.keys()) if (!signal.aborted) await this.deliver(id, signal);
    this.posting = undefined;
  }

  private async deliver(id: number, signal: AbortSignal): Promise<void> {
    const { queue, bounds } = this;
    for (let tries = 1; ; tries++) {
      const ticket = queue.get(id);
      if (ticket === undefined) return;
      const message = await this.parts.messageOf(ticket, signal);
      // The ticket may have stopped waiting during the lookups.
      if (!queue.has(id)) return;
      const failure = await this.post(id, message, signal);
      if (signal.aborted) return;
      const isLast = failure === undefined || tries >= bounds.tries;
      if (isLast) this.conclude(id, failure?.reason);
      // `Retry-After` applies to the receiver, so after the last attempt it delays the next ticket.
      const requestedMs = Math.min(failure?.delayMs ?? 0, bounds.retryAfterMsMax);
      if (requestedMs > 0) this.reportDelay(requestedMs);
      const delayMs = Math.max(requestedMs, isLast ? 0 : bounds.retryMs * 2 ** (tries - 1));
      if (delayMs > 0) await pause(delayMs, undefined, { signal }).catch(() => undefined);
      if (isLast) return;
    }
  }

  private reportDelay(delayMs: number): void {
    const human = `concordat: the webhook responded with Retry-After; posting continues in ${durationText(delayMs)}`;
    this.parts.output.event({ event: 'delayed', delay_ms: delayMs }, human);
  }

  private conclude(id: number, failure: string | undefined): void {
    const { output } = this.parts;
    const isStillDue = this.queue.delete(id);
    if (failure === undefined) {
      if (isStillDue) this.delivered.add(id);
      output.event({ event: 'posted', ticket: id }, `concordat: posted ticket ${id} to the webhook`);
    } else {
      this.deferToNextRound();
      const human = `concordat: the webhook did not accept ticket ${id} (${failure}); posting is retried while the ticket is waiting`;
      output.event({ event: 'not_posted', ticket: id, reason: failure }, human);
    }
  }

  /**
   * Posts a ticket. Resolves with undefined on success, or with the failure. Its reason never includes error or
   * response text, which may quote the secret URL.
   */
  private async post(id: number, { headers, body }: WebhookMessage, signal: AbortSignal): Promise<Failure | undefined> {
    const { swarmId, address } = this.parts;
    const { url, signingKey, ...credentials } = address;
    const messageId = `${swarmId}-${id}`;
    const cutOff = new AbortController();
    const cut = (): void => cutOff.abort();
    const timer = setTimeout(cut, this.bounds.answerMs);
    signal.addEventListener('abort', cut);
    try {
      signal.throwIfAborted();
      const answer = await fetch(url, {
        method: 'POST',
        headers: {
          ...headers,
          'idempotency-key': messageId,
          ...webhookHeaders(messageId, body, signingKey),
          ...credentials,
        },
        body,
        // Do not follow redirects: send the ticket only to the address that the user specified.
        redirect: 'manual',
        signal: cutOff.signal,
      });
      if (answer.status === GONE) this.gone.abort();
      await answer.body?.cancel();
      return answer.ok ? undefined : { reason: `status ${answer.status}`, delayMs: retryAfterMs(answer.headers) };
    } catch (thrown) {
      return { reason: systemCode((thrown as { readonly cause?: unknown }).cause) ?? 'no answer', delayMs: 0 };
    } finally {
      clearTimeout(timer);
      signal.removeEventListener('abort', cut);
    }
  }
}
