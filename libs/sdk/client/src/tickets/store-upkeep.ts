import { RecentCache } from '@concordat/crypto';
import { errorMessage } from '@concordat/protocol';
import { POLICY_DEFAULTS, type Ticket } from '@concordat/shared-state';
import { hasCode } from '../state/state-error';
import { unlessAborted } from '../swarm/waiting';
import { ActionMarkers } from './action-markers';
import { hasOutcome } from './ended-ticket';
import { endOf } from './marker-format';
import { hashOf } from './record-check';
import { type RunRecord, type StoreAccess, storedGrant } from './store-access';
import type { SwarmTickets } from './swarm-tickets';
import type { Marker, StoredOutcome, StorePruning } from './ticket-store';

/** The most records that one call deletes. Each call adds one, so a backlog shrinks. */
export const PRUNED_MAX = 32;
/** The most records of version 0.4.0 that one call looks up. */
const SCANNED_MAX = 100;
/** How long a call waits for the upkeep, which continues afterwards. */
const WAIT_MS = 5_000;
const SCAN_ENDED = 'ended';

/** The `keep_ms` of each version of a policy, which never changes. */
const keepTimes = new RecentCache<number>(1_000);
const endedScans = new RecentCache<true>(1_000);
const warnedStores = new RecentCache<true>(1_000);

/** A record of version 0.4.0 has no kind, key or digest, so only its ticket could name its marker. */
function warnOfUnmarked(storeId: string, record: string): void {
  if (warnedStores.get(storeId)) return;
  warnedStores.set(storeId, true);
  process.emitWarning(
    `the ticket store has records of version 0.4.0 or older, such as ${record}, whose tickets this client cannot read. ` +
      'Their actions can run again once the swarm has forgotten their keys: check your own records before you retry one',
    'ConcordatWarning',
  );
}

/**
 * What a call does for its store once the swarm has its ticket's outcome: it keeps the outcome in a marker and, if
 * `prunes` is true, schedules the record's deletion and deletes records that are due.
 */
export class StoreUpkeep<Transaction> {
  private readonly pruning: StorePruning | undefined;
  private readonly markers: ActionMarkers<Transaction>;

  constructor(
    private readonly tickets: SwarmTickets,
    private readonly access: StoreAccess<Transaction>,
    prunes: boolean,
  ) {
    this.pruning = prunes ? access.store.pruning : undefined;
    this.markers = new ActionMarkers(tickets, access);
  }

  /** Follows the report of an outcome. `claimed` is the ticket's marker, if the call knows it. */
  afterReport(ticket: Ticket, record: StoredOutcome, claimed: Marker | undefined): Promise<void> {
    return this.quietly(async () => {
      // A record that stays has the outcome. If the user deletes it, a key that had no effect must still be free.
      if (this.pruning === undefined && record.outcome !== 'no_effect' && record.check !== undefined) return;
      const end = claimed ? endOf(claimed.name, record.outcome) : await this.markers.remember(ticket, record);
      await this.retire(ticket, end);
      await this.pruning?.prune(Math.min(Date.now(), ticket.started_at ?? 0), PRUNED_MAX);
      await this.scan();
    });
  }

  /** Follows a call that has found its ticket ended. An earlier version, or a settlement, may have ended it. */
  afterRepeat(ticket: Ticket): Promise<void> {
    return this.quietly(async () => {
      if (ticket.store !== this.access.store.id) return;
      const end = await this.markers.remember(
        ticket,
        ticket.state === 'done' ? undefined : await this.recordOf(ticket),
      );
      if (end !== undefined) await this.retire(ticket, end);
      await this.scan();
    });
  }

  /** The call has its outcome, which a failure here must not hide. */
  private async quietly(work: () => Promise<void>): Promise<void> {
    await unlessAborted(work(), AbortSignal.timeout(WAIT_MS)).catch((thrown: unknown) =>
      process.emitWarning(`cannot update or prune the ticket store: ${errorMessage(thrown)}`, 'ConcordatWarning'),
    );
  }

  private recordOf(ticket: Ticket): Promise<RunRecord> {
    return this.access.inspect(ticket);
  }

  private async retire(ticket: Ticket, end: Marker | undefined): Promise<void> {
    const { pruning, access } = this;
    if (pruning === undefined) {
      if (end !== undefined && access.store.markers) await access.addMarker(end);
      return;
    }
    const endedMs = Math.max(Date.now(), ticket.started_at ?? 0);
    // Until the receipt expires, only the record keeps a stalled call from running the same ticket.
    const dueMs = Math.max(endedMs + (await this.keepMsOf(ticket)), ticket.use_by ?? 0);
    await pruning.schedule({ dueMs, ticket: this.nameOf(ticket), keepsBegun: false }, end);
  }

  private async keepMsOf({ policy, policy_version: version }: Ticket): Promise<number> {
    const { tickets, access } = this;
    const key = JSON.stringify([tickets.swarmId, policy, version]);
    const { timeoutMs } = access.options;
    const keepMs = keepTimes.get(key) ?? (await tickets.policy(policy, { timeoutMs, version })).keep_ms;
    keepTimes.set(key, keepMs);
    return keepMs;
  }

  /** Visits the next records, until all that version 0.4.0 has left have a marker and are scheduled. */
  private async scan(): Promise<void> {
    const { pruning, tickets, access } = this;
    // Each client scans, because a restricted one sees only its own tickets.
    const note = `scan-${hashOf(16, tickets.originId ?? '', tickets.id ?? '')}`;
    if (pruning === undefined || endedScans.get(access.store.id + note)) return;
    const after = (await pruning.note(note)) ?? '';
    if (after === SCAN_ENDED) {
      endedScans.set(access.store.id + note, true);
      return;
    }
    const prefix = this.nameOf({ id: 0 }).slice(0, -1);
    const names = await pruning.tickets(prefix, after, SCANNED_MAX);
    const old: string[] = [];
    for (const name of names) if (/^\d+$/.test(name.slice(prefix.length)) && (await this.isOld(name))) old.push(name);
    const found = await Promise.all(old.map((name) => this.ticketOf(Number(name.slice(prefix.length)))));
    for (const [at, name] of old.entries()) await this.adopt(pruning, name, found[at]);
    await pruning.setNote(note, (names.length === SCANNED_MAX && names.at(-1)) || SCAN_ENDED);
  }

  private async isOld(ticket: string): Promise<boolean> {
    const record = await this.access.store.inspect?.({ ticket }).catch(() => 'begun' as const);
    return record === 'begun' || (typeof record === 'object' && record.check === undefined);
  }

  private ticketOf(id: number): Promise<Ticket | undefined> {
    return this.tickets.get(id, { timeoutMs: this.access.options.timeoutMs }).catch((thrown: unknown) => {
      if (!hasCode(thrown, 'UNKNOWN_TICKET')) throw thrown;
      return undefined;
    });
  }

  private async adopt(pruning: StorePruning, name: string, ticket: Ticket | undefined): Promise<void> {
    if (ticket === undefined) {
      warnOfUnmarked(this.access.store.id, name);
      // The ticket may only be hidden from this client, so the store must still show that its effect began.
      return pruning.schedule({ dueMs: Date.now() + POLICY_DEFAULTS.keep_ms, ticket: name, keepsBegun: true });
    }
    if (ticket.store !== this.access.store.id) return;
    const record = await this.recordOf(ticket);
    const end = await this.markers.remember(ticket, record);
    if (hasOutcome(ticket) && record !== 'running') await this.retire(ticket, end);
  }

  private nameOf(ticket: Pick<Ticket, 'id'>): string {
    return storedGrant(this.tickets.originId ?? '', ticket).ticket;
  }
}
