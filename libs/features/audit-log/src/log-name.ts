/** The maximum number of restores with a gap for one logger. Each takes one of the logs that members record. */
export const RESTORES_MAX = 16;

/** The parts of a log's name. */
export interface LogName {
  /** The node id of the memory logger. */
  readonly logger: string;
  /** How often the log was restored with a gap. */
  readonly restores: number;
}

/**
 * Returns the name under which members record a log. A log that has lost witnessed entries cannot extend its witnessed
 * head. It continues under a new name, and members keep the last head of the old name forever (Spec §12.7).
 */
export const logName = ({ logger, restores }: LogName): string =>
  restores === 0 ? logger : `${logger}_restored_${String(restores)}`;

/** The inverse of `logName`. */
export function parseLogName(log: string): LogName {
  const [, logger, count] = /^(.+)_restored_([1-9]\d?)$/.exec(log) ?? [];
  const restores = Number(count);
  return logger !== undefined && restores <= RESTORES_MAX ? { logger, restores } : { logger: log, restores: 0 };
}
