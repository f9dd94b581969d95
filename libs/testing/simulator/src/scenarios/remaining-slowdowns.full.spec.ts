import type { ReplicaEvent } from '@concordat/consensus';
import type { MemberIndex, Signed } from '@concordat/protocol';
import type { AdversaryTools } from '../adversaries/adversary';
import type { NetworkRule, ScheduleOptions } from '../schedules/schedule';
import { colludingClient, endingTerms, hidesBacklog, PATIENT, type Collusion } from '../testing/colluding-client';
import { late, lost } from '../testing/scene';
import { STEADY, SteadyLoad } from '../testing/steady-load';
import { packetOf } from '../world/packet';

interface Attack {
  readonly options?: Partial<ScheduleOptions>;
  readonly clients?: readonly number[];
  readonly strategy?: Collusion;
  /** Rules for the faulty member's own links. */
  readonly rules?: readonly NetworkRule[];
  readonly forMs?: number;
}

const clientsAt = (count: number, ...members: number[]) => members.flatMap((at) => Array<number>(count).fill(at));
const proposesLate = (ms: number, to = [1, 2, 3]) => late(ms, { from: [0], to, kinds: ['prePrepare', 'proposal'] });
const obeys: Collusion = () => ({ config: PATIENT, divert: (message) => [message] });
const halfBatches: Collusion = () => ({
  config: { ...PATIENT, batchSize: STEADY.replica.batchSize / 2, pipelineDepth: 1 },
  divert: (message) => [message],
});

/** Pauses, then proposes half-full batches all at once to earn their allowance, and then the honest requests. */
const padsAfterPause =
  (pauseMs: number, batches: number): Collusion =>
  ({ config: { batchSize } }, client) => {
    const held: ReplicaEvent[] = [];
    let dueAt: number | undefined;
    return {
      config: { ...PATIENT, eagerDepth: 16, pipelineDepth: 16 },
      divert: (message) => [message],
      steer(event) {
        if (event.kind === 'message' && event.message.kind === 'requests') {
          held.push(event);
          return [];
        }
        dueAt ??= event.at + pauseMs;
        if (event.kind !== 'drained' || event.at < dueAt) return [event];
        const { at, clock } = event;
        dueAt = at + pauseMs;
        const padded = (): ReplicaEvent[] => [{ kind: 'submit', envelope: client(batchSize / 2), at, clock }, event];
        const released = held.splice(0).map((each) => ({ ...each, at, clock }));
        return [...Array.from({ length: batches }, padded).flat(), ...released, event];
      },
    };
  };

/** Sends each proposal to member 1 or member 2. If member 3 receives it late, both measure only long rounds. */
const prolongsRounds =
  (batchSize: number): Collusion =>
  () => ({
    config: { ...PATIENT, batchSize, pipelineDepth: 1 },
    divert: (message, to) => (message.kind === 'prePrepare' && to === 1 + (message.sequence % 2) ? [] : [message]),
  });

/** Pauses, and proposes the waiting requests singly. The first proposal is sent last, so that all execute together. */
const ordersSingly: Collusion = (tools) => {
  const held: [MemberIndex, Signed][] = [];
  let proposedAt = -Infinity;
  let heldSequence = 0;
  return {
    config: { ...PATIENT, batchSize: 1, eagerDepth: 64, pipelineDepth: 64 },
    divert(message, to) {
      if (message.kind !== 'prePrepare') return [message];
      heldSequence ||= message.sequence;
      if (message.sequence !== heldSequence) return [message];
      held.push([to, message]);
      return [];
    },
    steer(event) {
      if (event.at >= proposedAt + 15)
        for (const [to, message] of held.splice(0)) tools.transmit(to, packetOf(message));
      if (event.kind !== 'drained') return [event];
      if (event.at < proposedAt + 80) return [];
      proposedAt = event.at;
      heldSequence = 0;
      return [event];
    },
  };
};

const MINUTE_MS = 60_000;
/** A term with the default timeouts. */
const TERM_MS = 5_000;
/** The time for the view change after a term, and for the requests that have waited. */
const CHANGE_MS = 300;
/** For attacks that are slow to simulate. A rotation has the same share of faulty time as a minute. */
const ROTATION_MS = 4 * TERM_MS;

/** Measures the attack from its start. `share` compares the throughput with that while the attacker is down. */
function measure({
  options,
  clients = clientsAt(2, 1, 2, 3),
  strategy = obeys,
  rules = [],
  forMs = MINUTE_MS,
}: Attack) {
  const liars = [
    { member: 0, strategy: (tools: AdversaryTools) => endingTerms(strategy)(tools, (count) => client(count)) },
  ];
  const attacked = new SteadyLoad({ ...options, liars, waitMaxMs: Infinity }, clients);
  const client = colludingClient(attacked);
  const { cluster } = attacked;
  for (const rule of rules) cluster.network.impose(rule);
  cluster.waits.onStable();
  const perMs = attacked.run(forMs) / forMs;
  expect(cluster.member(0).isUp).toBe(true);
  const down = new SteadyLoad({ ...options }, clients);
  down.cluster.crash(0, 'for-good');
  down.run(1_500);
  return { share: perMs / (down.run(3_000) / 3_000), longestMs: cluster.waits.longestMs };
}

const DISTANT = { distancesMs: [200] };
const ATTACKS: [string, Attack][] = [
  ['pads its batches', { strategy: padsAfterPause(190, 16), clients: clientsAt(30, 3) }],
  [
    'proposes one half-full batch at a time',
    { strategy: halfBatches, clients: clientsAt(80, 1, 2, 3), rules: [proposesLate(6)] },
  ],
  ['sends nothing to their member', { clients: clientsAt(6, 3), rules: [lost({ from: [0], to: [3] })] }],
  ['imitates distance', { options: DISTANT, rules: [proposesLate(200)] }],
  [
    'imitates distance under load',
    { options: DISTANT, strategy: halfBatches, clients: clientsAt(80, 1, 2, 3), rules: [proposesLate(200)] },
  ],
  [
    'prolongs the rounds of two backups',
    { strategy: prolongsRounds(8), clients: clientsAt(40, 1, 2, 3), rules: [proposesLate(200, [3])] },
  ],
  [
    'ignores their requests for 400 ms',
    { clients: clientsAt(6, 3), rules: [late(400, { to: [0], kinds: ['requests'] })] },
  ],
  ['delays the proposals for a single client by 8 ms', { clients: [3], rules: [proposesLate(8)] }],
  ['delays its NEW-VIEW', { rules: [late(900, { from: [0], kinds: ['newView'] }), proposesLate(200)] }],
  [
    'orders their requests singly after each pause',
    { strategy: ordersSingly, clients: clientsAt(16, 3), forMs: ROTATION_MS },
  ],
  [
    'shows the backups only the end of its backlog',
    { strategy: hidesBacklog(400), rules: [proposesLate(400)], forMs: ROTATION_MS },
  ],
];

describe('clients keep 0.7 of their throughput over a minute if a PBFT leader ends all other terms, and', () => {
  it.each(ATTACKS)('%s', (_, attack) => {
    const { share, longestMs } = measure(attack);
    expect(share).toBeGreaterThan(0.7);
    expect(longestMs).toBeLessThanOrEqual(TERM_MS + CHANGE_MS);
  });
});

it.each([
  ['all members are up', []],
  ['a member is down', [1]],
])('an honest swarm loses at most 3 %% if it finds every leader slow and %s', (_, down) => {
  const [rotating, stable] = [STEADY.roundTripMs! / 4, 2 * STEADY.roundTripMs!].map((roundTripMs) => {
    const load = new SteadyLoad({ roundTripMs }, clientsAt(2, 0, 2, 3));
    for (const member of down) load.cluster.crash(member, 'for-good');
    return { decided: load.run(MINUTE_MS), viewsLeft: load.viewsLeft };
  });
  expect([rotating!.viewsLeft, stable!.viewsLeft]).toEqual([11 * (4 - down.length), 0]);
  expect(rotating!.decided / stable!.decided).toBeGreaterThan(0.97);
});
