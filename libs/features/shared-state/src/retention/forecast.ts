import { DAY_MS } from '@concordat/protocol';
import type { TicketForecast } from '../clients/types';
import { TICKET_BOUNDS } from '../tickets/bounds';
import type { Policy } from '../tickets/types';
import { ticketsPerDay, type Group } from './groups';
import { RECORD_BYTES } from './key-records';
import { periodsIn } from './periods';

/** The counts of a group, and the counts at which they stop growing at the group's current rate. */
interface Trend {
  readonly perDay: number;
  readonly keys: number;
  readonly keysMax: number;
  readonly tickets: number;
  readonly ticketsMax: number;
  /** The bytes by which a whole ticket exceeds its record, or 0 if it shrinks when the room is needed. */
  readonly extraBytes: number;
  readonly reclaimableBytes: number;
}

/** The extra bytes of a ticket with small arguments, for a group that has no whole ticket to measure. */
const TYPICAL_EXTRA_BYTES = 1200;
const DAYS_MAX = TICKET_BOUNDS.longMsMax / DAY_MS;

/** Returns the trend of a group under the current policy of its kind. `clock` is the value of the age clock. */
export function trendOf(group: Group, policy: Policy | undefined, clock: number): Trend {
  const { tickets, records, shrinkableBytes } = group;
  const { keepMs, rememberMs } = periodsIn(policy);
  const perDay = ticketsPerDay(group, clock);
  const mayShrink = policy?.shrink_early === true;
  return {
    perDay,
    keys: tickets + records,
    keysMax: (perDay * Math.max(keepMs, rememberMs)) / DAY_MS,
    tickets,
    ticketsMax: (perDay * keepMs) / DAY_MS,
    extraBytes: mayShrink ? 0 : tickets === 0 ? TYPICAL_EXTRA_BYTES : shrinkableBytes / tickets,
    reclaimableBytes: mayShrink ? shrinkableBytes : 0,
  };
}

/** Returns the bytes that a group adds within a number of days. */
function growthOf({ perDay, keys, keysMax, tickets, ticketsMax, extraBytes }: Trend, days: number): number {
  const added = (count: number, max: number): number => Math.min(perDay * days, Math.max(0, max - count));
  return added(keys, keysMax) * RECORD_BYTES + added(tickets, ticketsMax) * extraBytes;
}

/** Estimates how long `freeBytes` last for tickets (Spec §17.8). Members must pass the trends in the same order. */
export function forecastOf(trends: readonly Trend[], freeBytes: number): TicketForecast {
  const sum = (valueOf: (trend: Trend) => number): number => trends.reduce((total, each) => total + valueOf(each), 0);
  const reclaimable = sum(({ reclaimableBytes }) => reclaimableBytes);
  const lasts = (days: number): boolean => sum((trend) => growthOf(trend, days)) <= freeBytes + reclaimable;
  let daysLeft: number | null = lasts(DAYS_MAX) ? null : 0;
  for (let step = 2048; daysLeft !== null && step > 0; step >>= 1) if (lasts(daysLeft + step)) daysLeft += step;
  return {
    tickets_per_day: Math.round(sum(({ perDay }) => perDay)),
    remembered_keys: sum(({ keys }) => keys),
    reclaimable_bytes: reclaimable,
    days_left: daysLeft,
  };
}
