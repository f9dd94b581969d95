import { Option } from 'commander';
import { duration, durationText } from './duration';

/** An option whose value is a time. The name of the value states its unit, such as `timeoutMs` for `--timeout`. */
export class TimeOption extends Option {
  constructor(
    flags: string,
    description: string,
    private readonly valueName: string,
  ) {
    super(flags, description);
  }

  override attributeName(): string {
    return this.valueName;
  }
}

/** Creates the `--timeout` option, whose value is `timeoutMs`. */
export function timeoutOption(description: string, minMs: number, maxMs: number, defaultMs?: number): Option {
  const option = new TimeOption('--timeout <time>', description, 'timeoutMs').argParser(duration(minMs, maxMs));
  return defaultMs === undefined ? option : option.default(defaultMs, durationText(defaultMs));
}
