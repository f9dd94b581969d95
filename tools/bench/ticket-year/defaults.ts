import { DAY_MS } from '@concordat/protocol';
import { verdict } from '../swarm/verdict';
import { Payer } from './payer';
import { Refused } from './virtual-swarm';

const MIB = 2 ** 20;
const PER_DAY = 1000;
/** The days after the first records have expired, in which the state must have stopped growing. */
const STEADY_DAYS = 30;
const GROWTH_MAX = 0.005;
/** This quota fills after about half a year. */
const SMALL = { perDay: 100, quota: 5 * MIB };
const FORECAST_DAYS = [1, 20, 100, 170];
const FORECAST_ERROR_MAX = 0.05;

function payOneDay(payer: Payer, count: number): void {
  for (const payment of payer.payments(count)) payer.pay(payment);
}

/** Checks that the default limits, shares and quota last for one agent, and that each day's forecast says so. */
export function sustainDefaults(days: number, rememberDays: number): void {
  const payer = new Payer({ perDay: PER_DAY }, 0);
  const used = (): number => payer.report?.used.bytes ?? NaN;
  let lasting = 0;
  const payUntil = (day: number): void => {
    while (payer.paid < day * PER_DAY) {
      payOneDay(payer, PER_DAY);
      lasting += Number(payer.report?.forecast?.days_left === null);
    }
  };
  payUntil(days);
  const known = payer.retry(PER_DAY);
  const atEnd = used();
  console.log(`${PER_DAY} tickets a day for ${days} days with the defaults; no request was refused.`);
  const figures: Record<string, string> = {
    'quota used, MiB': `${(atEnd / MIB).toFixed(1)} of ${(payer.report?.max.bytes ?? NaN) / MIB}`,
    'keys of day 1 that do not run again': verdict(known, known === PER_DAY),
  };
  if (days === rememberDays) {
    payUntil(days + STEADY_DAYS);
    const growth = used() / atEnd - 1;
    figures[`growth in ${STEADY_DAYS} more days, %`] = verdict((100 * growth).toFixed(2), growth <= GROWTH_MAX);
  }
  figures['days whose forecast says that the room lasts'] = verdict(lasting, lasting === payer.paid / PER_DAY);
  console.table(figures);
}

/** Compares the forecasts for a small quota with the day on which members refuse a ticket. */
export function checkForecast(): void {
  const payer = new Payer(SMALL, 0);
  const predicted = new Map<number, number>();
  try {
    for (let day = 1; day <= 2 * Math.max(...FORECAST_DAYS); day++) {
      payOneDay(payer, SMALL.perDay);
      if (FORECAST_DAYS.includes(day)) predicted.set(day, day + (payer.report?.forecast?.days_left ?? Infinity));
    }
  } catch (thrown) {
    if (!(thrown instanceof Refused) || thrown.failure.error !== 'STATE_FULL') throw thrown;
  }
  const full = payer.swarm.time / DAY_MS;
  console.log(`At ${SMALL.perDay} tickets a day, ${SMALL.quota / MIB} MiB are full after ${full.toFixed(1)} days.`);
  console.table(
    [...predicted].map(([day, end]) => ({
      'forecast of day': day,
      'full after': verdict(end, Math.abs(end / full - 1) <= FORECAST_ERROR_MAX),
    })),
  );
}
