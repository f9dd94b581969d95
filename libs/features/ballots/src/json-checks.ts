/** Returns true for a string of 1 to `lengthMax` UTF-16 code units that can be encoded as UTF-8. */
export const isText = (value: unknown, lengthMax: number): value is string =>
  typeof value === 'string' && value.length >= 1 && value.length <= lengthMax && value.isWellFormed();

/** Returns true for an integer from `min` to `max`. */
export const isWhole = (value: unknown, min: number, max: number): value is number =>
  Number.isSafeInteger(value) && (value as number) >= min && (value as number) <= max;
