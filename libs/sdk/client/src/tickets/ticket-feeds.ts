import type { Ticket } from '@concordat/shared-state';
import { unlessAborted } from '../swarm/waiting';
import type { TicketChange } from './types';

/** The calls of the client that a feed uses. */
export interface FeedSource {
  /** Reads the current revision, linearizably. */
  revision(signal: AbortSignal): Promise<number>;
  get(id: number, signal: AbortSignal): Promise<Ticket>;
  watch(kind: string, after: number, signal: AbortSignal): AsyncIterable<TicketChange>;
}

interface Waiter {
  readonly id: number;
  readonly see: (ticket: Ticket) => void;
  readonly fail: (thrown: unknown) => void;
}

interface Feed {
  readonly waiters: Set<Waiter>;
  readonly stop: AbortController;
  /** The revision after which the feed's watch starts. */
  readonly start: Promise<number>;
}

/**
 * Lets any number of calls wait for votes with one watch per kind of ticket. A watch for each call would make the
 * members sign an empty response for each of them every few seconds, for days.
 */
export class TicketFeeds {
  private readonly feeds = new Map<string, Feed>();

  constructor(private readonly source: FeedSource) {}

  /**
   * Resolves with the ticket once it no longer waits for votes, and calls `onChange` with its versions until then.
   * Rejects with the signal's reason, or with the error of the read or the watch.
   */
  async decision({ id, kind }: Ticket, signal: AbortSignal, onChange: (ticket: Ticket) => void): Promise<Ticket> {
    const feed = this.feeds.get(kind) ?? this.open(kind);
    let waiter: Waiter | undefined;
    const decided = new Promise<Ticket>((resolve, fail) => {
      const see = (ticket: Ticket): void => (ticket.state === 'asked' ? onChange(ticket) : resolve(ticket));
      waiter = { id, see, fail };
      feed.waiters.add(waiter);
      // The watch may already have passed the last vote, or may start after it. This read then shows the vote.
      feed.start.then(() => this.source.get(id, signal)).then(see, fail);
    });
    try {
      return await unlessAborted(decided, signal);
    } finally {
      if (waiter !== undefined) feed.waiters.delete(waiter);
      if (feed.waiters.size === 0) this.close(kind, feed);
    }
  }

  private open(kind: string): Feed {
    const stop = new AbortController();
    const feed = { waiters: new Set<Waiter>(), stop, start: this.source.revision(stop.signal) };
    this.feeds.set(kind, feed);
    this.follow(kind, feed).catch((thrown: unknown) => {
      for (const waiter of feed.waiters) waiter.fail(thrown);
      this.close(kind, feed);
    });
    return feed;
  }

  private async follow(kind: string, { waiters, stop, start }: Feed): Promise<void> {
    for await (const change of this.source.watch(kind, await start, stop.signal))
      if ('ticket' in change)
        for (const waiter of waiters) if (waiter.id === change.ticket.id) waiter.see(change.ticket);
  }

  private close(kind: string, feed: Feed): void {
    if (this.feeds.get(kind) === feed) this.feeds.delete(kind);
    feed.stop.abort();
  }
}
