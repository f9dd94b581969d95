import { FAILURES, type StateView } from '@concordat/shared-state';
import { type Meters } from './meters';

type StateResult = 'ok' | keyof typeof FAILURES;
/** The possible results of a request to the shared state. */
const STATE_RESULTS = ['ok', ...Object.keys(FAILURES)] as readonly StateResult[];

/**
 * The limits of the shared state that cause writes to be rejected. The history limit is not listed, because a full
 * history discards its oldest changes and rejects nothing.
 */
const REFUSING = ['bytes', 'keys', 'leases'] as const;
const MEASURED = [...REFUSING, 'history_bytes'] as const;

/** Creates a member's metrics for keys, leases and locks. `sample` updates the gauges. */
export function createStateMetrics({
  counter,
  gauge,
  closed,
  closedGauge,
}: Pick<Meters, 'counter' | 'gauge' | 'closed' | 'closedGauge'>) {
  const revision = gauge('state_revision', 'The revision of the shared state at this member.');
  const used = {
    bytes: gauge('state_bytes', 'Bytes of the keys, values, leases and locks in the shared state.'),
    keys: gauge('state_keys', 'Keys in the shared state.'),
    leases: gauge('state_leases', 'Leases in the shared state.'),
    history_bytes: gauge('state_history_bytes', 'Bytes of change history retained for watchers.'),
  };
  const idempotency = gauge(
    'state_idempotency_bytes',
    'Bytes of the results that are stored for idempotency keys, in addition to `state_bytes`.',
  );
  const allowed = {
    bytes: gauge('state_limit_bytes', 'The limit on the size of the shared state, in bytes.'),
    keys: gauge('state_limit_keys', 'The limit on the number of keys in the shared state.'),
    leases: gauge('state_limit_leases', 'The limit on the number of leases in the shared state.'),
    history_bytes: gauge(
      'state_limit_history_bytes',
      'The limit on the change history, in bytes. Above it, the oldest changes are discarded.',
    ),
  };
  const ratio = closedGauge(
    'state_used_ratio',
    'Usage of the shared state divided by its limit, for each limit.',
    'limit',
    REFUSING,
  );
  return {
    requests: closed(
      'state_requests_total',
      "Executed requests to the shared state, including members' own requests, by result: `ok` or the error code.",
      'result',
      STATE_RESULTS,
    ),
    unorderedReads: closed(
      'state_unordered_reads_total',
      'Reads that this member tried to answer without ordering, by result: `ok`, or `no_quorum` if they had to be ordered.',
      'result',
      ['ok', 'no_quorum'] as const,
    ),
    keepAlives: closed(
      'state_keep_alives_total',
      'Keep-alives that this member received from holders, by result: `ok`, or `no_quorum` if the renewal had to be ordered.',
      'result',
      ['ok', 'no_quorum'] as const,
    ),
    leasesExpired: counter('state_leases_expired_total', 'Leases that expired because they were not renewed.'),
    sample(view: Pick<StateView, 'revision' | 'usage' | 'limits' | 'idempotencyBytes'>): void {
      const { usage, limits } = view;
      revision.set(view.revision);
      idempotency.set(view.idempotencyBytes);
      for (const name of MEASURED) {
        used[name].set(usage[name]);
        allowed[name].set(limits[name]);
      }
      // Avoid dividing by zero, because an operator may set a limit to 0.
      for (const name of REFUSING) ratio.set(name, usage[name] / Math.max(1, limits[name]));
    },
  };
}
