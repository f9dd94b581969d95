import type { Policy, Ticket } from '@concordat/shared-state';
import { pause, unlessAborted } from '../swarm/waiting';
import { type ApproverKeys, KEY_CHECK_MS } from './key-lookup';
import type { TicketChange } from './types';

/** The calls of the client that a feed uses. */
export interface FeedSource {
  /** Reads the current revision, linearizably. */
  revision(signal: AbortSignal): Promise<number>;
  get(id: number, signal: AbortSignal): Promise<Ticket>;
  policyOf(ticket: Ticket, signal: AbortSignal): Promise<Policy | undefined>;
  keysOf(policy: Policy | undefined, signal: AbortSignal): Promise<ApproverKeys>;
  watch(prefix: string, after: number, signal: AbortSignal): AsyncIterable<TicketChange>;
}

/** The current policy of a kind, and the state of its approvers' keys. */
export interface Voters extends ApproverKeys {
  readonly policy: Policy | undefined;
}

/** Receives a waiting ticket and the voters of its kind after either has changed. True ends the wait. */
type OnChange = (ticket: Ticket, voters: Voters) => Promise<boolean>;

interface Waiter {
  readonly id: number;
  readonly see: (ticket?: Ticket) => void;
  readonly fail: (thrown: unknown) => void;
}

interface Feed {
  readonly waiters: Set<Waiter>;
  readonly stop: AbortController;
  /** The revision after which the feed's watches start. */
  readonly start: Promise<number>;
  voters: Voters;
}

/**
 * Lets any number of calls wait for votes with two watches per kind: one of its tickets and one of the policies. A watch
 * for each call would make the members sign an empty response for each of them every few seconds, for days.
 */
export class TicketFeeds {
  private readonly feeds = new Map<string, Feed>();

  constructor(private readonly source: FeedSource) {}

  /**
   * Resolves with the ticket once it no longer waits for votes, or `onChange` ends the wait. Rejects with the signal's
   * reason, or with the error of a read or a watch.
   */
  async decision(ticket: Ticket, signal: AbortSignal, onChange: OnChange): Promise<Ticket> {
    const { id, kind } = ticket;
    const feed = this.feeds.get(kind) ?? this.open(ticket);
    let latest = ticket;
    let waiter: Waiter | undefined;
    const decided = new Promise<Ticket>((resolve, fail) => {
      const see = (changed = latest): void => {
        if (changed.revision > latest.revision) latest = changed;
        if (latest.state !== 'asked') resolve(latest);
        else if (waiter !== undefined)
          onChange(latest, feed.voters).then((isOver) => {
            if (isOver) resolve(latest);
          }, fail);
      };
      waiter = { id, see, fail };
      feed.waiters.add(waiter);
      // The watch may already have passed the last vote, or may start after it. This read then shows the vote.
      feed.start.then(() => this.source.get(id, signal)).then(see, fail);
    });
    try {
      return await unlessAborted(decided, signal);
    } finally {
      if (waiter !== undefined) feed.waiters.delete(waiter);
      waiter = undefined;
      if (feed.waiters.size === 0) this.close(kind, feed);
    }
  }

  private open(ticket: Ticket): Feed {
    const { kind } = ticket;
    const stop = new AbortController();
    const voters: Voters = { policy: undefined, unusable: [], canChange: false };
    const feed = { waiters: new Set<Waiter>(), stop, voters, start: this.source.revision(stop.signal) };
    this.feeds.set(kind, feed);
    Promise.all([this.followTickets(kind, feed), this.followPolicy(ticket, feed), this.followKeys(feed)]).catch(
      (thrown: unknown) => {
        for (const waiter of feed.waiters) waiter.fail(thrown);
        this.close(kind, feed);
      },
    );
    return feed;
  }

  private async followTickets(kind: string, { waiters, stop, start }: Feed): Promise<void> {
    for await (const change of this.source.watch(`${kind}/`, await start, stop.signal))
      if ('ticket' in change)
        for (const waiter of waiters) if (waiter.id === change.ticket.id) waiter.see(change.ticket);
  }

  private async followPolicy(ticket: Ticket, feed: Feed): Promise<void> {
    const { waiters, stop } = feed;
    const update = async (): Promise<void> => {
      const policy = await this.source.policyOf(ticket, stop.signal);
      feed.voters = { policy, ...(await this.source.keysOf(policy, stop.signal)) };
      for (const waiter of waiters) waiter.see();
    };
    const after = await feed.start;
    await update();
    for await (const change of this.source.watch('~policy/', after, stop.signal)) if ('terms' in change) await update();
  }

  private async followKeys(feed: Feed): Promise<void> {
    const { waiters, stop } = feed;
    for (;;) {
      await pause(KEY_CHECK_MS, stop.signal);
      const before = feed.voters;
      const keys = before.canChange ? await this.source.keysOf(before.policy, stop.signal) : before;
      if (feed.voters !== before || keys.unusable.join() === before.unusable.join()) continue;
      feed.voters = { ...before, ...keys };
      for (const waiter of waiters) waiter.see();
    }
  }

  private close(kind: string, feed: Feed): void {
    if (this.feeds.get(kind) === feed) this.feeds.delete(kind);
    feed.stop.abort();
  }
}
