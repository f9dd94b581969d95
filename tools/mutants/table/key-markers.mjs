import { patch, test } from './build.mjs';

const MARKERS = 'client/tickets/action-markers';
const UPKEEP = 'client/tickets/store-upkeep';

/**
 * @param {string} name
 * @param {string} rule
 * @param {import('../types').Patch} change
 * @param {import('../types').TestKiller} killer
 */
const mutant = (name, rule, change, killer) => ({ name, section: '15', rule, patches: [change], killers: [killer] });

/** Mutants of the markers with which a store runs an action once, and of the pruning of its records. */
export const KEY_MARKERS = [
  mutant(
    'store-runs-forgotten-key',
    'A store does not run a key again under a new ticket.',
    patch(MARKERS, 'if (!needsMarker(ticket)) return {};', 'if (true) return {};'),
    test(MARKERS, 'returns the earlier result, ends without a charge, and does so again for a retry'),
  ),
  mutant(
    'file-store-ignores-lost-claim',
    'Of two tickets that claim a marker in a file, one runs.',
    patch('client/tickets/file-store', '? KEY_TAKEN : undefined', '? undefined : undefined'),
    test(MARKERS, 'in files lets only one of two tickets run that both found none'),
  ),
  mutant(
    'table-store-claims-without-lock',
    'Of two tickets that claim a marker in a table, one runs.',
    patch('client/tickets/transaction-store', 'if (marker !== undefined) await', 'if (false) await'),
    test(MARKERS, 'in a database lets only one of two tickets run that both found none'),
  ),
  mutant(
    'marker-ignores-arguments',
    'A marker gives no result to other arguments.',
    patch(MARKERS, 'run.digest === shortDigest(action) &&', ''),
    test(MARKERS, 'fails with KEY_REUSED for other arguments'),
  ),
  mutant(
    'failed-run-loses-its-marker',
    'A failed action keeps its marker after the rollback.',
    patch('client/tickets/with-ticket', "stored.outcome === 'failed' ? this.marker : undefined", 'undefined'),
    test(MARKERS, 'fails with FAILED if the earlier run has failed'),
  ),
  mutant(
    'marker-ends-with-one-clock',
    'One jump of a clock does not allow reuse.',
    patch(MARKERS, 'Math.min(Date.now(), logTime)', 'Date.now()'),
    test(MARKERS, 'ends with an explicit `remember_ms` only if the log time and the local clock have both passed it'),
  ),
  mutant(
    'interrupted-run-frees-its-key',
    'An unknown outcome does not free a key.',
    patch(MARKERS, "?? 'unsure')", "?? 'no_effect')"),
    test(MARKERS, 'reports an interrupted run as unsure if the swarm has forgotten its settlement'),
  ),
  mutant(
    'marker-gives-result-to-other-client',
    'A marker gives another client only the outcome of a default key.',
    patch('client/tickets/earlier-result', 'mayRead ? record : undefined', 'record'),
    test(UPKEEP, 'gives another client only the outcome of a default key'),
  ),
  mutant(
    'conversations-share-a-marker',
    'Each conversation has its own marker.',
    patch('client/tickets/marker-format', 'action.kind, key, conversation)', 'action.kind, key)'),
    test(UPKEEP, 'tells two conversations with the same tool call id apart'),
  ),
  mutant(
    'store-is-pruned-by-one-clock',
    'One jump of a clock prunes nothing.',
    patch(UPKEEP, 'Math.min(Date.now(), ticket.started_at ?? 0)', 'Date.now()'),
    test(UPKEEP, 'keeps a record if only the local clock has jumped'),
  ),
  mutant(
    'store-is-pruned-under-valid-receipt',
    'A record stays while its receipt is valid.',
    patch(UPKEEP, 'ticket.use_by ?? 0', '0'),
    test(UPKEEP, "keeps a record while the ticket's receipt is valid"),
  ),
  mutant(
    'pruned-record-loses-its-outcome',
    'The outcome outlasts the record.',
    patch('client/tickets/file-pruning', 'if (end !== undefined)', 'if (false)'),
    test(UPKEEP, 'returns the stored result without a new ticket, and later only the outcome'),
  ),
];
