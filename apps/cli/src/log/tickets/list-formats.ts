import { type TicketListProof } from '@concordat/client/internal';
import { withLabel } from '@concordat/shared-state/display-names';
import { renderTable, shortened } from '@concordat/tooling';
import { type Output } from '../../output/output';
import { type Cell, CSV_START, csvRow } from './csv';
import { type Participant, type RowVote, type TicketRow } from './ticket-row';

/** Prints a list whose rows need not fit into memory. */
export interface ListFormat {
  add(row: TicketRow): void;
  end(proof: TicketListProof): void;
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

const COLUMNS: Readonly<Record<string, (row: TicketRow) => Cell>> = {
  ticket: (row) => row.id,
  time: (row) => new Date(row.time),
  kind: (row) => row.kind,
  key: (row) => row.key,
  state: (row) => row.state,
  cost: (row) => row.cost,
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
};

/** Prints CSV with a header row. */
export function csvFormat({ surroundings }: Output): ListFormat {
  let start = `${CSV_START}${Object.keys(COLUMNS).join()}\r\n`;
  return {
    add(row) {
      surroundings.out(start + csvRow(Object.values(COLUMNS).map((column) => column(row))));
      start = '';
    },
    end: () => surroundings.out(start),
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
    end(proof) {
      print(`${start}],${JSON.stringify(proof).slice(1)}`);
      output.surroundings.out('\n');
    },
  };
}

function votesText(row: TicketRow): string {
  const rejected = voters(row, false);
  return [voters(row, true) || 'nobody', ...(rejected === '' ? [] : [`rejected by ${rejected}`])].join('; ');
}

/** Prints a table for people. */
export function tableFormat(output: Output): ListFormat {
  const head = ['ticket', 'time (UTC)', 'kind', 'key', 'state', 'cost', 'agent', 'approved by', 'arguments'];
  const rows: unknown[][] = [];
  return {
    add(row) {
      const { id, time, kind, key, state, cost, requester, arguments: text } = row;
      const cells = [id, time.slice(0, 16).replace('T', ' '), kind, key && shortened(key, 24), state, cost];
      rows.push([...cells, nameOf(requester), votesText(row), text && shortened(text, 48)]);
      if (rows.length > TABLE_ROWS_MAX) rows.shift();
    },
    end({ count }) {
      output.surroundings.out(`${count === 0 ? 'No finished ticket matches.' : renderTable(head, rows)}\n`);
      if (count > rows.length)
        output.warning(`the table shows the last ${rows.length} of ${count} tickets: --csv and --json show all.`);
    },
  };
}
