import { randomUUID } from 'node:crypto';
import { pause, TIMEOUT_MS } from '../swarm/waiting';
import { isTransient } from './database-errors';
import { withoutResult } from './outcomes';
import { type PrunableTable, tablePruning } from './table-pruning';
import type { StoredGrant, StoredOutcome, TicketStore } from './ticket-store';
import { BEGUN, markersIn, TicketRows } from './transaction-store';
import { Turns } from './turns';

/** A ticket table whose database has a clock. Its transactions reject if the table was emptied. */
export interface TimedTable<Transaction> extends PrunableTable<Transaction> {
  /** Returns the database's current time and the time at which it started, in milliseconds. */
  clock(transaction: Transaction): Promise<{ readonly nowMs: number; readonly startedMs: number }>;
}

/** The value of the row `run-<ticket>`. `at` is the database's time, and is absent after the effect has thrown. */
interface Heartbeat {
  readonly run?: string;
  readonly at?: number;
}

type TicketRecord = StoredOutcome | 'begun' | 'running' | undefined;

const HEARTBEAT_MS = 2_000;
/** A run counts as interrupted after this time without a heartbeat. */
export const SILENCE_MS = 10_000;
/** How long a process retries to store an outcome. The call itself waits only for TIMEOUT_MS. */
export const LATE_OUTCOME_MS = 3_600_000;
const POLL_MS = 250;
const RETRY_PAUSE_MS = 500;
const UNUSED_RUNS_MAX = 10_000;

const tickets = new Turns<string>();
/**
 * The ids of this process's runs whose `begun` commit was not acknowledged. The commit may have succeeded, but no effect
 * ever runs under such an id, so a later call may take the ticket over.
 */
const unusedRuns = new Set<string | undefined>();

/** One call's use of a ticket's rows. The Python client writes the same rows. */
class Run<Transaction> {
  private readonly id = randomUUID();
  private readonly rows: TicketRows<Transaction>;
  private readonly heartbeatKey: string;
  private hasWrittenBegun = false;

  constructor(
    private readonly table: TimedTable<Transaction>,
    grant: StoredGrant,
  ) {
    this.rows = new TicketRows(table, grant, true);
    this.heartbeatKey = `run-${grant.ticket}`;
  }

  async once(work: () => Promise<StoredOutcome>, signal: AbortSignal | undefined): Promise<StoredOutcome | 'begun'> {
    for (;;) {
      const record = (await this.inspect()) ?? (await this.begin()) ?? (await this.run(work));
      if (record !== 'running') return record;
      await pause(POLL_MS, signal);
    }
  }

  inspect(): Promise<TicketRecord> {
    return this.table.transaction((transaction) => this.read(transaction));
  }

  private async read(transaction: Transaction): Promise<TicketRecord> {
    const record = await this.rows.read(transaction);
    if (record !== 'begun') return record;
    const { nowMs, startedMs } = await this.table.clock(transaction);
    const { run, at } = JSON.parse((await this.table.get(transaction, this.heartbeatKey)) ?? '{}') as Heartbeat;
    if (unusedRuns.has(run)) return undefined;
    // A run could not send heartbeats while the database was down.
    return at !== undefined && nowMs - Math.max(at, startedMs) < SILENCE_MS ? 'running' : 'begun';
  }

  /** Commits `begun` and resolves with undefined, or resolves with the record that forbids this run. */
  private async begin(): Promise<TicketRecord> {
    const { table, rows } = this;
    try {
      return await table.transaction(async (transaction) => {
        await rows.lock(transaction);
        const known = await this.read(transaction);
        if (known !== undefined) return known;
        const refusal = await rows.refusal(transaction);
        if (refusal !== undefined) {
          await table.put(transaction, rows.key, JSON.stringify(refusal));
          return refusal;
        }
        await table.put(transaction, rows.key, BEGUN);
        await this.writeHeartbeat(transaction);
        this.hasWrittenBegun = true;
        return undefined;
      });
    } catch (thrown) {
      if (this.hasWrittenBegun) unusedRuns.add(this.id);
      if (unusedRuns.size > UNUSED_RUNS_MAX) unusedRuns.delete(unusedRuns.values().next().value);
      throw thrown;
    }
  }

  private async run(work: () => Promise<StoredOutcome>): Promise<StoredOutcome> {
    const stopHeartbeats = this.startHeartbeats();
    let ended: StoredOutcome;
    try {
      ended = await work();
    } catch (thrown) {
      stopHeartbeats();
      // If this write fails, other calls see the end after SILENCE_MS.
      await inTime(this.write(this.heartbeatKey, { run: this.id })).catch(() => undefined);
      throw thrown;
    }
    return inTime(this.writeOutcome(ended).finally(stopHeartbeats));
  }

  /** Returns the function that stops the heartbeats. */
  private startHeartbeats(): () => void {
    let pending: Promise<unknown> | undefined;
    const timer = setInterval(() => {
      pending ??= this.table
        .transaction((transaction) => this.writeHeartbeat(transaction))
        .catch(() => undefined)
        .finally(() => (pending = undefined));
    }, HEARTBEAT_MS).unref();
    return () => clearInterval(timer);
  }

  private async writeHeartbeat(transaction: Transaction): Promise<void> {
    const { nowMs } = await this.table.clock(transaction);
    await this.table.put(transaction, this.heartbeatKey, JSON.stringify({ run: this.id, at: nowMs }));
  }

  /** Only this run replaces its `begun`, so the write needs no lock and can be repeated. */
  private async writeOutcome(ended: StoredOutcome): Promise<StoredOutcome> {
    const deadlineMs = performance.now() + LATE_OUTCOME_MS;
    for (let stored = ended; ;) {
      try {
        await this.write(this.rows.key, stored);
        return stored;
      } catch (thrown) {
        if (performance.now() > deadlineMs) throw thrown;
        if (isTransient(thrown)) await new Promise((resolve) => setTimeout(resolve, RETRY_PAUSE_MS).unref());
        else if (stored.result === undefined) throw thrown;
        else stored = withoutResult(stored, thrown);
      }
    }
  }

  private write(key: string, value: Heartbeat | StoredOutcome): Promise<void> {
    return this.table.transaction(async (transaction) => {
      await this.table.put(transaction, key, JSON.stringify(value));
    });
  }
}

/** Settles like `write`, or rejects after TIMEOUT_MS while the write continues. */
function inTime<T>(write: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error(`the store did not commit within ${TIMEOUT_MS} ms`)), TIMEOUT_MS);
    void write.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

/**
 * Creates a store that commits `begun`, runs the effect without a transaction or connection, and commits the outcome.
 * Heartbeats decide only whether another call waits or reports `unsure`. They never permit a second run.
 */
export const heartbeatStore = <Transaction>(table: TimedTable<Transaction>): TicketStore => ({
  id: table.id,
  rollsBack: false,
  markers: markersIn(table),
  pruning: tablePruning(table),
  once: (grant, work, signal) =>
    tickets.run(`${table.id}/${grant.ticket}`, () => new Run(table, grant).once(() => work(undefined), signal), signal),
  inspect: (grant) => new Run(table, grant).inspect(),
  check: () => table.transaction(() => Promise.resolve()),
});
