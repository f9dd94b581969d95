import { signMessage, timeoutDigest, type MemberIndex, type Sequence, type Signed } from '@concordat/protocol';
import { othersOf, type AdversaryMaker } from '../adversaries/adversary';
import { STALLINGS, type Liar, type NetworkRule, type ScheduleOptions } from '../schedules/schedule';
import { colludingClient, hidesBacklog, PATIENT, plantsBacklog, type Collusion } from '../testing/colluding-client';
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

const MINUTE_MS = 60_000;
/** A term with the default timeouts. */
const TERM_MS = 5_000;
/** One term of each member. A run of this length has the same share of faulty time as a longer one. */
const ROTATION_MS = 4 * TERM_MS + 250;

/** Also records when each honest member proposes the first and the last block of a term. */
class TimedLoad extends SteadyLoad {
  readonly terms = new Map<number, { readonly fromMs: number; readonly untilMs: number }>();

  override signed(member: MemberIndex, message: Signed): void {
    super.signed(member, message);
    if (message.kind !== 'proposal') return;
    const { committee, elapsedMs } = this.cluster;
    const term = committee.termOf(message.view);
    this.terms.set(term, { fromMs: this.terms.get(term)?.fromMs ?? elapsedMs, untilMs: elapsedMs });
  }
}

function start({ options, liar, rules = [], clients = [1, 1, 2, 2, 3, 3], isDown = false }: Run): TimedLoad {
  const liars = liar === undefined ? [] : [{ member: 0, ...liar }];
  const load = new TimedLoad({ engine: 'hotstuff', waitMaxMs: Infinity, liars, ...options }, clients);
  if (isDown) load.cluster.crash(0, 'for-good');
  for (const rule of rules) load.cluster.network.impose(rule);
  load.cluster.waits.onStable();
  return load;
}

/** Returns the requests per millisecond of the same clients in an honest swarm with the short terms of protocol 5. */
function before({ options, clients }: Run, isDown: boolean, forMs = 3_000): number {
  const honest = { ...options, protocol: 5, liars: [], extendsTimeouts: false };
  const load = start({ options: honest, isDown, ...(clients && { clients }) });
  load.run(2_000);
  return load.run(forMs) / forMs;
}

const OBEYS = { strategy: (() => ({ config: PATIENT, divert: (message) => [message] })) satisfies AdversaryMaker };
const ONLY_HEARTBEATS = lost({ from: [0], kinds: ['proposal', 'vote', 'timeout'] });
const NO_CATCH_UP = lost({ from: [0], kinds: ['decided', 'syncInfo', 'snapshot'] });
const DISTANT = { network: { ...STEADY.network, latencyMinMs: 70, latencyMaxMs: 80 }, roundTripMs: 140 };
const EQUAL_DELAYS = { network: { ...STEADY.network, latencyMinMs: 5, latencyMaxMs: 5 } };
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

const clientsAt = (count: number, ...members: number[]) => members.flatMap((at) => Array<number>(count).fill(at));
const SLOW_DISK = { disks: [{ ...STEADY.disk, syncMinMs: 40, syncMaxMs: 40 }] };
const BUSY = { extendsTimeouts: true };
const NO_VOTES = lost({ from: [0], kinds: ['vote'] });

type Row = [name: string, waitMaxMs: number, run: Run];

function expectServed(waitMaxMs: number, run: Run, forMs: number): void {
  const load = start(run);
  const perMs = load.run(forMs) / forMs;
  expect(perMs / before(run, true)).toBeGreaterThan(0.7);
  expect(perMs / before(run, false)).toBeGreaterThan(0.65);
  expect(load.cluster.waits.longestMs).toBeLessThanOrEqual(waitMaxMs);
}

describe('with long terms, clients keep 0.7 of the throughput of protocol 5 with a member down, and 0.65 without', () => {
  it.each<Row>([
    ['sends only heartbeats', 400, { liar: OBEYS, rules: [ONLY_HEARTBEATS] }],
    [
      'also imitates distance',
      1_200,
      { liar: OBEYS, rules: [ONLY_HEARTBEATS], options: { ...BUSY, distancesMs: [200] } },
    ],
  ])('over a minute if that member %s', (_, waitMaxMs, run) => expectServed(waitMaxMs, run, MINUTE_MS));

  it.each<Row>([
    ['is down', 400, { isDown: true }],
    ['delays its proposals by 20 ms', 200, { liar: OBEYS, rules: [proposesLate(20)] }],
    ['delays its proposals by 100 ms', 600, { liar: OBEYS, rules: [proposesLate(100)] }],
    [
      'never votes, and delays its proposals by 900 ms while the others are busy',
      TERM_MS,
      { liar: OBEYS, rules: [proposesLate(900), NO_VOTES], options: BUSY },
    ],
    ['censors requests', 700, { liar: { strategy: 'censor' } }],
    ...STALLINGS.map((stalling): Row => [
      `stalls (${stalling})`,
      TERM_MS + 300,
      { liar: { strategy: 'slow-leader', stalling }, clients: clientsAt(12, 3) },
    ]),
    [
      "sends nothing to the clients' only member",
      500,
      { liar: OBEYS, rules: [lost({ from: [0], to: [3] })], clients: clientsAt(6, 3) },
    ],
    [
      'is slow, never votes, and hides its blocks from the next leader',
      500,
      { liar: OBEYS, rules: [lost({ from: [0], to: [1] }), NO_CATCH_UP, NO_VOTES, proposesLate(40)] },
    ],
    [
      'ignores relayed requests for 400 ms',
      600,
      { liar: OBEYS, rules: [late(400, { to: [0], kinds: ['requests'] })], options: BUSY },
    ],
    ['has a slow disk', 700, { options: SLOW_DISK }],
  ])('over a rotation if that member %s', (_, waitMaxMs, run) => expectServed(waitMaxMs, run, ROTATION_MS));
});

it.each<[string, Collusion]>([
  ["relays a backlog only to the clients' member", plantsBacklog(3)],
  ['shows the backups only the end of its backlog', hidesBacklog(80)],
])('with long terms, clients keep 0.6 of the healthy throughput if a slow leader %s', (_, collusion) => {
  const strategy: AdversaryMaker = (tools) => collusion(tools, (count) => client(count));
  const run = { liar: { strategy }, rules: [proposesLate(60)], clients: clientsAt(6, 3) };
  const load = start(run);
  const client = colludingClient(load);
  const share = load.run(ROTATION_MS) / ROTATION_MS / before(run, false);
  expect(share).toBeGreaterThan(0.6);
});

describe('with long terms', () => {
  // For its own block, a leader waits for two backups. In protocol 5, every second collector waits only for one.
  it.each<[string, number, Run, number]>([
    ['equal delays', 0.97, { options: EQUAL_DELAYS }, ROTATION_MS],
    ['varying delays', 0.95, {}, MINUTE_MS],
    ['distant members', 0.95, { options: DISTANT }, 3 * MINUTE_MS],
  ])('an honest swarm with %s keeps %d of the throughput of protocol 5', (_, share, run, forMs) => {
    const load = start(run);
    expect(load.run(forMs) / forMs / before(run, false, forMs / 4)).toBeGreaterThan(share);
  });

  it.each<[string, Run]>([
    ['hides its blocks from the next leader', { liar: OBEYS, rules: [lost({ from: [0], to: [1] }), NO_CATCH_UP] }],
    ['times out in every view', { liar: { strategy: impatient }, clients: [0, 1, 2, 3] }],
  ])('honest leaders keep their whole terms if a member %s', (_, run) => {
    const load = start(run);
    load.run(ROTATION_MS);
    for (const term of [1, 2, 3]) {
      const { fromMs = 0, untilMs = 0 } = load.terms.get(term) ?? {};
      expect(untilMs - fromMs).toBeGreaterThan(0.95 * TERM_MS);
    }
  });

  it('a leader with a slow disk gets only its term, although all clients call it', () => {
    const load = start({ options: SLOW_DISK, clients: [0, 0] });
    load.run(TERM_MS + 1_000);
    expect([...load.terms.keys()]).toEqual([0, 1]);
  });

  it('a single member continues after its own terms', () => {
    const load = start({ options: { members: 1, f: 0 }, clients: [0] });
    load.run(TERM_MS + 100);
    expect(load.run(100)).toBeGreaterThan(0);
    expect([...load.terms.keys()]).toEqual([0, 1]);
  });

  it('a leader that uses all of its views hands over without a timeout', () => {
    const replica = { ...STEADY.replica, phaseTimeoutMs: 60_000, viewChangeTimeoutMaxMs: 60_000 };
    const load = start({ options: { replica }, clients: [1] });
    while (!load.terms.has(1) && load.cluster.elapsedMs < 2 * MINUTE_MS) load.run(1_000);
    expect(load.run(1_000)).toBeGreaterThan(10);
    expect([load.terms.size, load.viewsLeft]).toEqual([2, 0]);
  });

  it.each([1, 2, 3, 4, 5, 6])('members agree if they crash and lose votes at the end of a term (seed %d)', (seed) => {
    const options = { engine: 'hotstuff', disk: { ...STEADY.disk, tornRate: 0.5 }, waitMaxMs: Infinity } as const;
    const load = new SteadyLoad(options, [2, 3], seed);
    const { cluster } = load;
    load.run(TERM_MS - 15 + 5 * seed);
    const rule = lost({ from: [2], kinds: ['vote'] });
    cluster.network.impose(rule);
    cluster.crash(seed % 2, 20 * seed);
    load.run(300);
    cluster.network.lift(rule);
    load.run(3_000);
    expect(load.run(3_000)).toBeGreaterThan(60);
  });
});
