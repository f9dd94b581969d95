import { isInPeriod, type ListedAs, type TicketQuery } from '@concordat/audit-log';
import { withLabel } from '@concordat/shared-state/display-names';
import { renderTable, shortened } from '@concordat/tooling';
import { type Output } from '../../output/output';
import { type Cell, CSV_START, csvRow } from './csv';
import { listVerdict } from './list-summary';
import { type CheckedList } from './ticket-list';
import { withinList } from './tickets-in-list';
import { type Participant, rowOf, type RowVote, type TicketRow } from './ticket-row';

/** Prints a list whose rows need not fit into memory. */
export interface ListFormat {
  /** Adds a finished ticket of the period. */
  add(row: TicketRow, period: TicketQuery): void;
  /** Adds the list's open and earlier tickets, and ends the output. */
  end(list: CheckedList): void;
  /** After `end`: sentences that say which tickets the output has no room for. */
  readonly omissions?: readonly string[];
}

/** A table shows this many of the last tickets. */
export const TABLE_ROWS_MAX = 1_000;

const nameOf = ({ id, name }: Participant): string => name ?? (id === '' ? 'a caller without a key' : id);

function voterText({ approver, key, label }: RowVote): string {
  const person = withLabel(nameOf(approver), label);
  return nameOf(key) === nameOf(approver) ? person : `${person} with ${nameOf(key)}`;
}

const voters = ({ votes }: TicketRow, approve: boolean, text = voterText): string =>
  votes
    .filter((vote) => vote.approve === approve)
    .map(text)
    .join(', ');

type Column = (row: TicketRow, listedAs: ListedAs, period: TicketQuery) => Cell;

const COLUMNS: Readonly<Record<string, Column>> = {
  ticket: (row) => row.id,
  time: (row) => new Date(row.time),
  kind: (row) => row.kind,
  key: (row) => row.key,
  state: (row) => row.state,
  // An earlier list may have the same cost, and a sum over several lists must not count it twice.
  cost: (row, listedAs) => (listedAs === 'earlier' ? null : row.cost),
  cost_max: (row) => row.cost_max,
  requester: (row) => nameOf(row.requester),
  approved_by: (row) => voters(row, true),
  rejected_by: (row) => voters(row, false),
  executor: (row) => row.executor && nameOf(row.executor),
  ended_by: (row) => row.ended_by && nameOf(row.ended_by),
  policy: (row) => row.policy,
  policy_version: (row) => row.policy_version,
  resource: (row) => row.resource,
  arguments: (row) => row.arguments,
  purpose: (row) => row.purpose,
  reason: (row) => row.reason,
  vote_reasons: ({ votes }) =>
    votes.flatMap(({ key, reason }) => (reason === '' ? [] : [`${nameOf(key)}: ${JSON.stringify(reason)}`])).join(', '),
  requester_id: (row) => row.requester.id,
  approving_keys: (row) => voters(row, true, ({ key }) => key.id),
  digest: (row) => row.digest,
  signed_by: (row) => (row.receipt === null ? 'logger' : 'members'),
  entry: (row) => row.entry,
  listed_as: (_, listedAs) => listedAs,
  ended_at: (row) => (row.ended_at === null ? null : new Date(row.ended_at)),
  cost_in_period: (row, _, period) =>
    row.ended_at !== null && isInPeriod(Date.parse(row.ended_at), period) ? row.cost : null,
  vote_times: ({ votes }) =>
    votes.flatMap(({ key, time }) => (time === null ? [] : [`${nameOf(key)}: ${time}`])).join(', '),
};

/** Prints CSV with a header row. */
export function csvFormat({ surroundings }: Output): ListFormat {
  let start = `${CSV_START}${Object.keys(COLUMNS).join()}\r\n`;
  const print = (...values: Parameters<Column>): void => {
    surroundings.out(start + csvRow(Object.values(COLUMNS).map((column) => column(...values))));
    start = '';
  };
  return {
    add: (row, period) => print(row, 'finished', period),
    end({ open, earlier, query, requested = {} }) {
      const period = withinList(requested, query);
      for (const ticket of open) print(rowOf(ticket), 'open', period);
      for (const ticket of earlier) print(rowOf(ticket), 'earlier', period);
      surroundings.out(start);
    },
  };
}

/** Prints one JSON object. It stays incomplete if the list turns out to be invalid. */
export function jsonFormat(output: Output): ListFormat {
  const print = (text: string): void => output.surroundings.out(output.displayed(text));
  let start = '{"tickets":[';
  return {
    add(row) {
      print((start || ',') + JSON.stringify(row));
      start = '';
    },
    end(list) {
      print(`${start}],${JSON.stringify(listVerdict(list)).slice(1)}`);
      output.surroundings.out('\n');
    },
  };
}

function votesText(row: TicketRow): string {
  const rejected = voters(row, false);
  return [voters(row, true) || 'nobody', ...(rejected === '' ? [] : [`rejected by ${rejected}`])].join('; ');
}

const minuteOf = (time: string): string => time.slice(0, 16).replace('T', ' ');

/** Returns the times of the votes in the order of their names. It omits the date if that is the ticket's. */
function voteTimes({ votes, time: ticketTime }: TicketRow): string | null {
  if (votes.every(({ time }) => time === null)) return null;
  return votes
    .toSorted((a, b) => Number(b.approve) - Number(a.approve))
    .map(({ time }) => (time === null ? '-' : minuteOf(time).replace(`${ticketTime.slice(0, 10)} `, '')))
    .join(', ');
}

const HEAD = ['ticket', 'time (UTC)', 'kind', 'key', 'state', 'cost', 'agent', 'approved by', 'arguments', 'voted at'];

function cellsOf(row: TicketRow): unknown[] {
  const { id, time, kind, key, state, cost, requester, arguments: text } = row;
  const cells = [id, minuteOf(time), kind, key && shortened(key, 24), state, cost];
  return [...cells, nameOf(requester), votesText(row), text && shortened(text, 48), voteTimes(row)];
}

/** Prints tables for people: one of the finished tickets, and one each of the open and the earlier ones. */
export function tableFormat(output: Output): ListFormat {
  const rows: unknown[][] = [];
  const omissions: string[] = [];
  const print = (caption: string, shown: readonly unknown[][], count: number): void => {
    output.surroundings.out(`${caption}${renderTable(HEAD, shown)}\n`);
    if (count > shown.length)
      omissions.push(`the table shows the last ${shown.length} of ${count} tickets: --csv and --json show all.`);
  };
  return {
    omissions,
    add(row) {
      rows.push(cellsOf(row));
      if (rows.length > TABLE_ROWS_MAX) rows.shift();
    },
    end({ count, open, earlier }) {
      if (count > 0) print('', rows, count);
      else output.surroundings.out(`No finished ticket ${earlier.length > 0 ? 'of this period ' : ''}matches.\n`);
      for (const [caption, tickets] of [
        ['Still open', open],
        ['From earlier periods, ended in this one', earlier],
      ] as const)
        if (tickets.length > 0)
          print(`\n${caption}:\n`, tickets.slice(-TABLE_ROWS_MAX).map(rowOf).map(cellsOf), tickets.length);
    },
  };
}
