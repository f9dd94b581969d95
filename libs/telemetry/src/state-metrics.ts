import { FAILURES, type StateView } from '@concordat/shared-state';
import { type Meters } from './meters';

type StateResult = 'ok' | keyof typeof FAILURES;
/** What a request about the shared state comes to. */
const STATE_RESULTS = ['ok', ...Object.keys(FAILURES)] as readonly StateResult[];

/** Limits at which the state refuses writes. The history is not among them: it drops its oldest changes. */
const REFUSING = ['bytes', 'keys', 'leases'] as const;
const MEASURED = [...REFUSING, 'history_bytes'] as const;

/** Metrics of the keys, leases and locks at a member. `sample` sets the gauges. */
export function createStateMetrics({
  counter,
  gauge,
  closed,
  closedGauge,
}: Pick<Meters, 'counter' | 'gauge' | 'closed' | 'closedGauge'>) {
  const revision = gauge('state_revision', 'The revision of the shared state that this node has executed.');
  const used = {
    bytes: gauge('state_bytes', 'Bytes of the keys, values, leases and locks in the shared state.'),
    keys: gauge('state_keys', 'Keys in the shared state.'),
    leases: gauge('state_leases', 'Leases in the shared state.'),
    history_bytes: gauge('state_history_bytes', 'Bytes of the changes that are kept for watchers.'),
  };
  const allowed = {
    bytes: gauge('state_limit_bytes', 'Bytes that the shared state may have.'),
    keys: gauge('state_limit_keys', 'Keys that the shared state may have.'),
    leases: gauge('state_limit_leases', 'Leases that the shared state may have.'),
    history_bytes: gauge('state_limit_history_bytes', 'Bytes of changes above which the oldest are dropped.'),
  };
  const ratio = closedGauge('state_used_ratio', 'How full the shared state is, by limit.', 'limit', REFUSING);
  return {
    requests: closed(
      'state_requests_total',
      "Ordered requests about the shared state, members' own among them, by result: `ok` or the code of the failure.",
      'result',
      STATE_RESULTS,
    ),
    leasesExpired: counter('state_leases_expired_total', 'Leases that ended because nobody renewed them.'),
    sample(view: Pick<StateView, 'revision' | 'usage' | 'limits'>): void {
      const { usage, limits } = view;
      revision.set(view.revision);
      for (const name of MEASURED) {
        used[name].set(usage[name]);
        allowed[name].set(limits[name]);
      }
      // An operator may set a limit to 0.
      for (const name of REFUSING) ratio.set(name, usage[name] / Math.max(1, limits[name]));
    },
  };
}
