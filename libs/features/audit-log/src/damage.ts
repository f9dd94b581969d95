import { signedShape } from '@concordat/guards';
import { canonicalJson, unlessError, unlessThrown } from '@concordat/protocol';
import {
  canonicalInteger,
  type Checked,
  flag,
  hexDigest,
  list,
  record,
  ShapeError,
  validated,
} from '@concordat/protocol/checks';
import type { LogEvent } from './entry';
import { isoTime } from './iso-time';
import { TICKET_SOURCE } from './ticket-note';

/** The maximum number of ranges in a response or a signed statement. */
export const DAMAGED_RANGES_MAX = 64;

const indexes = { from: canonicalInteger(0), through: canonicalInteger(0) };
/** The times of the nearest intact entries on both sides. Each is absent if the logger has no such entry. */
const times = { since: canonicalInteger(0), until: canonicalInteger(0) };

/** Validates a DamagedRange. */
const damagedRangeShape = record(
  {
    ...indexes,
    /** True if an operator has accepted the loss with an import. */
    accepted: flag,
  },
  times,
);
/** Entries that the logger has written and can no longer read, with both ends included (Spec §12.11). */
export type DamagedRange = Checked<typeof damagedRangeShape>;
/** Validates the ranges of a signed statement. */
export const damagedRangesShape = list(DAMAGED_RANGES_MAX, damagedRangeShape);

const statementShape = record({ root: hexDigest, ranges: damagedRangesShape });
/** The damaged ranges of the log with this root. Only the logger's signature allows an export to omit an entry. */
export type DamageStatement = Checked<typeof statementShape>;
/** Validates the shape of a signed DamageStatement. */
export const signedDamage = signedShape(statementShape);

/** Joins two ranges, and the entries between them. */
function joinRanges(earlier: DamagedRange, later: DamagedRange): DamagedRange {
  const { from, since } = earlier;
  const { through, until } = later.through >= earlier.through ? later : earlier;
  const accepted = earlier.accepted && later.accepted;
  return { from, through, ...(since !== undefined && { since }), ...(until !== undefined && { until }), accepted };
}

/** Sorts ranges, and joins those that overlap, or that touch and are both accepted or both not. */
export function mergeRanges(ranges: readonly DamagedRange[]): DamagedRange[] {
  const result: DamagedRange[] = [];
  for (const range of ranges.toSorted((a, b) => a.from - b.from)) {
    const last = result.at(-1);
    const touches = last !== undefined && range.from <= last.through + Number(last.accepted === range.accepted);
    if (touches) result[result.length - 1] = joinRanges(last, range);
    else result.push(range);
  }
  return result;
}

/** Returns at most DAMAGED_RANGES_MAX ranges that cover the given ascending ones. The last also covers intact entries. */
export function limitRanges(ranges: readonly DamagedRange[]): DamagedRange[] {
  if (ranges.length <= DAMAGED_RANGES_MAX) return [...ranges];
  return [...ranges.slice(0, DAMAGED_RANGES_MAX - 1), ranges.slice(DAMAGED_RANGES_MAX - 1).reduce(joinRanges)];
}

/** Returns the ranges that may affect a period which begins at `since`. An entry is logged after its event. */
export const rangesSince = (ranges: readonly DamagedRange[], since = 0): DamagedRange[] =>
  ranges.filter(({ until = Infinity }) => until >= since);

/** Returns true if the ascending ranges contain all entries from `from` to `through`. */
export const isCovered = (ranges: readonly DamagedRange[], from: number, through = from): boolean =>
  ranges.reduce((next, range) => (range.from <= next ? Math.max(next, range.through + 1) : next), from) > through;

/** Describes a range for people. */
export function describeRange({ from, through, since, until }: Omit<DamagedRange, 'accepted'>): string {
  const entries = from === through ? `entry ${String(from)}` : `entries ${String(from)} to ${String(through)}`;
  const bounds = [
    ...(since === undefined ? [] : [`after ${isoTime(since)}`]),
    ...(until === undefined ? [] : [`before ${isoTime(until)}`]),
  ];
  return bounds.length === 0 ? entries : `${entries} (logged ${bounds.join(' and ')})`;
}

const placeholderShape = record({ damaged: hexDigest, index: canonicalInteger(0) });
/** Takes the place of a damaged entry in an export. `damaged` is the entry's leaf hash, so the root stays the same. */
export type Placeholder = Checked<typeof placeholderShape>;

/** Returns the placeholder that a line of an export contains, or undefined for any other line. */
export function placeholderIn(text: string): Placeholder | undefined {
  if (!text.startsWith('{"damaged":')) return undefined;
  const placeholder = unlessThrown(() => validated(placeholderShape, JSON.parse(text)));
  return placeholder !== undefined && canonicalJson(placeholder) === text ? placeholder : undefined;
}

const noteShape = record(indexes, times);

/** Returns the event that records the discovery of damage. It has the form of a ticket's event: see `ticketEvent`. */
export const damageEvent = ({ from, through, since, until }: DamagedRange): LogEvent => ({
  kind: 'note',
  subject: 'response',
  speaker: TICKET_SOURCE,
  note: {
    about: 'damage',
    from,
    through,
    ...(since !== undefined && { since }),
    ...(until !== undefined && { until }),
  },
});

/** Returns the range that an event records as damaged, or undefined for any other event. */
export function damageIn(event: {
  readonly kind: string;
  readonly note?: unknown;
}): Checked<typeof noteShape> | undefined {
  const { about, ...range } = Object(event.note) as Record<string, unknown>;
  return about === 'damage' ? unlessError(ShapeError, () => validated(noteShape, range, 'note')) : undefined;
}
