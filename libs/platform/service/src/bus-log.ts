import { type BusStatus } from '@concordat/nats';
import { type ServiceLogger } from './app/logger.module';

const FAULT_EVERY_MS = 10_000;

/**
 * Returns a listener that logs connection events. Broker errors are logged at most once per ten seconds, because any
 * caller can trigger them by forging a reply subject. The log field `unwritten` counts the suppressed errors.
 */
export function busLog(
  logger: Pick<ServiceLogger, 'info' | 'warn'>,
  monotonicMs: () => number = () => performance.now(),
): (status: BusStatus) => void {
  let lastMs = -Infinity;
  let unwritten = 0;
  return (status) => {
    if (status.kind !== 'fault') {
      logger.info(status, 'bus');
      return;
    }
    if (monotonicMs() - lastMs < FAULT_EVERY_MS) {
      unwritten += 1;
      return;
    }
    logger.warn(unwritten === 0 ? status : { ...status, unwritten }, 'bus');
    lastMs = monotonicMs();
    unwritten = 0;
  };
}
