import { setTimeout as pause } from 'node:timers/promises';
import { Turns } from '@concordat/client/internal';
import { type ProxyStore, type RecordId } from './proxy-store';

/** The time after a response during which a cancellation may still be on its way. */
export const CONFIRM_MS = 1000;
const POLL_MS = 50;

/** Returns the record that a ticket key names. Other clients choose keys too, and the parts become file names. */
export function recordIn(key: string): RecordId | undefined {
  const [, name, nonce] = /^mcp\/([0-9a-f]{32})\/(\w+)$/.exec(key) ?? [];
  return name === undefined || nonce === undefined ? undefined : { name, nonce };
}

/** Records what happens to a final answer. */
export interface CallRecord {
  markSent(): Promise<void>;
  /** Records that the answer was delivered, so that an identical call gets a new ticket. */
  release(): Promise<void>;
  /** Records that the answer was lost, unless the call already has a newer record. */
  keep(): Promise<void>;
}

/** One process's access to the call records. A read sees all changes that the process has begun before it. */
export class CallRecords {
  private readonly turns = new Turns<string>();
  /** The records of lost answers that could not be restored during an outage of the store, by name. */
  private readonly unsaved = new Map<string, RecordId>();

  constructor(readonly store: ProxyStore) {}

  /** Returns the record with this name, unless its result has been delivered. */
  async find(name: string): Promise<RecordId | undefined> {
    // If the process that sent the result does not release the record in time, the delivery is in doubt.
    for (const endMs = performance.now() + 2 * CONFIRM_MS; ;) {
      const found = await this.turns.run(name, () => this.restore(name).then(() => this.store.read(name)));
      if (found === undefined) return undefined;
      if (!found.isSent || performance.now() > endMs) return { name, nonce: found.nonce };
      await pause(POLL_MS);
    }
  }

  /** Creates a record and returns it, or returns the one that a concurrent call has created. */
  async create(id: RecordId): Promise<RecordId> {
    await this.store.checkRoom?.();
    await this.store.add(id);
    return (await this.find(id.name)) ?? this.create(id);
  }

  /**
   * Returns the steps of an answer's delivery. The delivery sets `note`, if there is one. It leaves the records in place
   * unless `endsCall` is true, and otherwise removes them in their order.
   */
  delivery(ids: readonly RecordId[], note: string | undefined, endsCall: boolean): CallRecord {
    const { store, turns } = this;
    const inTurns = (step: () => Promise<void>): Promise<void> =>
      ids.reduce(
        (inner, { name }) =>
          () =>
            turns.run(name, inner),
        step,
      )();
    return {
      markSent: () =>
        inTurns(async () => {
          for (const id of ids) await store.markSent(id, true);
        }),
      release: () =>
        inTurns(async () => {
          if (note !== undefined) await store.setNote(note, 'delivered');
          for (const id of ids) await (endsCall ? store.remove(id) : store.markSent(id, false));
        }),
      keep: () =>
        inTurns(async () => {
          for (const id of ids) this.unsaved.set(id.name, id);
          for (const id of ids) await this.restore(id.name);
          if (note !== undefined) await store.setNote(note, '');
        }),
    };
  }

  private async restore(name: string): Promise<void> {
    const id = this.unsaved.get(name);
    if (id === undefined) return;
    await this.store.add(id);
    await this.store.markSent(id, false);
    this.unsaved.delete(name);
  }
}
