import type { Change, Fault, ScheduleOptions } from '../schedules/schedule';
import { CALM } from '../schedules/options';
import { BEGINS_MS, TRACE_MS, type Draw, type Scenario } from './scenario';

const SMALL = [4, 7];

/** Returns times at intervals of `ms`, starting when the scenario begins. There is always at least one. */
const every = (ms: number): number[] =>
  Array.from({ length: Math.ceil((TRACE_MS - BEGINS_MS) / ms) }, (_, index) => BEGINS_MS + index * ms);

const oneOf = ({ random, members }: Draw): number => random.below(members);

function slowDisk(draw: Draw): Partial<ScheduleOptions> {
  const from = [oneOf(draw)];
  const kinds = ['prePrepare', 'prepare', 'commit', 'checkpoint'] as const;
  // Model a slow disk by delaying only the messages that wait for a sync. The delay changes every 200 ms.
  const faults = every(200).map((atMs): Fault => {
    const delayMs = draw.random.between(1, draw.strength);
    return { kind: 'network', atMs, forMs: 200, rules: [{ from, kinds, delayMs }] };
  });
  return { faults };
}

function flappingLink(draw: Draw): Partial<ScheduleOptions> {
  const member = [oneOf(draw)];
  const faults = every(1_500).map((atMs): Fault => {
    const delayMs = draw.random.pick(['lost', 'held'] as const);
    const rules = [
      { from: member, delayMs },
      { to: member, delayMs },
    ];
    return { kind: 'network', atMs: atMs + draw.random.below(300), forMs: draw.strength, rules };
  });
  return { faults };
}

const onUnlucky = (
  draw: Draw,
  everyMs: number,
  fault: (member: number, atMs: number) => Fault,
): Partial<ScheduleOptions> => {
  const member = oneOf(draw);
  return { faults: every(everyMs).map((atMs) => fault(member, atMs + draw.random.below(everyMs >> 2))) };
};

const pauses = (draw: Draw): Partial<ScheduleOptions> =>
  onUnlucky(draw, 1_500, (member, atMs) => ({ kind: 'pause', atMs, member, forMs: draw.strength }));

/** Models an overloaded machine: each member runs briefly, and is then paused while the others use the CPU. */
function busyMachine({ random, members, strength }: Draw): Partial<ScheduleOptions> {
  const turnsOf = (member: number): Fault[] => {
    const faults: Fault[] = [];
    for (let atMs = BEGINS_MS; atMs < TRACE_MS;) {
      atMs += random.below(strength);
      const forMs = random.between(1, strength);
      faults.push({ kind: 'pause', atMs, member, forMs });
      atMs += forMs;
    }
    return faults;
  };
  return { faults: Array.from({ length: members }, (_, member) => turnsOf(member)).flat() };
}

/** Updates a reputation and then adds a member, with the checkpoint interval of a real genesis. */
function epochChanges(draw: Draw): Partial<ScheduleOptions> {
  const request = { to: oneOf(draw), by: 'operator' } as const;
  const changes: Change[] = [
    { ...request, atMs: BEGINS_MS - draw.random.below(500), node: oneOf(draw), kind: 'reputation', score: 0.95 },
    { ...request, atMs: BEGINS_MS + 3_000, node: draw.members, kind: 'join' },
  ];
  return { checkpointInterval: 16, windowSize: 32, membership: { ...CALM.membership, observers: 1, changes } };
}

const crashOf = (member: number, atMs: number, downMs: number): Fault => ({
  kind: 'crash',
  atMs,
  member,
  point: 'now',
  downMs,
});

/** Puts the last member, which is not the first leader, `strength` ms away from the broker. */
function distantMember({ members, strength: delayMs }: Draw): Partial<ScheduleOptions> {
  const far = [members - 1];
  const rules = [
    { from: far, delayMs },
    { to: far, delayMs },
  ];
  return { faults: [{ kind: 'network', atMs: 0, forMs: TRACE_MS, rules }] };
}

type BenignFault = Omit<Scenario, 'truth' | 'also' | 'members'> & Partial<Pick<Scenario, 'also' | 'members'>>;

const ALL: readonly BenignFault[] = [
  { name: 'nothing', unit: '', tuned: [0], fresh: [0], happen: () => ({}) },
  { name: 'slow disk', unit: 'ms', tuned: [30, 100], fresh: [40, 110], happen: slowDisk },
  {
    name: 'garbage collection',
    unit: 'ms',
    tuned: [100, 400],
    fresh: [150, 500],
    happen: (draw) => onUnlucky(draw, 1_500, (member, atMs) => ({ kind: 'pause', atMs, member, forMs: draw.strength })),
  },
  { name: 'flapping link', unit: 'ms', tuned: [100, 600], fresh: [200, 700], happen: flappingLink },
  {
    name: 'clock step',
    unit: 'ms',
    tuned: [-2_000, 2_000],
    fresh: [-1_500, 3_000],
    happen: (draw) =>
      onUnlucky(draw, 4_000, (member, atMs) => ({ kind: 'clock', atMs, member, byMs: draw.strength, forMs: 2_000 })),
  },
  {
    name: 'crash and restart',
    // A member that is down looks the same as one that is partitioned.
    also: ['network-partition'],
    unit: 'ms down',
    tuned: [300, 3_000],
    fresh: [700, 4_000],
    happen: (draw) =>
      onUnlucky(draw, 9_000, (member, atMs) => ({ kind: 'crash', atMs, member, point: 'now', downMs: draw.strength })),
  },
  {
    name: 'lossy network',
    unit: 'share lost',
    tuned: [0.01],
    fresh: [0.015],
    happen: ({ strength: lossRate, base }) => ({ network: { ...base.network, lossRate } }),
  },
  {
    name: 'burst of load',
    unit: 'requests',
    tuned: [600],
    fresh: [900],
    happen: ({ strength: envelopes, base }) => ({
      workload: {
        ...base.workload,
        envelopes,
        gatewayRate: 0.3,
        duplicateRate: 0.3,
        reuseRate: 0.1,
        shortDeadlineRate: 0.2,
      },
    }),
  },
  {
    name: 'two at once',
    unit: 'ms',
    tuned: [100],
    fresh: [200],
    happen: (draw) => {
      const [first, second] = [draw.random.pick([slowDisk, flappingLink]), draw.random.pick([flappingLink, pauses])];
      const mild = { ...draw, strength: Math.min(draw.strength, 100) };
      return { faults: [...(first(mild).faults ?? []), ...(second(draw).faults ?? [])] };
    },
  },
  { name: 'busy machine', unit: 'ms', tuned: [60, 150], fresh: [100, 200], happen: busyMachine },
  {
    name: 'a member joins',
    unit: '',
    tuned: [0],
    fresh: [0],
    happen: ({ members }) => ({
      membership: {
        ...CALM.membership,
        observers: 1,
        changes: [{ atMs: BEGINS_MS, to: 1, by: 'operator', node: members, kind: 'join' }],
      },
    }),
  },
  {
    name: 'a member leaves',
    unit: '',
    tuned: [0],
    fresh: [0],
    members: [5],
    happen: (draw) => ({
      membership: {
        ...CALM.membership,
        changes: [{ atMs: BEGINS_MS, to: 1, by: 'operator', node: oneOf(draw), kind: 'leave' }],
      },
    }),
  },
  { name: 'two epoch changes', unit: '', tuned: [0], fresh: [0], happen: epochChanges },
  {
    name: 'epoch changes on a busy machine',
    unit: 'ms',
    tuned: [100, 300],
    fresh: [120, 250],
    happen: (draw) => ({ ...epochChanges(draw), ...busyMachine(draw) }),
  },
  {
    name: 'catch-up across an epoch change',
    also: ['network-partition'],
    unit: 'ms down',
    tuned: [2_500],
    fresh: [3_000],
    happen: (draw) => ({ ...epochChanges(draw), faults: [crashOf(oneOf(draw), BEGINS_MS - 1_000, draw.strength)] }),
  },
  { name: 'overloaded machine', unit: 'ms', tuned: [400, 800], fresh: [350, 700], happen: busyMachine },
  {
    name: 'rolling restart',
    also: ['network-partition'],
    unit: 'ms down',
    tuned: [400, 1_200],
    fresh: [300, 1_000],
    happen: ({ strength }) => ({ faults: every(2_000).map((atMs, member) => crashOf(member, atMs, strength)) }),
  },
  {
    name: 'broker restart',
    unit: 'ms down',
    tuned: [400, 2_500],
    fresh: [600, 3_000],
    happen: ({ random, strength: forMs }) => ({
      faults: [
        { kind: 'network', atMs: BEGINS_MS, forMs, rules: [{ delayMs: random.pick(['lost', 'held'] as const) }] },
      ],
    }),
  },
  { name: 'monitor restart', unit: '', tuned: [0], fresh: [0], restartsMonitor: true, happen: epochChanges },
  {
    name: 'one distant member',
    // The member's votes really are late, or missing because the other members have already decided.
    also: ['timing-manipulation', 'selective-participation'],
    unit: 'ms',
    tuned: [70, 150],
    fresh: [80, 160],
    happen: distantMember,
  },
  {
    name: 'long heartbeat interval',
    unit: 'ms',
    tuned: [250, 1_000],
    fresh: [300, 800],
    happen: (draw) => ({
      ...epochChanges(draw),
      replica: { ...draw.base.replica, statusIntervalMs: draw.strength, phaseTimeoutMs: 5 * draw.strength },
    }),
  },
];

/** The scenarios in which honest members suffer benign faults. */
export const BENIGN_FAULTS: readonly Scenario[] = ALL.map((benignFault) => ({
  also: [],
  members: SMALL,
  ...benignFault,
  truth: undefined,
}));
