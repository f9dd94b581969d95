import { InvalidArgumentError } from 'commander';

const UNITS: readonly (readonly [name: string, bytes: number])[] = [
  ['TiB', 2 ** 40],
  ['TB', 1e12],
  ['GiB', 2 ** 30],
  ['GB', 1e9],
  ['MiB', 2 ** 20],
  ['MB', 1e6],
  ['KiB', 2 ** 10],
  ['kB', 1e3],
  ['B', 1],
];

/** Formats a size in the largest exact unit, in a form that `size` parses. */
export function sizeText(bytes: number): string {
  const [unit, unitBytes] = UNITS.find(([, each]) => bytes >= each && bytes % each === 0) ?? ['B', 1];
  return `${bytes / unitBytes} ${unit}`;
}

/** Formats a size in MiB or GiB, with one decimal. */
export const roundedSizeText = (bytes: number): string =>
  bytes < 2 ** 30 ? `${(bytes / 2 ** 20).toFixed(1)} MiB` : `${(bytes / 2 ** 30).toFixed(1)} GiB`;

/** Parses a size such as `64MiB` to bytes. A number without a unit counts bytes. */
export function size(text: string): number {
  const [, amount, unit = 'B'] = /^(\d+(?:\.\d+(?= ?[kmgt]))?) ?([a-z]+)?$/i.exec(text) ?? [];
  const [, unitBytes = NaN] = UNITS.find(([name]) => name.toLowerCase() === unit.toLowerCase()) ?? [];
  const bytes = Math.round(Number(amount) * unitBytes);
  if (Number.isSafeInteger(bytes)) return bytes;
  throw new InvalidArgumentError('It must be a size in B, kB, MB, GB, TB, KiB, MiB, GiB or TiB, such as 64MiB.');
}
