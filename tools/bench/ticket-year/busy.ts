import { DAY_MS } from '@concordat/protocol';
import { verdict } from '../swarm/verdict';
import { type Load } from './payer';
import { Simulation } from './simulation';

const RATIO_MAX = 1.5;
/** One day has few full garbage collections, so the last days are compared with as many first days. */
const COMPARED_DAYS = 5;
/** The first days that run before the comparison, until V8 has compiled the code. */
const WARM_UP_DAYS = 3;
/** The two simulations take turns, so that other load on the machine affects both alike. */
const TURNS_PER_DAY = 40;
const PROGRESS_DAYS = 20;
/** Log time is a whole number of milliseconds. */
const START_TIME = Math.floor(performance.timeOrigin);

const microseconds = (cpuMs: number, tickets: number): number => Math.round((1000 * cpuMs) / tickets);

/** Runs the next days of `old` in turns with first days of a new state, and prints the ratio of their CPU times. */
async function compare(old: Simulation, load: Load, days: readonly number[]): Promise<void> {
  const young = new Simulation();
  const rows = [];
  const total = { first: 0, last: 0 };
  try {
    for (let day = 0; day < WARM_UP_DAYS; day++) {
      await young.call('begin', load, START_TIME);
      await young.call('pay', load.perDay);
    }
    for (const day of days) {
      await young.call('begin', load, START_TIME);
      const cpuMs = { first: 0, last: 0 };
      for (let turn = 0; turn < TURNS_PER_DAY; turn++) {
        cpuMs.first += await young.call('pay', load.perDay / TURNS_PER_DAY);
        cpuMs.last += await old.call('pay', load.perDay / TURNS_PER_DAY);
      }
      total.first += cpuMs.first;
      total.last += cpuMs.last;
      rows.push({
        day,
        'CPU µs per ticket': microseconds(cpuMs.last, load.perDay),
        'on day 1': microseconds(cpuMs.first, load.perDay),
        ratio: (cpuMs.last / cpuMs.first).toFixed(2),
      });
    }
  } finally {
    young.stop();
  }
  console.table(rows);
  const ratio = total.last / total.first;
  console.log(`CPU time compared with day 1: ${verdict(ratio.toFixed(2), ratio <= RATIO_MAX)}`);
}

/** Runs a load that ends when this process started, and saves the resulting state as a snapshot. Returns the agent's private key. */
export async function sustainBusy(load: Load, days: number, snapshotFile: string): Promise<Uint8Array> {
  const simulation = new Simulation();
  const compared = Math.min(COMPARED_DAYS, days);
  try {
    const privateKey = await simulation.call('begin', load, START_TIME - days * DAY_MS);
    for (let day = 1; day <= days - compared; day++) {
      const cpuMs = await simulation.call('pay', load.perDay);
      if (day % PROGRESS_DAYS === 0) console.log(`day ${day}: ${microseconds(cpuMs, load.perDay)} µs per ticket`);
    }
    const lastDays = Array.from({ length: compared }, (_, index) => days - compared + 1 + index);
    await compare(simulation, load, lastDays);
    const known = await simulation.call('retry', load.perDay);
    const mebibytes = (await simulation.call('quotaBytes')) / 2 ** 20;
    console.log(`${load.perDay} tickets a day for ${days} days use ${mebibytes.toFixed(0)} MiB; none was refused.`);
    console.log(`Keys of day 1 that do not run again: ${verdict(known, known === load.perDay)}`);
    await simulation.call('save', snapshotFile);
    return privateKey;
  } finally {
    simulation.stop();
  }
}
