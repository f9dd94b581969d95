import { DAY_MS } from '@concordat/protocol';

/** The Gregorian calendar repeats after 400 years. */
const CYCLE_DAYS = 146_097;

const padded = (value: number, digits = 2): string => String(Math.floor(value)).padStart(digits, '0');
const isLeap = (year: number): boolean => year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0);

/** Formats milliseconds since 1970 like `Date.toISOString`, which a pure library may not use. */
export function isoTime(ms: number): string {
  const days = Math.floor(ms / DAY_MS);
  let year = 1970 + 400 * Math.floor(days / CYCLE_DAYS);
  let day = days % CYCLE_DAYS;
  for (; day >= 365 + Number(isLeap(year)); year++) day -= 365 + Number(isLeap(year));
  let month = 1;
  for (const length of [31, 28 + Number(isLeap(year)), 31, 30, 31, 30, 31, 31, 30, 31, 30]) {
    if (day < length) break;
    day -= length;
    month++;
  }
  const time = [(ms % DAY_MS) / 3_600_000, (ms % 3_600_000) / 60_000, (ms % 60_000) / 1_000].map((part) =>
    padded(part),
  );
  return `${String(year)}-${padded(month)}-${padded(day + 1)}T${time.join(':')}.${padded(ms % 1_000, 3)}Z`;
}
