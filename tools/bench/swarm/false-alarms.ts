import { setTimeout as pause } from 'node:timers/promises';
import { GuardedSwarm, isAlarm, untilVotes } from '../../../e2e/src/testing/guarded-swarm';
import { Load } from '../../../e2e/src/testing/load';
import type { MemberProcess } from '../../../e2e/src/testing/swarm';
import { enginesOf } from './measured-swarm';

/** The time for which the guards are observed after each step. */
const OBSERVE_MS = 8_000;
const CLIENT_PAUSE_MS = 100;

async function restart(service: MemberProcess): Promise<void> {
  await service.end('SIGKILL');
  service.start();
}

/** The ordinary events in the life of a swarm. */
const STEPS: Readonly<Record<string, (guarded: GuardedSwarm) => Promise<void>>> = {
  'reputation update': (guarded) => guarded.updateReputation(),
  async 'join and leave'(guarded) {
    const node = await guarded.join();
    await pause(OBSERVE_MS);
    await guarded.leave(node);
  },
  async 'leader restart'({ swarm }) {
    const leader = swarm.member(await swarm.leader());
    await restart(leader);
    await untilVotes(leader);
  },
  'monitor restart': ({ monitor }) => restart(monitor),
  async 'broker restart'({ broker, swarm }) {
    await broker.crash();
    await broker.restart();
    await swarm.member(0).serving();
  },
};

async function measure(guarded: GuardedSwarm, minutes: number): Promise<object> {
  const load = new Load(guarded.swarm.members.slice(1, 3), 1, CLIENT_PAUSE_MS);
  const startMs = performance.now();
  let printed = 0;
  try {
    await pause(OBSERVE_MS);
    do {
      for (const [step, run] of Object.entries(STEPS)) {
        await run(guarded);
        await pause(OBSERVE_MS);
        const events = await guarded.events();
        for (const { timestamp, name, level, members, detail } of events.slice(printed))
          console.error(`${timestamp} ${step}: ${name} (${level}) [${members.join(', ')}] ${detail}`);
        printed = events.length;
      }
    } while (performance.now() - startMs < 60_000 * minutes);
  } finally {
    await load.stop();
  }
  const alarms = (await guarded.events()).filter(isAlarm);
  if (alarms.length > 0) process.exitCode = 1;
  return {
    seconds: Math.round((performance.now() - startMs) / 1_000),
    decisions: load.acknowledged.length,
    'threats above low': alarms.filter(({ type }) => type === 'threat').length,
    countermeasures: alarms.filter(({ type }) => type !== 'threat').length,
  };
}

/** Runs all steps under load, and repeats them for `minutes`. Exits with 1 if the guards raise an alarm. */
export async function main(engines?: string, delays = '0,80,160', minutes = '0'): Promise<void> {
  if (!/^\d+(,\d+)*$/.test(delays) || !/^\d+$/.test(minutes))
    throw new Error(`"${delays} ${minutes}" is invalid. Pass delays and minutes as whole numbers, such as "0,80 10".`);
  const rows: object[] = [];
  for (const engine of enginesOf(engines))
    for (const delayMs of delays.split(',').map(Number)) {
      console.error(`${engine} with ${delayMs} ms`);
      const figures = await GuardedSwarm.run(engine, delayMs, (guarded) => measure(guarded, Number(minutes)));
      rows.push({ engine, 'delay ms': delayMs, ...figures });
    }
  console.table(rows);
}
