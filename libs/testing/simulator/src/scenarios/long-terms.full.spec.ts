import { signMessage, timeoutDigest, type MemberIndex, type Sequence, type Signed } from '@concordat/protocol';
import { othersOf, type AdversaryMaker } from '../adversaries/adversary';
import { STALLINGS, type Liar, type NetworkRule, type ScheduleOptions } from '../schedules/schedule';
import { late, lost } from '../testing/scene';
import { STEADY, SteadyLoad } from '../testing/steady-load';
import { packetOf } from '../world/packet';

interface Run {
  readonly options?: Partial<ScheduleOptions>;
  /** The behaviour of member 0. Without it, all members are honest. */
  readonly liar?: Omit<Liar, 'member'>;
  readonly rules?: readonly NetworkRule[];
  readonly clients?: readonly number[];
  readonly isDown?: boolean;
}

/** Also counts the blocks that each honest member proposes. */
class CountedLoad extends SteadyLoad {
  blocks: MemberIndex[] = [];

  override signed(member: MemberIndex, message: Signed): void {
    super.signed(member, message);
    if (message.kind === 'proposal') this.blocks.push(member);
  }
}

/** Measures from 5 s after the start. `terms` has the number of blocks in each complete term of an honest leader. */
function measure({ options, liar, rules = [], clients = [1, 1, 2, 2, 3, 3], isDown = false }: Run, seconds = 20) {
  const liars = liar === undefined ? [] : [{ member: 0, ...liar }];
  const load = new CountedLoad({ engine: 'hotstuff', waitMaxMs: Infinity, liars, ...options }, clients);
  const { cluster } = load;
  if (isDown) cluster.crash(0, 'for-good');
  for (const rule of rules) cluster.network.impose(rule);
  load.run(5_000);
  cluster.waits.onStable();
  load.blocks = [];
  const perSecond = load.run(seconds * 1_000) / seconds;
  const starts = load.blocks.flatMap((member, at) => (at > 0 && member !== load.blocks[at - 1] ? [at] : []));
  const terms = starts.slice(1).map((start, at) => start - (starts[at] ?? 0));
  return { perSecond, longestMs: cluster.waits.longestMs, viewsLeft: load.viewsLeft, terms };
}

const PATIENT = { phaseTimeoutMs: 3_600_000 };
const OBEYS = { strategy: (() => ({ config: PATIENT, divert: (message) => [message] })) satisfies AdversaryMaker };
const ONLY_HEARTBEATS = lost({ from: [0], kinds: ['proposal', 'vote', 'timeout'] });
const NO_CATCH_UP = lost({ from: [0], kinds: ['decided', 'syncInfo', 'snapshot'] });
const DISTANT = { network: { ...STEADY.network, latencyMinMs: 70, latencyMaxMs: 80 }, roundTripMs: 140 };
const proposesLate = (ms: number): NetworkRule => late(ms, { from: [0], kinds: ['proposal'] });

/** Times out in every view of the others, and shows its requests only to member 3. One more TIMEOUT would end a term. */
const impatient: AdversaryMaker = (tools) => ({
  config: PATIENT,
  divert(message, to) {
    if (message.kind === 'status') return [signMessage(tools.signer, { ...message, waiting: [] })];
    return message.kind === 'vote' || (message.kind === 'requests' && to !== 3) ? [] : [message];
  },
  observe(message) {
    if (message.kind !== 'proposal' || message.sender === tools.self) return;
    const { view, parent: highest, justify, timeouts } = message;
    const digest = timeoutDigest(tools.hash, highest);
    const draft = { kind: 'timeout', view, sequence: 0 as Sequence, digest, highest, justify, timeouts } as const;
    const packet = packetOf(signMessage(tools.signer, draft));
    for (const to of othersOf(tools)) tools.transmit(to, packet);
  },
});

describe('with long terms', () => {
  let healthy: ReturnType<typeof measure>;
  beforeAll(() => {
    healthy = measure({});
  });

  it('an honest swarm abandons no view, and keeps 0.95 of the throughput of short terms', () => {
    expect(healthy.viewsLeft).toBe(0);
    expect(healthy.perSecond / measure({ options: { protocol: 5 } }).perSecond).toBeGreaterThan(0.95);
  });

  it.each<[string, number, number, Run]>([
    ['is down', 0.9, 200, { isDown: true }],
    ['sends only heartbeats', 0.85, 500, { liar: OBEYS, rules: [ONLY_HEARTBEATS] }],
    [
      'also imitates distance while the others are busy',
      0.7,
      1_400,
      { liar: OBEYS, rules: [ONLY_HEARTBEATS], options: { distancesMs: [200], extendsTimeouts: true } },
    ],
    ['delays its proposals by 20 ms', 0.9, 200, { liar: OBEYS, rules: [proposesLate(20)] }],
    ['delays its proposals by 100 ms', 0.9, 500, { liar: OBEYS, rules: [proposesLate(100)] }],
    [
      'delays its proposals by 900 ms while the others are busy',
      0.7,
      1_400,
      { liar: OBEYS, rules: [proposesLate(900)], options: { extendsTimeouts: true } },
    ],
    ['censors requests', 0.8, 700, { liar: { strategy: 'censor' } }],
    ...STALLINGS.map((stalling): [string, number, number, Run] => [
      `stalls (${stalling})`,
      0.9,
      400,
      { liar: { strategy: 'slow-leader', stalling } },
    ]),
    [
      "sends nothing to the clients' only member",
      0.55,
      500,
      { liar: OBEYS, rules: [lost({ from: [0], to: [3] })], clients: Array<number>(6).fill(3) },
    ],
  ])('if a member %s, clients keep %d of the healthy throughput and wait at most %d ms', (_, share, waitMs, run) => {
    const { perSecond, longestMs } = measure(run);
    expect(perSecond / healthy.perSecond).toBeGreaterThan(share);
    expect(longestMs).toBeLessThanOrEqual(waitMs);
  });

  it.each<[string, Run]>([
    ['hides its blocks from the next leader', { liar: OBEYS, rules: [lost({ from: [0], to: [1] }), NO_CATCH_UP] }],
    ['collects the last votes of a term late', { liar: OBEYS, rules: [late(100, { to: [0], kinds: ['vote'] })] }],
    ['times out in every view', { liar: { strategy: impatient }, clients: [0, 1, 2, 3] }],
  ])('honest leaders keep their whole terms if a member %s', (_, run) => {
    expect(new Set(measure(run).terms)).toEqual(new Set([128]));
  });

  it('distant members keep 0.9 of their throughput if one of them sends only heartbeats', () => {
    const usual = measure({ options: DISTANT }, 120);
    const attacked = measure({ options: DISTANT, liar: OBEYS, rules: [ONLY_HEARTBEATS] }, 120);
    expect(usual.viewsLeft).toBe(0);
    expect(attacked.perSecond / usual.perSecond).toBeGreaterThan(0.9);
  });

  it('an honest swarm regains its whole terms after the network has become five times slower', () => {
    const load = new SteadyLoad({ engine: 'hotstuff' }, [1, 2, 3]);
    load.run(8_000);
    load.cluster.network.impose(late(20, {}));
    load.run(10_000);
    const { viewsLeft } = load;
    expect(load.run(20_000)).toBeGreaterThan(200);
    expect(load.viewsLeft).toBe(viewsLeft);
  });

  // A random schedule rarely completes a term, so it does not cover the handover to the next leader.
  it.each([1, 2, 3, 4, 5, 6])('members agree if they crash and lose messages around the handover (seed %d)', (seed) => {
    const options = { engine: 'hotstuff', disk: { ...STEADY.disk, tornRate: 0.5 }, waitMaxMs: Infinity } as const;
    const load = new SteadyLoad(options, [2, 3], seed);
    const { cluster } = load;
    const viewNow = (): number => cluster.member(3).engine?.state().view ?? 0;
    while (viewNow() < 123 + seed) load.run(1);
    const rule = lost({ from: [2], kinds: ['vote'] });
    cluster.network.impose(rule);
    cluster.crash(seed % 2, 20 * seed);
    load.run(300);
    cluster.network.lift(rule);
    load.run(3_000);
    expect(load.run(3_000)).toBeGreaterThan(60);
  });
});
