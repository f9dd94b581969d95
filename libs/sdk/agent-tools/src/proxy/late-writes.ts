import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { StateError, type StoredOutcome, type SwarmTickets } from '@concordat/client';
import { isUnstarted, withdraw } from '@concordat/client/internal';
import { messageOf } from '@concordat/tooling';
import { type SwarmSource } from '../lasting-connection';
import { type CallIdentity, shortHash } from './call-identity';
import { type ProxyStore } from './proxy-store';

/** The interval at which a waiting call renews its claim on its ticket. */
export const CLAIM_MS = 1000;
const USER_GRACE_MS = 3 * CLAIM_MS;
const RETRY_GRACE_MS = 60_000;
const RETRY_PAUSE_MS = 1000;

export interface LateWriteOptions {
  readonly swarm: SwarmSource;
  readonly timeoutMs: number;
  readonly log: (message: string) => void;
}

const cancellationOf = (key: string): string => shortHash('cancelled', key);

/**
 * Returns how long a cancelled call's ticket waits for another call, or undefined if it stays. MCP has only free text
 * for the reason, and many hosts send the same text for their timeout and for the user's stop button.
 */
export function graceMsAfter(reason: string): number | undefined {
  if (/time[ds]?[\s_-]?out|deadline/i.test(reason)) return undefined;
  return /user/i.test(reason) ? USER_GRACE_MS : RETRY_GRACE_MS;
}

/** Tells all proxies of the store that a call still wants the key's ticket. If that fails, the call asks again. */
export async function claimTicket(store: ProxyStore, key: string): Promise<void> {
  const name = cancellationOf(key);
  await store
    .note(name)
    .then((mark) => (mark === '' ? undefined : store.setNote(name, '')))
    .catch(() => undefined);
}

/** The changes of tickets that follow the end of their calls. Each is retried through outages. */
export class LateWrites {
  private readonly pending = new Set<Promise<void>>();
  /** The withdrawals whose grace period is running, by ticket key. */
  private readonly scheduled = new Map<string, { readonly timer: NodeJS.Timeout; readonly run: () => void }>();
  private isStopping = false;

  constructor(private readonly options: LateWriteOptions) {}

  /** Reports an outcome. The host has the result, so no retry of the call will do that. */
  report(ticket: number, { outcome, cost, result, reason }: StoredOutcome): void {
    const { timeoutMs, log } = this.options;
    const end = { outcome, cost, result, reason };
    log(`ticket ${ticket} is ${outcome}, but the swarm has not recorded that yet`);
    this.start(`report the outcome of ticket ${ticket}`, (tickets) => tickets.finish(ticket, end, { timeoutMs }));
  }

  /** Withdraws the key's ticket after `graceMs`, unless a call claims it or it starts. */
  async withdrawAfter(graceMs: number, store: ProxyStore, identity: CallIdentity, key: string): Promise<void> {
    const { timeoutMs, log } = this.options;
    const mark = randomUUID();
    const isMarked = await store.setNote(cancellationOf(key), mark).then(
      () => true,
      () => false,
    );
    const run = (): void => {
      clearTimeout(timer);
      this.scheduled.delete(key);
      this.start('withdraw the ticket of a cancelled call', async (tickets) => {
        const ticket = await tickets.find(identity.request.kind, key, { timeoutMs });
        if (ticket === null || !isUnstarted(ticket) || identity.isTaken(ticket)) return;
        if (isMarked && (await store.note(cancellationOf(key))) !== mark) return;
        const { id, state } = await withdraw(tickets, ticket, 'the host cancelled the call', { timeoutMs });
        log(`the host cancelled the call, and ticket ${id} is ${state}`);
      });
    };
    const timer = setTimeout(run, graceMs);
    clearTimeout(this.scheduled.get(key)?.timer);
    this.scheduled.set(key, { timer, run });
  }

  /** Ends all grace periods, and resolves after a last attempt at each write. */
  async stop(): Promise<void> {
    this.isStopping = true;
    for (const { run } of this.scheduled.values()) run();
    await Promise.all(this.pending);
  }

  private start(what: string, write: (tickets: SwarmTickets) => Promise<unknown>): void {
    const written = this.retrying(write)
      .catch((thrown: unknown) => this.options.log(`cannot ${what}: ${messageOf(thrown)}`))
      .finally(() => this.pending.delete(written));
    this.pending.add(written);
  }

  private async retrying(write: (tickets: SwarmTickets) => Promise<unknown>): Promise<void> {
    for (;;) {
      try {
        await this.options.swarm.use(({ tickets }) => write(tickets));
        return;
      } catch (thrown) {
        if (this.isStopping || (thrown instanceof StateError && thrown.code !== 'UNKNOWN_OUTCOME')) throw thrown;
      }
      await pause(RETRY_PAUSE_MS);
    }
  }
}
