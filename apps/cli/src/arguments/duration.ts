import { DAY_MS } from '@concordat/protocol';
import { InvalidArgumentError } from 'commander';

const UNITS_MS: Readonly<Record<string, number>> = { d: DAY_MS, h: 3_600_000, m: 60_000, s: 1_000, ms: 1 };

/** Returns NaN unless the text is a number with a unit. */
function millisecondsOf(text: string): number {
  const [, amount, unit = ''] = /^(\d+(?:\.\d+)?) ?(ms|s|m|h|d)$/.exec(text) ?? [];
  return Math.round(Number(amount) * (UNITS_MS[unit] ?? NaN));
}

/** Formats a duration in the largest exact unit, in the form that `duration` parses. A single day is `24h`. */
export function durationText(ms: number): string {
  if (ms === 0) return '0s';
  if (ms === DAY_MS) return '24h';
  const [unit, unitMs] = Object.entries(UNITS_MS).find(([, each]) => ms % each === 0) ?? ['ms', 1];
  return `${ms / unitMs}${unit}`;
}

/**
 * Returns a parser that converts a duration such as `10s` to milliseconds, or to units of `unitMs`. The text needs a
 * unit, because a bare number could mean seconds or milliseconds.
 */
export const duration =
  (minMs: number, maxMs: number, unitMs = 1) =>
  (text: string): number => {
    const ms = text === '0' ? 0 : millisecondsOf(text);
    if (ms >= minMs && ms <= maxMs) return ms / unitMs;
    const range = `from ${durationText(minMs)} to ${durationText(maxMs)}`;
    throw new InvalidArgumentError(`It must be a duration with a unit (ms, s, m, h or d), such as 10s, ${range}.`);
  };

/** Extends the parser of an option that counts in units of `unitMs`, so that it also accepts a duration such as `3d`. */
export const orDuration =
  (unitMs: number, parse: (text: string) => number) =>
  (text: string): number => {
    const ms = millisecondsOf(text);
    return parse(Number.isNaN(ms) ? text : String(ms / unitMs));
  };
