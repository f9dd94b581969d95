import { type CallOptions, StateError, type SwarmTickets, type Ticket } from '@concordat/client';
import {
  type ActionCall,
  equalTickets,
  findFirstTicket,
  firstRecordOf,
  hasRun,
  lastBegunId,
  listCallersTickets,
  newestFirst,
} from '@concordat/client/internal';
import { type CallIdentity } from './call-identity';
import { type CallRecords, recordIn } from './call-records';
import { Deliveries } from './deliveries';
import { type ProxyStore, type RecordId } from './proxy-store';
import { type Claim, claimIn, mayRun, nonceOf, readSeries, sharedKey, turnIn } from './shared-keys';

/** An equal action has run for what may be another caller, and its result may have been lost. */
export class EqualRunError extends StateError {
  constructor(ticket: Ticket) {
    super('KEY_REUSED', `an equal call has ended as ${ticket.state} (ticket ${ticket.id})`, { ticket });
  }
}

/** Decides whether a call is a retry. The swarm knows what has run, and the store knows what was delivered. */
export class CallHistory {
  readonly store: ProxyStore;
  readonly deliveries: Deliveries;

  constructor(
    private readonly tickets: SwarmTickets,
    private readonly records: CallRecords,
    readonly identity: CallIdentity,
    private readonly options: CallOptions,
  ) {
    this.store = records.store;
    this.deliveries = new Deliveries(records, identity, (key) => this.lastBegun(key));
  }

  /** Returns the call's record, which names its ticket key. Creates the record if the store has none. */
  async open(): Promise<RecordId> {
    const { records, identity } = this;
    for (const name of identity.names) {
      const record = await records.find(name);
      if (record === undefined || !identity.owns(record)) continue;
      await this.store.markSent(record, false);
      return record;
    }
    const chosen = await this.chooseRecord();
    const created = await records.create(chosen);
    // Under a name of version 0.3.0, a concurrent record may be another caller's.
    return identity.owns(created) ? created : chosen;
  }

  /** Describes the call to the approval loop. It fails with an EqualRunError if it may be the retry of another ticket. */
  async actionFor(record: RecordId): Promise<ActionCall> {
    const { identity } = this;
    const forgotten = claimIn(record.nonce)?.forgotten;
    return {
      ...identity.callWith(record),
      reuse: forgotten !== undefined && forgotten === (await this.lastBegun(identity.keyOf(record))),
      findEqual: () => this.findEqual(),
      checkEarlier: async (runs) => {
        for (const run of runs) if (await this.deliveries.isInDoubt(run, run === runs[0])) throw new EqualRunError(run);
      },
      checksRunsBefore: 'callerlessKeys',
    };
  }

  /** Returns the action's tickets that a search by arguments misses, because those name another server or are large. */
  private async findEqual(): Promise<Ticket[]> {
    const listed = await listCallersTickets(this.tickets, this.identity, this.options);
    return [...listed, ...(await this.findByKeys()).tickets].filter(mayRun);
  }

  /** Reads the runs that the store has noted, and the action's series of keys. */
  private async findByKeys(): Promise<{ readonly tickets: readonly Ticket[]; readonly free: Claim }> {
    const reads = new Map<string, Promise<Ticket | null>>();
    const find = (key: string): Promise<Ticket | null> => reads.getOrInsertComputed(key, () => this.find(key));
    const keys = await this.deliveries.runKeys();
    const noted = (await Promise.all(keys.map(find))).filter((ticket) => ticket !== null);
    const series = await readSeries(
      (turn) => find(sharedKey(this.identity.actionName, turn)),
      turnIn(keys[0] ?? '') ?? 0,
    );
    return { ...series, tickets: [...noted, ...series.tickets] };
  }

  /** Continues the caller's newest ticket, after an empty disk or a changed cost, or begins a new action. */
  private async chooseRecord(): Promise<RecordId> {
    const { tickets, identity } = this;
    const [firstTicket, equal] = await Promise.all([
      findFirstTicket(tickets, identity, this.options),
      equalTickets(tickets, identity.callWith(firstRecordOf(identity)), this.options),
    ]);
    const { tickets: byKeys, free } = await this.findByKeys();
    const newest = newestFirst([...(firstTicket === null ? [] : [firstTicket]), ...equal, ...byKeys]).find(
      (ticket) => mayRun(ticket) && identity.ownsTicket(ticket),
    );
    if (newest !== undefined && (!hasRun(newest) || (await this.deliveries.isInDoubt(newest, true))))
      return this.recordFor(newest);
    return this.recordWith(free);
  }

  private async recordFor({ id, key }: Ticket): Promise<RecordId> {
    const turn = turnIn(key);
    return turn === undefined ? (recordIn(key) ?? firstRecordOf(this.identity)) : this.recordWith({ turn }, id);
  }

  /** `ticket` is the id of the caller's own ticket under the key, if it has one. */
  private async recordWith(claim: Claim, ticket?: number): Promise<RecordId> {
    const { name, actionName } = this.identity;
    const begun = await this.lastBegun(sharedKey(actionName, claim.turn));
    return { name, nonce: nonceOf({ ...claim, forgotten: begun === ticket ? undefined : begun }) };
  }

  private lastBegun(key: string): Promise<number | undefined> {
    const call: ActionCall = { request: { ...this.identity.request, key }, keyedBy: 'default' };
    return lastBegunId(this.tickets, call, this.store.results, this.options);
  }

  private find(key: string): Promise<Ticket | null> {
    return this.tickets.find(this.identity.request.kind, key, this.options);
  }
}
