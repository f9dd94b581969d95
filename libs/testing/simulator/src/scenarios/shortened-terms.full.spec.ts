import {
  NULL_DIGEST,
  signMessage,
  type Authentic,
  type Digest,
  type EngineName,
  type Signed,
  type Status,
} from '@concordat/protocol';
import { othersOf, type AdversaryMaker } from '../adversaries/adversary';
import { colludingClient, endingTerms, floods, PATIENT, relay, type Collusion } from '../testing/colluding-client';
import { late, lost } from '../testing/scene';
import { STEADY, SteadyLoad } from '../testing/steady-load';
import { packetOf } from '../world/packet';

const ROTATION_MS = 20_250;
const SMALL_BATCHES = { ...STEADY.replica, batchSize: 8, pipelineDepth: 2 };

const clientsAt = (count: number, ...members: number[]) => members.flatMap((at) => Array<number>(count).fill(at));
const isProposal = (message: Signed) => message.kind === 'prePrepare' || message.kind === 'proposal';

/** Also repeats each TIMEOUT in another member's term, so that one honest member's TIMEOUT ends that term. */
const joiningTimeouts =
  (strategy: Collusion): Collusion =>
  (tools, client) => ({
    ...strategy(tools, client),
    steer(event, leads) {
      if (event.kind !== 'message' || event.message.kind !== 'timeout' || leads()) return [event];
      return [event, { kind: 'giveUp', view: event.message.view, at: event.at, clock: event.clock }];
    },
  });

/** Returns the throughput beside a slow leader with this strategy, relative to that member down. */
function shareBeside(collusion: Collusion, engine: EngineName, clients: number[], replica = STEADY.replica): number {
  const whole = engine === 'pbft' ? endingTerms(collusion) : joiningTimeouts(collusion);
  const strategy: AdversaryMaker = (tools) => whole(tools, (...shape) => client(...shape));
  const attacked = new SteadyLoad({ engine, replica, liars: [{ member: 0, strategy }], waitMaxMs: Infinity }, clients);
  const client = colludingClient(attacked);
  const { network } = attacked.cluster;
  network.impose(late(engine === 'pbft' ? 200 : 80, { from: [0], kinds: ['prePrepare', 'proposal'] }));
  // Its own SYNC-INFO would start the backups' next view early, and so end its term.
  network.impose(lost({ from: [0], kinds: ['syncInfo'] }));
  const down = new SteadyLoad({ engine, replica }, clients);
  down.cluster.crash(0, 'for-good');
  down.run(1_500);
  return attacked.run(ROTATION_MS) / ROTATION_MS / (down.run(3_000) / 3_000);
}

/** Relays one envelope of 120 kB to the backups of each honest leader, which must then fetch it. */
const hidesLargeEnvelope: Collusion = (tools, client) => {
  let leader = tools.self;
  return {
    config: PATIENT,
    divert: (message) => [message],
    observe(message) {
      if (!isProposal(message) || message.sender === leader) return;
      leader = message.sender;
      const backups = othersOf(tools).filter((member) => member !== leader);
      relay(tools, backups, client(3, 'normal', 40_000));
    },
  };
};

/** Like `hidesBacklog`, but after each proposal, a STATUS names another full batch of the backlog as overdue. */
const claimsOverdue: Collusion = (tools, client) => {
  let leader = tools.self;
  let status: Status | undefined;
  let backlog: Digest[] = [];
  let last: Authentic | undefined;
  const claim = (own: Status) => signMessage(tools.signer, { ...own, waiting: [backlog.at(-1) ?? NULL_DIGEST] });
  return {
    config: PATIENT,
    divert: (message) => [message.kind === 'status' ? claim((status = message)) : message],
    observe(message) {
      if (!isProposal(message) || message.sender === tools.self) return;
      backlog = backlog.filter((id) => message.batch?.envelopes.some((each) => each.id === id) !== true);
      if (message.sender !== leader) {
        leader = message.sender;
        const envelopes = Array.from({ length: 400 }, () => client(tools.config.batchSize));
        for (const envelope of envelopes) relay(tools, [leader], envelope);
        backlog = envelopes.map(({ id }) => id);
        last = client(tools.config.batchSize);
      }
      if (status !== undefined) tools.transmit(leader, packetOf(claim(status)));
    },
    act() {
      if (last !== undefined) relay(tools, othersOf(tools), last);
      last = undefined;
    },
  };
};

/** Floods all members, and also relays full batches only to member 3. Leaders fetch these into a second backlog. */
const floodsTwoBacklogs: Collusion = (tools, client) => ({
  ...floods(20, tools.config.batchSize, 'normal')(tools, client),
  act: () => relay(tools, othersOf(tools).slice(-1), client(tools.config.batchSize)),
});

it('HotStuff clients keep 0.7 of their throughput if a slow leader shows a large envelope only to backups', () => {
  expect(shareBeside(hidesLargeEnvelope, 'hotstuff', clientsAt(2, 1, 2, 3))).toBeGreaterThan(0.7);
});

describe.each<[EngineName, number]>([
  ['pbft', 0.45],
  ['hotstuff', 0.6],
])('with %s', (engine, share) => {
  it(`clients keep ${String(share)} of their throughput if a slow leader names its own backlog as overdue`, () => {
    expect(shareBeside(claimsOverdue, engine, clientsAt(6, 3), SMALL_BATCHES)).toBeGreaterThan(share);
  });

  // A known defect: a flood of one backlog leaves at least 0.41.
  it.failing('clients keep 0.4 of their throughput if a slow leader floods two backlogs', () => {
    expect(shareBeside(floodsTwoBacklogs, engine, clientsAt(60, 3), SMALL_BATCHES)).toBeGreaterThan(0.4);
  });
});
