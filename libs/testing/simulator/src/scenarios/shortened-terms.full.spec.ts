import {
  NULL_DIGEST,
  signMessage,
  type Authentic,
  type Digest,
  type EngineName,
  type Signed,
  type Status,
} from '@concordat/protocol';
import { othersOf } from '../adversaries/adversary';
import { PATIENT, relay, type Collusion } from '../testing/colluding-client';
import { shareBeside, SMALL_BATCHES } from '../testing/slow-leader-share';
import { packetOf } from '../world/packet';

const clientsAt = (count: number, ...members: number[]) => members.flatMap((at) => Array<number>(count).fill(at));
const isProposal = (message: Signed) => message.kind === 'prePrepare' || message.kind === 'proposal';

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

it('HotStuff clients keep 0.7 of their throughput if a slow leader shows a large envelope only to backups', () => {
  expect(shareBeside(hidesLargeEnvelope, 'hotstuff', clientsAt(2, 1, 2, 3))).toBeGreaterThan(0.7);
});

it.each<[EngineName, number]>([
  ['pbft', 0.45],
  ['hotstuff', 0.6],
])('%s clients keep %d of their throughput if a slow leader names its own backlog as overdue', (engine, share) => {
  expect(shareBeside(claimsOverdue, engine, clientsAt(6, 3), SMALL_BATCHES)).toBeGreaterThan(share);
});
