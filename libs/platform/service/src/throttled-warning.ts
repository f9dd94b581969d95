import { type ServiceLogger } from './app/logger.module';

const EVERY_MS = 10_000;

/**
 * Returns a function that logs a warning at most every ten seconds, for events that a caller can trigger at any rate.
 * The log field `unwritten` counts the suppressed warnings.
 */
export function throttledWarning(
  logger: Pick<ServiceLogger, 'warn'>,
  message: string,
  monotonicMs: () => number = () => performance.now(),
): (fields: object) => void {
  let lastMs = -Infinity;
  let unwritten = 0;
  return (fields) => {
    if (monotonicMs() - lastMs < EVERY_MS) {
      unwritten += 1;
      return;
    }
    logger.warn(unwritten === 0 ? fields : { ...fields, unwritten }, message);
    lastMs = monotonicMs();
    unwritten = 0;
  };
}
