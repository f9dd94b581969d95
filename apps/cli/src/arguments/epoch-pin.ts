import { parsePin } from '@concordat/client/internal';
import type { EpochPin } from '@concordat/client/verify';
import { usageError } from '@concordat/tooling';
import { InvalidArgumentError, Option } from 'commander';
import { type Session } from '../session';

const SETTING = 'CONCORDAT_PIN_EPOCH';
const FORM = 'must be EPOCH or EPOCH:TABLE_HASH, as shown by `concordat audit epochs`';

/** The parsed value of `--pin-epoch`. */
export interface PinOptions {
  readonly pinEpoch?: EpochPin;
}

/** Creates the `--pin-epoch` option, which sets the oldest epoch whose signatures are accepted. */
export const pinOption = (defaultText = SETTING): Option =>
  new Option(
    '--pin-epoch <epoch[:hash]>',
    `reject signatures from epochs before this one (default: ${defaultText})`,
  ).argParser((text) => {
    const pin = parsePin(text);
    if (pin === undefined) throw new InvalidArgumentError(`It ${FORM}.`);
    return pin;
  });

/**
 * Returns the epoch pin from `--pin-epoch` or, without that option, from the environment. Throws a CliError if the pin
 * is invalid.
 */
export function pinOf({ pinEpoch }: PinOptions, session: Pick<Session, 'setting'>): EpochPin | undefined {
  if (pinEpoch !== undefined) return pinEpoch;
  const text = session.setting(SETTING);
  if (text === undefined) return undefined;
  const pin = parsePin(text);
  if (pin === undefined) throw usageError(`${SETTING} ${FORM}.`);
  return pin;
}
