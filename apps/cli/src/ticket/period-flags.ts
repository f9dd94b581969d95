import { type PolicyTerms } from '@concordat/client';
import { POLICY_DEFAULTS, REMEMBER_MS, TICKET_BOUNDS, withRememberMs } from '@concordat/shared-state';
import { type Command } from 'commander';
import { duration, durationText } from '../arguments/duration';

/** The flags for how long members store ended tickets and their keys. */
export interface PeriodFlags {
  readonly keep?: number;
  readonly remember?: number;
  readonly shrinkEarly?: boolean;
}

type Periods = Pick<PolicyTerms, 'keep_ms' | 'remember_ms' | 'shrink_early'>;

export const PERIOD_FLAGS: readonly (keyof PeriodFlags)[] = ['keep', 'remember', 'shrinkEarly'];

/** Adds the flags to `ticket policy set`, or without defaults to `update`. */
export function periodOptions(command: Command, { hasDefaults }: { readonly hasDefaults: boolean }): Command {
  const { timeMsMin, longMsMax } = TICKET_BOUNDS;
  const byDefault = (ms: number): string => (hasDefaults ? ` (default: ${durationText(ms)})` : '');
  command
    .option(
      '--keep <time>',
      `time for which an ended ticket is kept whole${byDefault(POLICY_DEFAULTS.keep_ms)}`,
      duration(timeMsMin, longMsMax),
    )
    .option(
      '--remember <time>',
      `time for which the key of an action that has run cannot run again; with 0, it can after --keep${byDefault(REMEMBER_MS)}`,
      duration(0, longMsMax),
    )
    .option('--shrink-early', "shrink a requester's oldest tickets to their keys when it needs the room");
  return hasDefaults ? command : command.option('--no-shrink-early', 'keep each ticket whole for all of --keep');
}

/** Returns the terms with the flags applied. */
export function withPeriods<Terms extends Periods>(terms: Terms, flags: PeriodFlags = {}): Terms {
  const { shrink_early: shrinksEarly, ...others } = terms;
  return withRememberMs({
    ...others,
    ...(flags.keep !== undefined && { keep_ms: flags.keep }),
    ...(flags.remember !== undefined && { remember_ms: flags.remember }),
    ...((flags.shrinkEarly ?? shrinksEarly) === true && { shrink_early: true }),
  } as Terms);
}
