import { operationEntry } from '../operations/table';
import type { StateOperation } from '../requests';
import { isFailure, type Outcomes } from '../results';
import type { UnorderedRead } from './question';

/** One member's results for the reads of a question. The results contain no `revision` of the state. */
export interface Evaluation {
  readonly results: readonly object[];
  /** The results were the same at every revision from this one to the member's current revision. */
  readonly since: number;
}

/**
 * Upper bounds for the revisions of the latest changes. They are not part of the agreed state: after a restart, they
 * start at the restored revision.
 */
export interface LastChanges {
  readonly keyDeleted: number;
  /** Returns the latest change to the first key with this prefix that follows the key `after`. */
  readonly nextKey: (prefix: string, after: string) => number;
  /** Returns the latest call that changed the data of this application, or of any. */
  readonly appWrite: (app: string | undefined) => number;
  readonly idempotencyRecord: number;
  /** The latest change to anything other than keys. */
  readonly other: number;
}

/** Returns true for writes that cannot change the result of a read of locks, tickets, policies or halts. */
export function writesOnlyKeys({ op }: StateOperation): boolean {
  const { affects } = operationEntry(op);
  return affects === 'key' || affects === 'keys' || op === 'call_app';
}

/** The failures that depend on an application's data. */
const QUERY_FAILURES: readonly string[] = ['APP_ERROR', 'APP_LIMIT'];

/** Returns a revision from which a read has always had its current result. It need not be the lowest such revision. */
export function unchangedSince(read: UnorderedRead, result: object, last: LastChanges): number {
  if (isFailure(result))
    return Math.max(last.other, QUERY_FAILURES.includes(result.error) ? last.appWrite(undefined) : 0);
  switch (read.op) {
    case 'get':
      return (result as Outcomes['get']).entry?.revision ?? last.keyDeleted;
    case 'list': {
      const { entries, more } = result as Outcomes['list'];
      // `more` has been true at least since the key after the page was written.
      const moreSince = more ? last.nextKey(read.prefix, entries.at(-1)?.key ?? '') : 0;
      return Math.max(moreSince, last.keyDeleted, ...entries.map(({ revision }) => revision));
    }
    case 'get_ticket':
      return (result as Outcomes['get_ticket']).ticket.revision;
    case 'query_app':
      return Math.max(last.other, last.appWrite(read.app));
    case 'get_app':
      return Math.max(last.other, last.appWrite(read.app), last.idempotencyRecord);
    case 'list_apps':
      return Math.max(last.other, last.appWrite(undefined));
    case 'get_lock':
    case 'find_ticket':
    case 'equal_tickets':
    case 'list_tickets':
    case 'get_arguments':
    case 'get_policy':
    case 'list_policies':
    case 'list_halts':
    case 'get_clients':
    case 'list_clients':
      return last.other;
  }
}
