import { runSchedule } from '../schedules/run-schedule';
import { PASSKEY_EVENTS, type PasskeyEvent } from './reach';

const SEEDS_MAX = 50;
const TIMEOUT_MS = 120_000;

it(
  'simulations with passkeys violate no invariant, and reach every tracked case',
  () => {
    const missing = new Set<PasskeyEvent>(PASSKEY_EVENTS);
    for (let seed = 1; seed <= SEEDS_MAX && (seed <= 2 || missing.size > 0); seed++) {
      const engine = seed % 2 === 1 ? 'pbft' : 'hotstuff';
      const { report, passkeys = [] } = runSchedule(seed, { passkeys: true, engine });
      expect(report).toBe('');
      for (const event of passkeys) missing.delete(event);
    }
    expect([...missing]).toEqual([]);
  },
  TIMEOUT_MS,
);
