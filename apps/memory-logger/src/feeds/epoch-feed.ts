import { type TicketNote } from '@concordat/audit-log';
import { type Committee, type Epochs, type EpochTable, epochTableToJson } from '@concordat/protocol';
import { type TicketFeedOptions } from './ticket-feed';

/** The dependencies of an EpochFeed. Its position is the number of the last logged epoch. */
export interface EpochFeedOptions extends Pick<TicketFeedOptions, 'findPlace' | 'mayRecord' | 'record' | 'settle'> {
  readonly epochs: Pick<Epochs, 'all'>;
}

const CHANGED_BYTES_MAX = 32 * 1024;
const EPOCHS_PER_PULL = 256;

type Fields = Record<string, unknown>;

/** Returns the fields of `after` that differ from `before`. A removed field has the value null. */
function difference(before: Fields, after: Fields): Fields {
  const names = Object.keys({ ...before, ...after });
  const changed = names.filter((name) => JSON.stringify(before[name]) !== JSON.stringify(after[name]));
  return Object.fromEntries(changed.map((name) => [name, after[name] ?? null]));
}

/** Returns a table's settings, and each member as the field `member/ID`. */
function fieldsOf(table: EpochTable): Fields {
  const { members, ...fields } = epochTableToJson(table);
  for (const [at, { nodeId }] of table.members.entries()) fields[`member/${nodeId}`] = (members as unknown[])[at];
  return fields;
}

function noteOf(previous: Committee, { table, hash }: Committee): TicketNote {
  const { epoch, baseSequence } = table;
  const changed = difference(fieldsOf({ ...previous.table, epoch, baseSequence }), fieldsOf(table));
  const fits = JSON.stringify(changed).length <= CHANGED_BYTES_MAX;
  return { about: 'epoch', epoch, first_sequence: baseSequence + 1, table_hash: hash, changed: fits ? changed : null };
}

/**
 * Logs each change of the member table once, from the verified epoch chain. Members never prune that chain, so this
 * feed has no gaps.
 */
export class EpochFeed {
  private logged: number | undefined;

  constructor(private readonly options: EpochFeedOptions) {}

  /** Logs new epochs, and resolves with true if there were any. Rejects if `findPlace` or `settle` rejects. */
  async pull(): Promise<boolean> {
    const { epochs, findPlace, mayRecord, record, settle } = this.options;
    if (epochs.all.length === 1) return false;
    const logged = (this.logged ??= await findPlace());
    const [first, ...later] = epochs.all.filter(({ epoch }) => epoch >= logged).slice(0, EPOCHS_PER_PULL);
    if (first === undefined || later.length === 0 || !mayRecord()) return false;
    for (const [at, committee] of later.entries()) record(noteOf(later[at - 1] ?? first, committee));
    this.logged = first.epoch + later.length;
    await settle(this.logged);
    return true;
  }
}
