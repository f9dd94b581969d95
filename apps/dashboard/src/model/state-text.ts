import type { ClientNames } from '@concordat/shared-state/display-names';
import type { Lock, StateAnswer } from './answers';
import { grouped } from './format';

const ESCAPES: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

/**
 * Escapes invisible characters in untrusted text. Such characters can break lines, reorder text, or make two different
 * keys look the same.
 */
export const visible = (text: string): string =>
  text.replaceAll(
    /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}]/gu,
    (character) => ESCAPES[character] ?? `\\u{${(character.codePointAt(0) ?? 0).toString(16)}}`,
  );

/**
 * Escapes invisible characters in formatted JSON. Line breaks and tabs are kept, because in valid JSON they can only be
 * formatting between values.
 */
export const visibleJson = (text: string): string => text.replaceAll('\r\n', '\n').replaceAll(/[^\n\t]+/g, visible);

/** Returns a value, with an ellipsis if the server truncated it. */
export const valueText = ({ value, bytes }: { readonly value: string; readonly bytes: number }): string =>
  new TextEncoder().encode(value).length < bytes ? `${value}…` : value;

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

/** Formats a size, such as `812 B`, `1.5 KiB` or `256 MiB`. */
export function bytesText(bytes: number): string {
  const power = Math.min(UNITS.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  const count = bytes / 1_024 ** power;
  return `${count < 10 ? Number(count.toFixed(1)) : Math.floor(count)} ${UNITS[power] ?? ''}`;
}

/** Formats a duration, rounded down, such as `0.8 s`, `42 s`, `5 min` or `3 h`. */
export function timeText(ms: number): string {
  if (ms < 10_000) return `${Math.floor(ms / 100) / 10} s`;
  if (ms < 120_000) return `${Math.floor(ms / 1_000)} s`;
  if (ms < 7_200_000) return `${Math.floor(ms / 60_000)} min`;
  const hours = Math.floor(ms / 3_600_000);
  return hours < 48 ? `${hours} h` : `${Math.floor(hours / 24)} d ${hours % 24} h`;
}

const OWNER_CHARACTERS = 10;

/** Formats a client by its name, or else by the start of its id. */
export const ownerText = (owner: string, names?: ClientNames): string =>
  owner === '' ? 'no client key' : visible(names?.[owner] ?? owner.slice(0, OWNER_CHARACTERS));

/**
 * Summarizes a lock's permits, and the holders and waiters that are not listed. Returns an empty string if there is
 * nothing to add.
 */
export function queueText({ permits, held, waiting, holders, waiters }: Lock): string {
  const [holding, queued] = [held - holders.length, waiting - waiters.length];
  return [
    permits > 1 && `${grouped(held)} of ${grouped(permits)} permits taken`,
    holding > 0 && `${grouped(holding)} more ${holding === 1 ? 'holder' : 'holders'}`,
    queued > 0 && `${grouped(queued)} more waiting`,
  ]
    .filter((part) => part !== false)
    .join(', ');
}

/** The usage of one limit. */
export interface Share {
  readonly title: string;
  /** From 0 to 100. */
  readonly percent: number;
  readonly percentText: string;
  readonly detail: string;
  readonly tone: 'good' | 'care' | 'bad';
}

/** The warning threshold, which matches the alerts StateNearlyFull and BudgetNearlySpent. */
const NEARLY_FULL_PERCENT = 80;

/** Computes the usage of a limit. `full` is the label to show when the limit is reached. */
export function shareOf(
  title: string,
  used: number,
  limit: number,
  text: (count: number) => string,
  full = 'full',
): Share {
  const percent = used >= limit ? 100 : (100 * used) / limit;
  const percentText = percent > 0 && percent < 1 ? 'below 1 %' : `${Math.floor(percent)} %`;
  const share = { title, percent, percentText, detail: `${text(used)} of ${text(limit)}` };
  if (percent === 100) return { ...share, percentText: full, tone: 'bad' };
  if (percent > NEARLY_FULL_PERCENT) return { ...share, percentText: `${percentText}, nearly ${full}`, tone: 'care' };
  return { ...share, tone: 'good' };
}

/** Returns the usage of each limit at which the shared state rejects writes. */
export const sharesOf = ({ usage, limits }: Pick<StateAnswer, 'usage' | 'limits'>): readonly Share[] => [
  shareOf('Size', usage.bytes, limits.bytes, bytesText),
  shareOf('Keys', usage.keys, limits.keys, grouped),
  shareOf('Leases', usage.leases, limits.leases, grouped),
];
