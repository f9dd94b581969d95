import { runSchedule } from '../schedules/run-schedule';
import { WORKLOADS } from '../workloads/table';
import { CLIENT_EVENTS } from './reach';

const ALL = Object.fromEntries(WORKLOADS.map(({ option }) => [option, true]));
const SEEDS_MAX = 200;
const TIMEOUT_MS = 600_000;

describe('simulations in which parties admit clients with roles and quotas', () => {
  it(
    'violate no invariant with PBFT or HotStuff, and reach every tracked case',
    () => {
      const missing = new Set(CLIENT_EVENTS);
      for (let seed = 1; seed <= SEEDS_MAX && missing.size > 0; seed++) {
        const engine = seed % 2 === 1 ? 'pbft' : 'hotstuff';
        const { report, admittedClients = [] } = runSchedule(seed, { admittedClients: true, engine });
        expect(report).toBe('');
        for (const event of admittedClients) missing.delete(event);
      }
      expect([...missing]).toEqual([]);
    },
    TIMEOUT_MS,
  );

  it.each(['pbft', 'hotstuff'] as const)(
    'upgrade a swarm from protocol 3 while all workloads run, with %s',
    (engine) => {
      const { report, admittedClients } = runSchedule(1, { ...ALL, engine, protocol: 3 });
      expect(report).toBe('');
      expect(admittedClients).toContain('admitted_after_upgrade');
    },
    TIMEOUT_MS,
  );
});
