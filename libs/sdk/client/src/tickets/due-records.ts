import type { DueRecord } from './ticket-store';

// The names under which a store schedules the deletion of records. The Python client has the same format.

/** Times have a fixed width, so that names sort by time. */
export const timeText = (ms: number): string => String(Math.floor(ms)).padStart(16, '0');

export const dueName = ({ dueMs, ticket, keepsBegun }: DueRecord): string =>
  `${timeText(dueMs)}-${ticket}${keepsBegun ? '-result' : ''}`;

export function parseDue(name: string): DueRecord | undefined {
  const [, time, ticket, suffix] = /^(\d{16})-([0-9a-f]{32}-\d+)(-result)?$/.exec(name) ?? [];
  return ticket === undefined ? undefined : { dueMs: Number(time), ticket, keepsBegun: suffix !== undefined };
}
