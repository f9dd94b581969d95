const NUMBERS = [
  'no',
  'one',
  'two',
  'three',
  'four',
  'five',
  'six',
  'seven',
  'eight',
  'nine',
  'ten',
  'eleven',
  'twelve',
];

/** Formats a number up to twelve as a word, and a larger one in digits. */
export const numberWord = (count: number): string => NUMBERS[count] ?? String(count);

/** Capitalizes the first letter. */
export const sentence = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** Joins names as `a`, `a and b` or `a, b and c`. With more than `max` names, the rest is shown as a count. */
export function listed(names: readonly string[], max = 4): string {
  const shown = names.length > max ? [...names.slice(0, max - 1), `${names.length - max + 1} more`] : names;
  const last = shown.at(-1) ?? 'nobody';
  return shown.length < 2 ? last : `${shown.slice(0, -1).join(', ')} and ${last}`;
}

/** Replaces hyphens and underscores with spaces, as in `message flooding`. */
export const plain = (name: string): string => name.replaceAll('-', ' ').replaceAll('_', ' ');

const SECOND_MS = 1_000;
const MINUTE_MS = 60 * SECOND_MS;
const HOUR_MS = 60 * MINUTE_MS;

/** Formats a duration, such as `38 ms` or `1.2 s`. */
export const durationText = (ms: number): string =>
  ms < SECOND_MS ? `${Math.round(ms)} ms` : `${(ms / SECOND_MS).toFixed(1)} s`;

/** Formats an age, such as `just now`, `12 s ago` or `3 min ago`. */
export function agoText(ms: number): string {
  if (ms < 2 * SECOND_MS) return 'just now';
  if (ms < MINUTE_MS) return `${Math.floor(ms / SECOND_MS)} s ago`;
  if (ms < HOUR_MS) return `${Math.floor(ms / MINUTE_MS)} min ago`;
  return `${Math.floor(ms / HOUR_MS)} h ago`;
}

/** Formats a number with its digits in groups of three. */
export const grouped = (count: number): string => String(Math.round(count)).replace(/\B(?=(\d{3})+$)/g, '\u2009');

/** Formats a rate, with one decimal place if it is below 10. */
export const rateText = (perSecond: number): string =>
  perSecond >= 10 || Number.isInteger(perSecond) ? grouped(perSecond) : perSecond.toFixed(1);

/** Formats a time in UTC, such as `2027-01-09 14:30:05`, so that all readers of a link see the same times. */
export function utcText(ms: number): string {
  const date = new Date(ms);
  return Number.isNaN(date.getTime()) ? `${ms} ms after 1970` : date.toISOString().replace(/T(.{8}).*/, ' $1');
}
