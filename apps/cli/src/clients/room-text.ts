import { POOL, type TicketForecast } from '@concordat/shared-state';
import { cellText } from '@concordat/tooling';
import { roundedSizeText } from '../arguments/size';

type Field = readonly [name: string, value: string | undefined];

export const daysText = ({ days_left: days }: TicketForecast): string => String(days ?? 'unlimited');

/** Returns how to raise the bytes of a client, a party or the pool, or with null those of the whole state. */
export function remedyFor(holder: string | null): string {
  if (holder === null) return '`concordat state limits --bytes SIZE`';
  if (holder.includes('/'))
    return `\`concordat client update ${cellText(holder)} --quota bytes=SIZE\`, up to the share that \`concordat client quota\` shows`;
  return `\`concordat client quota ${holder === POOL ? '--pool' : cellText(holder)} --bytes SIZE\`, or \`concordat state limits --bytes SIZE\` for all default shares`;
}

function placeOf(holder: string | null): string {
  if (holder === null) return 'the shared state';
  return `the ${holder.includes('/') ? 'quota' : 'share'} of ${cellText(holder)}`;
}

/** Returns the lines that say how long the bytes of a holder, or with null those of the whole state, last for tickets. */
export function roomFields(holder: string | null, forecast: TicketForecast): readonly Field[] {
  const { tickets_per_day: perDay, remembered_keys: keys, reclaimable_bytes: reclaimable } = forecast;
  const size = reclaimable < 2 ** 20 ? `${reclaimable} bytes` : roundedSizeText(reclaimable);
  const reclaimed = reclaimable === 0 ? '' : `; their tickets free ${size} when the room is needed`;
  return [
    ['ticket days left', `${daysText(forecast)} at ${perDay} per day, in ${placeOf(holder)}`],
    ['remembered keys', `${keys}${reclaimed}`],
    ['for more room', forecast.days_left === null ? undefined : remedyFor(holder)],
  ];
}
