import { type AnswerOf } from '@concordat/api';
import { DAY_MS } from '@concordat/protocol';
import { roundedSizeText as size } from '../../arguments/size';

type Disk = NonNullable<AnswerOf<'get_cluster_status'>['disk']>;

const days = (count: number): number => Number(count.toPrecision(3));

function daysLeft(disk: Disk): string {
  if (!disk.accepts_writes) return '0: the member rejects new writes';
  if (disk.free_bytes === null) return 'unknown: the file system reports no free space';
  const rate = `at ${size(disk.bytes_per_day)} per day`;
  return `${disk.days_left === null ? 'unlimited' : days(disk.days_left)} ${rate}`;
}

/** Returns the lines of `concordat status` about the disk of the contacted member. */
export function diskFields(disk: Disk): readonly (readonly [name: string, value: string])[] {
  const limits = [
    ...(disk.limit_bytes === null ? [] : [size(disk.limit_bytes)]),
    ...(disk.limit_age_ms === null ? [] : [`${days(disk.limit_age_ms / DAY_MS)} days`]),
    ...(disk.limit_sequences === null ? [] : [`${disk.limit_sequences} sequences`]),
  ];
  return [
    ['disk', `${size(disk.used_bytes)} used${disk.free_bytes === null ? '' : `, ${size(disk.free_bytes)} free`}`],
    ['retention', limits.length === 0 ? 'keeps all decisions' : `deletes old decisions beyond ${limits.join(' or ')}`],
    ['disk days left', daysLeft(disk)],
  ];
}
