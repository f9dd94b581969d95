import type { ReplicaEvent } from '@concordat/consensus';
import { signMessage, type Authentic, type Signed, type View } from '@concordat/protocol';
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
  readonly faulty?: number;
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

function withComplaint({ signer, self }: AdversaryTools, message: Signed): Signed {
  if (message.kind !== 'status') return message;
  return signMessage(signer, { ...message, viewChangesHeld: [{ sender: self, view: (message.view + 1) as View }] });
}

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

/** Complains about itself to member 3 only, which then leaves the view alone as soon as it complains too. */
const strandsMember: Strategy = (tools) => ({
  config: PATIENT,
  divert: (message, to) => [to === 3 ? withComplaint(tools, message) : message],
});

/** Complains, and relays its requests to every member except the leader. */
const hidesRequests: Strategy = (tools) => {
  let leader = 0;
  return {
    divert(message, to) {
      if (message.kind === 'status') leader = tools.committee.leaderOf(message.view);
      return message.kind === 'requests' && to === leader ? [] : [withComplaint(tools, message)];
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

/** Measures from 5 s after the attack begins. `share` compares the throughput with that while the attacker is down. */
function measure({ options, clients = clientsAt(2, 1, 2, 3), faulty = 0, strategy = obeys, rules = [] }: Attack) {
  const liars = [{ member: faulty, strategy: (tools: AdversaryTools) => strategy(tools, () => padding()) }];
  const attacked = new SteadyLoad({ ...options, liars, waitMaxMs: Infinity }, clients);
  const padding = paddingFor(attacked);
  const { cluster } = attacked;
  for (const rule of rules) cluster.network.impose(rule);
  attacked.run(5_000);
  cluster.waits.onStable();
  const perSecond = attacked.run(6_000) / 6;
  expect(cluster.member(faulty).isUp).toBe(true);
  const down = new SteadyLoad({ ...options, extendsTimeouts: false }, clients);
  down.cluster.crash(faulty, 'for-good');
  down.run(1_500);
  return {
    share: perSecond / (down.run(1_500) / 1.5),
    longestMs: cluster.waits.longestMs,
    viewsLeft: attacked.viewsLeft,
  };
}

const LINEAR = { engine: 'hotstuff' } as const;
const SMALL_BATCHES = { replica: { ...STEADY.replica, batchSize: 4, pipelineDepth: 1 } };
const DISTANT = { distancesMs: [200] };
const ONLY_HEARTBEATS = lost({ from: [0], kinds: ['proposal', 'vote', 'timeout'] });

it.each<[string, number, number, Attack]>([
  ['a PBFT leader pads its batches', 0.35, 300, { strategy: padsAfterPause(190, 16), clients: clientsAt(30, 3) }],
  [
    'a PBFT leader proposes one half-full batch at a time',
    0.7,
    100,
    { strategy: halfBatches, clients: clientsAt(80, 1, 2, 3), rules: [proposesLate(6)] },
  ],
  [
    'a PBFT leader sends nothing to their member',
    0.07,
    400,
    { clients: clientsAt(6, 3), rules: [lost({ from: [0], to: [3] })] },
  ],
  ['a PBFT leader imitates distance', 0.08, 500, { options: DISTANT, rules: [proposesLate(200)] }],
  [
    'a PBFT leader imitates distance under load',
    0.7,
    100,
    { options: DISTANT, strategy: halfBatches, clients: clientsAt(80, 1, 2, 3), rules: [proposesLate(200)] },
  ],
  ['a HotStuff member sends only heartbeats', 0.7, 400, { options: LINEAR, rules: [ONLY_HEARTBEATS] }],
  [
    'a HotStuff member also imitates distance',
    0.5,
    700,
    { options: { ...LINEAR, ...DISTANT, extendsTimeouts: true }, rules: [ONLY_HEARTBEATS] },
  ],
])('if %s, clients keep %d of their throughput and wait at most %d ms', (_, shareMin, waitMaxMs, attack) => {
  const { share, longestMs } = measure(attack);
  expect(share).toBeGreaterThan(shareMin);
  expect(longestMs).toBeLessThanOrEqual(waitMaxMs);
});

it.each<[string, Attack]>([
  [
    'prolongs the rounds of two backups',
    { strategy: prolongsRounds(8), clients: clientsAt(40, 1, 2, 3), rules: [proposesLate(200, [3])] },
  ],
  [
    'complains about itself to its victim',
    { strategy: strandsMember, clients: clientsAt(6, 3), rules: [late(400, { to: [0], kinds: ['requests'] })] },
  ],
])('a slow PBFT leader is replaced although it %s', (_, attack) => {
  expect(measure(attack).share).toBeGreaterThan(0.7);
});

it('an overloaded PBFT leader stays if a backup complains and hides its requests', () => {
  const clients = [...clientsAt(150, 1, 2), ...clientsAt(60, 3)];
  expect(measure({ options: SMALL_BATCHES, faulty: 3, strategy: hidesRequests, clients }).viewsLeft).toBe(0);
});
