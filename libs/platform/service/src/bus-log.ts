import { type BusStatus } from '@concordat/nats';
import { type ServiceLogger } from './app/logger.module';
import { throttledWarning } from './throttled-warning';

/**
 * Returns a function that logs the bus's status changes. The broker's errors are throttled, because any caller can
 * trigger them by forging a reply subject.
 */
export function busLog(
  logger: Pick<ServiceLogger, 'info' | 'warn'>,
  monotonicMs?: () => number,
): (status: BusStatus) => void {
  const warn = throttledWarning(logger, 'bus', monotonicMs);
  return (status) => (status.kind === 'fault' ? warn(status) : logger.info(status, 'bus'));
}
