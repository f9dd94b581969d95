import { type End, partialTicket, rememberMsOf, type Ticket } from '@concordat/shared-state';
import { hasCode, StateError } from '../state/state-error';
import { hasOutcome } from './ended-ticket';
import {
  actionOf,
  endOf,
  keysOf,
  type MarkedAction,
  type MarkedRun,
  markerName,
  markerText,
  needsMarker,
  parseMarker,
  shortCaller,
  shortDigest,
  shortExecutor,
} from './marker-format';
import type { RunRecord, StoreAccess } from './store-access';
import type { SwarmTickets } from './swarm-tickets';
import type { Marker } from './ticket-store';

/** A run that keeps the store from running an action again. */
export interface EarlierRun {
  /** It is `done`, `failed`, `started` while it runs, or `unsure`. It is `partial` unless the swarm has the same state. */
  readonly ticket: Ticket;
  readonly record: RunRecord;
  /** False if the run had other arguments, or was bound to another function. */
  readonly isSame: boolean;
  /** True if this client was its executor. */
  readonly isOwn: boolean;
}

interface LastMarker extends Marker {
  readonly version: number;
}

const outcomeOf = (record: RunRecord): End | undefined => (typeof record === 'object' ? record.outcome : undefined);

/** Evidence of a run outweighs a settlement as `no_effect`. */
function strongest(...states: readonly (string | undefined)[]): End | undefined {
  const ran = states.find((state) => state === 'done' || state === 'failed');
  return ran ?? (states.includes('no_effect') ? 'no_effect' : undefined);
}

/** Keeps a store from running an action again under a new ticket, after the swarm has forgotten its key (ADR 34). */
export class ActionMarkers<Transaction> {
  constructor(
    private readonly tickets: SwarmTickets,
    private readonly access: StoreAccess<Transaction>,
    private readonly reuse = false,
  ) {}

  /** Returns the action's last marker. The reads grow only with the logarithm of its number. */
  async last(action: MarkedAction): Promise<LastMarker | undefined> {
    let found: LastMarker | undefined;
    for (let missing = needsMarker(action) ? Infinity : 0, low = 0; low < missing;) {
      const version = missing === Infinity ? Math.max(0, 2 * low - 1) : Math.floor((low + missing) / 2);
      const name = this.nameOf(action, version);
      const text = await this.access.readMarker(name);
      if (text === undefined) missing = version;
      else {
        found = { name, text, version };
        low = version + 1;
      }
    }
    return found;
  }

  /**
   * Decides whether a started ticket may run. If so, `marker` is what the store's `once` must claim. A user's own store
   * cannot do that, and has claimed it here.
   */
  async claim(ticket: Ticket): Promise<{ readonly marker?: Marker; readonly earlier?: EarlierRun }> {
    if (!needsMarker(ticket)) return {};
    const { access } = this;
    const action = actionOf(ticket);
    const text = markerText(ticket);
    const shared = access.markerUnderWay();
    if (shared !== undefined) return { marker: shared };
    for (let last = await this.last(action); ;) {
      if (last?.text === text) return { marker: last };
      const earlier = last && (await this.examine(action, last, ticket.started_at ?? 0));
      if (earlier !== undefined) return earlier === 'unmarked' ? {} : { earlier };
      const version = (last?.version ?? -1) + 1;
      const marker = { name: this.nameOf(action, version), text };
      if (access.store.markers !== undefined) return { marker };
      last = { ...marker, version, text: await access.addMarker(marker) };
    }
  }

  /** Returns the run because of which a ticket was refused. A store without `inspect` can be read only by a claim. */
  async lastRun(ticket: Ticket): Promise<EarlierRun | undefined> {
    if (this.access.store.markers === undefined) return (await this.claim(ticket)).earlier;
    const last = await this.last(actionOf(ticket));
    return last && this.earlierRun(actionOf(ticket), last, ticket.started_at ?? 0);
  }

  /** Returns the run of a marker, unless it had no effect, or its key may be reused. */
  async earlierRun(action: MarkedAction, last: Marker, logTime = Infinity): Promise<EarlierRun | undefined> {
    const earlier = await this.examine(action, last, logTime);
    return earlier === 'unmarked' ? undefined : earlier;
  }

  /**
   * Gives a ticket that this store has started a marker, as version 0.4.0 did not. Returns the marker of its outcome, if
   * it has ended and the store lacks that.
   */
  async remember(ticket: Ticket, record: RunRecord): Promise<Marker | undefined> {
    const { access } = this;
    const action = actionOf(ticket);
    const outcome =
      record === 'running' || !hasOutcome(ticket) ? undefined : strongest(ticket.state, outcomeOf(record));
    let last: Marker | undefined;
    const found = await this.last(action);
    if (found !== undefined && parseMarker(found.text)?.id === ticket.id) last = found;
    else if (needsMarker(ticket) && outcome !== 'no_effect' && (!found || (await this.end(found)) === 'no_effect')) {
      const marker = { name: this.nameOf(action, (found?.version ?? -1) + 1), text: markerText(ticket) };
      if ((await access.addMarker(marker)) === marker.text) last = marker;
    }
    return last && outcome && (await this.end(last)) === undefined ? endOf(last.name, outcome) : undefined;
  }

  end({ name }: Marker): Promise<string | undefined> {
    return this.access.readMarker(endOf(name, '').name);
  }

  /** Resolves with `unmarked` if the policy always allows reuse. A key that runs each minute would fill the store. */
  private async examine(
    action: MarkedAction,
    last: Marker,
    logTime: number,
  ): Promise<EarlierRun | 'unmarked' | undefined> {
    // A claim that was interrupted in a user's own store has no text, and no effect followed it.
    if (last.text === '') return undefined;
    const run = parseMarker(last.text);
    if (run === undefined && this.reuse) return undefined;
    if (run === undefined)
      throw new StateError(
        'STORE_FAILED',
        `the store's marker ${last.name} is damaged, so this action may have run: check that, and set the option \`reuse\` to run it`,
      );
    const earlier = await this.runOf(action, run, last);
    if (earlier === undefined || earlier.record === 'running') return earlier;
    if (this.reuse) return undefined;
    const policies = await this.tickets.policies(this.access.options);
    const policy = policies.find(({ kinds }) => kinds.includes(action.kind));
    if (policy !== undefined && rememberMsOf(policy) === 0) return 'unmarked';
    // Both clocks must agree, so that one jump does not end the protection.
    return Math.min(Date.now(), logTime) - run.startedMs >= (policy?.remember_ms ?? Infinity) ? undefined : earlier;
  }

  /** Combines what the store and the swarm know of a run. Resolves with undefined if it had no effect. */
  private async runOf(action: MarkedAction, run: MarkedRun, last: Marker): Promise<EarlierRun | undefined> {
    const { access, tickets } = this;
    const caller = shortCaller(action);
    const isSame = run.digest === shortDigest(action) && [caller, ''].includes(caller && run.caller);
    const { kind, key, resource, digest } = action;
    const named = { id: run.id, kind, key, started_at: run.startedMs, store: access.store.id };
    const described = partialTicket({
      ...named,
      ...(isSame && { resource, digest }),
      state: 'unsure',
      partial: 'shrunk',
    });
    const end = await this.end(last);
    const known = end === 'no_effect' ? undefined : await this.ticketOf(action, run.id);
    const isWhole = known !== undefined && known.partial === undefined;
    let record: RunRecord;
    for (const each of isWhole ? [known] : keysOf(action).map((own) => ({ ...described, key: own })))
      if (record === undefined || record === 'damaged') record = await access.peek(each);
    const state = record === 'running' ? 'started' : (strongest(known?.state, end, outcomeOf(record)) ?? 'unsure');
    if (state === 'no_effect') {
      // The swarm will forget a settlement.
      if (end === undefined && access.store.markers) await access.addMarker(endOf(last.name, state));
      return undefined;
    }
    const reason = (typeof record === 'object' && record.reason) || '';
    const ticket: Ticket = isWhole && known.state === state ? known : { ...described, state, reason };
    return { ticket, record, isSame, isOwn: run.executor === shortExecutor(tickets.id) };
  }

  /** Only its key finds a ticket that has shrunk, or that is hidden from this client. */
  private async ticketOf({ kind, key }: MarkedAction, id: number): Promise<Ticket | undefined> {
    const { tickets, access } = this;
    const ticket = await tickets.get(id, access.options).catch((thrown: unknown) => {
      if (!hasCode(thrown, 'UNKNOWN_TICKET')) throw thrown;
      return tickets.find(kind, key, access.options);
    });
    return ticket?.id === id ? ticket : undefined;
  }

  private nameOf(action: MarkedAction, version: number): string {
    return markerName(this.tickets.originId ?? '', action, version);
  }
}
