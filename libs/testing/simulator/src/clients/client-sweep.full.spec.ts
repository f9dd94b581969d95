import { runSchedule } from '../schedules/run-schedule';
import { MIXABLE_WORKLOADS, type Clients } from '../workloads/table';
import { OF_PROTOCOL_5 } from './draws';
import { EVENTS_BY_FOCUS, LAPSE_EVENTS, type ClientEvent, type ClientFocus } from './reach';

const ALL = Object.fromEntries(MIXABLE_WORKLOADS.map(({ option }) => [option, true]));
/** Any seed would do. From these, few schedules reach all cases. */
const firstSeedOf = (focus: ClientFocus): number => (focus === 'freeing' ? 22 : 18);
const SEEDS_MAX = 200;
const TIMEOUT_MS = 600_000;

/** Runs schedules with both engines until they have reached all cases of a focus. Returns the missing cases. */
function unreached(clientFocus: ClientFocus, workloads: Clients, except: readonly ClientEvent[] = []): ClientEvent[] {
  const missing = new Set<ClientEvent>(EVENTS_BY_FOCUS[clientFocus]).difference(new Set(except));
  for (let seed = firstSeedOf(clientFocus); seed <= SEEDS_MAX && missing.size > 0; seed++) {
    const engine = seed % 2 === 1 ? 'pbft' : 'hotstuff';
    const { report, admittedClients = [] } = runSchedule(seed, { ...workloads, clientFocus, engine });
    expect(report).toBe('');
    for (const event of admittedClients) missing.delete(event);
  }
  return [...missing];
}

describe('simulations in which parties admit clients with roles and quotas', () => {
  it.each(Object.keys(EVENTS_BY_FOCUS) as ClientFocus[])(
    'violate no invariant, and reach every tracked case of the focus %s',
    (clientFocus) => {
      expect(unreached(clientFocus, { admittedClients: true })).toEqual([]);
    },
    TIMEOUT_MS,
  );

  it.each(OF_PROTOCOL_5)(
    'violate no invariant while all workloads run, and reach every tracked case of the focus %s',
    (clientFocus) => {
      expect(unreached(clientFocus, ALL, LAPSE_EVENTS)).toEqual([]);
    },
    TIMEOUT_MS,
  );

  it(
    'let one operator free a client only after the operators have begun, while other workloads run',
    () => {
      const { report, mixed } = runSchedule(9, { ...ALL, applications: false, engine: 'pbft', clientFocus: 'freeing' });
      expect(report).toBe('');
      expect(mixed).toEqual(expect.arrayContaining(['lone_free_refused', 'lone_free_continued']));
    },
    TIMEOUT_MS,
  );

  it(
    "violate no invariant if another workload's cancellation is displaced before its lock request arrives",
    () => {
      expect(runSchedule(126, { ...ALL, engine: 'hotstuff', clientFocus: 'cancellations' }).report).toBe('');
    },
    TIMEOUT_MS,
  );

  it(
    'violate no invariant if a later key of a client becomes the key of a member',
    () => {
      expect(runSchedule(637855595, { admittedClients: true, engine: 'hotstuff' }).report).toBe('');
    },
    TIMEOUT_MS,
  );

  it.each(['pbft', 'hotstuff'] as const)(
    'upgrade a swarm from protocol 3 while all workloads run, with %s',
    (engine) => {
      const { report, admittedClients } = runSchedule(1, { ...ALL, engine, protocol: 3, clientFocus: 'general' });
      expect(report).toBe('');
      expect(admittedClients).toContain('admitted_after_upgrade');
    },
    TIMEOUT_MS,
  );
});
