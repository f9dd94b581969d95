import { errorReply } from '@concordat/api';
import { type OnEmitted } from '@concordat/nats';
import { type ServiceLogger } from '../app/logger.module';
import { type Metrics } from '../app/metrics.module';
import { throttledWarning } from '../throttled-warning';

/** Counts each emitted call, and logs failures. The error's message is not logged, because it can quote the request. */
export function emitReport({ emits }: Pick<Metrics, 'emits'>, logger: Pick<ServiceLogger, 'warn'>): OnEmitted {
  const warn = throttledWarning(logger, 'an emitted call failed: repeat it with send to see the whole error');
  return (outcome, verb, thrown) => {
    emits.inc(outcome);
    if (outcome !== 'executed') warn({ verb, outcome, code: errorReply(thrown).body.error.code });
  };
}
