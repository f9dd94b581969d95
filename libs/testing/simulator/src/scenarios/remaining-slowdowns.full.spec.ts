import type { ReplicaEvent } from '@concordat/consensus';
import type { Authentic, View } from '@concordat/protocol';
import type { AdversaryMaker, AdversaryTools } from '../adversaries/adversary';
import { quickHash, Random, START, Workload } from '../index';
import type { NetworkRule, ScheduleOptions } from '../schedules/schedule';
import { late, lost } from '../testing/scene';
import { STEADY, SteadyLoad } from '../testing/steady-load';

/** Creates a colluding client's envelope that fills half a batch. */
type Padding = () => Authentic;
type Strategy = (tools: AdversaryTools, padding: Padding) => ReturnType<AdversaryMaker>;

interface Attack {
  readonly options?: Partial<ScheduleOptions>;
  readonly clients?: readonly number[];
  readonly strategy?: Strategy;
  /** Rules for the faulty member's own links. */
  readonly rules?: readonly NetworkRule[];
}

const PATIENT = { phaseTimeoutMs: 3_600_000 };
const clientsAt = (count: number, ...members: number[]) => members.flatMap((at) => Array<number>(count).fill(at));
const proposesLate = (ms: number, to = [1, 2, 3]) => late(ms, { from: [0], to, kinds: ['prePrepare', 'proposal'] });
const obeys: Strategy = () => ({ config: PATIENT, divert: (message) => [message] });
const halfBatches: Strategy = () => ({
  config: { ...PATIENT, batchSize: STEADY.replica.batchSize / 2, pipelineDepth: 1 },
  divert: (message) => [message],
});

/** Pauses, then proposes half-full batches all at once to earn their allowance, and then the honest requests. */
const padsAfterPause =
  (pauseMs: number, batches: number): Strategy =>
  (_, padding) => {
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
        const padded = (): ReplicaEvent[] => [{ kind: 'submit', envelope: padding(), at, clock }, event];
        const released = held.splice(0).map((each) => ({ ...each, at, clock }));
        return [...Array.from({ length: batches }, padded).flat(), ...released, event];
      },
    };
  };

/** Sends each proposal to member 1 or member 2. If member 3 receives it late, both measure only long rounds. */
const prolongsRounds =
  (batchSize: number): Strategy =>
  () => ({
    config: { ...PATIENT, batchSize, pipelineDepth: 1 },
    divert: (message, to) => (message.kind === 'prePrepare' && to === 1 + (message.sequence % 2) ? [] : [message]),
  });

/** Also requests a view change as soon as another member leads, so that each honest leader gets only its term. */
const endingTerms =
  (strategy: Strategy): Strategy =>
  (tools, padding) => {
    const adversary = strategy(tools, padding);
    let view = 0 as View;
    return {
      ...adversary,
      divert(message, to) {
        if (message.kind === 'status') view = message.view;
        return adversary.divert(message, to);
      },
      steer(event, leads) {
        if (leads()) return adversary.steer?.(event, leads) ?? [event];
        const { at, clock } = event;
        return event.kind === 'timer' ? [event, { kind: 'giveUp', view, at, clock }] : [event];
      },
    };
  };

function paddingFor({ cluster }: SteadyLoad): Padding {
  const { signatures } = cluster;
  const { signer, requests } = new Workload(quickHash, new Random(99), signatures, START, STEADY.workload).ofClient(0, {
    text: 'padding',
  });
  const half = Array.from({ length: cluster.options.replica.batchSize / 2 }, () => [...requests]).flat();
  let firstNonce = 1n;
  return () => {
    firstNonce += BigInt(half.length);
    return signatures.signEnvelope({ signer, firstNonce, requests: half }) as Authentic;
  };
}

const MINUTE_MS = 60_000;
/** A term with the default timeouts. */
const TERM_MS = 5_000;

/** Measures the attack from its start. `share` compares the throughput with that while the attacker is down. */
function measure({ options, clients = clientsAt(2, 1, 2, 3), strategy = obeys, rules = [] }: Attack) {
  const liars = [{ member: 0, strategy: (tools: AdversaryTools) => endingTerms(strategy)(tools, () => padding()) }];
  const attacked = new SteadyLoad({ ...options, liars, waitMaxMs: Infinity }, clients);
  const padding = paddingFor(attacked);
  const { cluster } = attacked;
  for (const rule of rules) cluster.network.impose(rule);
  cluster.waits.onStable();
  const perMs = attacked.run(MINUTE_MS) / MINUTE_MS;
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
];

describe('clients keep 0.7 of their throughput over a minute if a PBFT leader ends all other terms, and', () => {
  it.each(ATTACKS)('%s', (_, attack) => {
    const { share, longestMs } = measure(attack);
    expect(share).toBeGreaterThan(0.7);
    expect(longestMs).toBeLessThanOrEqual(TERM_MS);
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
