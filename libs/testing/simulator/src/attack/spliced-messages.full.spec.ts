import { envelopeOf, testCommittee } from '@concordat/consensus/testing';
import {
  blockDigest,
  checkMembership,
  decodeFrame,
  decodePayload,
  encodeMessage,
  isRejection,
  NULL_DIGEST,
  portableHash,
  timeoutDigest,
  wireLimits,
  type Draft,
  type EngineName,
  type Signed,
} from '@concordat/protocol';
import { Random } from '../random';
import { Cluster } from './cluster';

const SEED = Number(process.env['CONCORDAT_SEED'] ?? 1);
const SCHEDULES = Number(process.env['SEEDS'] ?? 8);
const LIAR = 1;
const HONEST = [0, 2, 3];

/**
 * A Byzantine member that combines the fields of messages that it has seen, and signs the result. It copies
 * certificates whole, because it cannot forge the other members' signatures.
 */
class Splicer {
  private readonly seen = new Map<string, Signed[]>();

  constructor(
    private readonly swarm: Cluster,
    private readonly random: Random,
  ) {}

  observe(message: Signed): void {
    const ofKind = this.seen.get(message.kind) ?? [];
    if (ofKind.at(-1) !== message) ofKind.push(message);
    this.seen.set(message.kind, ofKind);
  }

  /** Returns a replayed or spliced message, or undefined if a member would fail to decode it. */
  next(): Signed | undefined {
    const { random, swarm } = this;
    const ofKind = random.pick([...this.seen.values()]);
    const pick = () => random.pick(random.chance(0.8) ? ofKind.slice(-6) : ofKind);
    if (random.chance(0.2)) return pick();
    const fields: Record<string, unknown> = { ...pick() };
    for (const [name, other] of Object.entries(pick()))
      if (random.chance(0.25)) fields[name] = typeof other === 'number' ? Math.abs(other + this.offset()) : other;
    const limits = wireLimits(swarm.committee.table);
    const frame = decodeFrame(encodeMessage(swarm.signAs(LIAR, withDigest(fields as unknown as Draft))), limits);
    const message = isRejection(frame) ? frame : decodePayload(portableHash, frame, limits);
    return isRejection(message) || checkMembership(swarm.committee, message) !== undefined ? undefined : message;
  }

  private offset(): number {
    return this.random.pick([-8, -4, -1, 0, 1, 1, 2, 4, 8, 9]);
  }
}

function withDigest(draft: Draft): Draft {
  if (draft.kind === 'prePrepare') return { ...draft, digest: draft.batch?.digest ?? NULL_DIGEST };
  if (draft.kind === 'timeout') return { ...draft, digest: timeoutDigest(portableHash, draft.highest) };
  if (draft.kind !== 'proposal') return draft;
  const batchDigest = draft.batch?.digest ?? NULL_DIGEST;
  return { ...draft, batchDigest, digest: blockDigest(portableHash, { ...draft, batch: batchDigest }) };
}

/** Returns the kinds of the injected messages. The cluster throws if a member stops. */
function runSchedule(engine: EngineName, protocol: 1 | 5, random: Random): string[] {
  const swarm = new Cluster(4, { committee: testCommittee(4, { engine, protocol }), config: { snapshotGap: 8 } });
  const splicer = new Splicer(swarm, random);
  const injected = new Set<string>();
  let absent = -1;
  swarm.filter = (from, to, message) => {
    splicer.observe(message);
    return from !== absent && to !== absent && random.chance(0.95);
  };
  swarm.run(1000);
  for (let round = 0; round < 400; round++) {
    if (round % 80 === 0) absent = random.below(6);
    if (random.chance(0.01)) swarm.restart(random.pick(HONEST), random.chance(0.3));
    if (random.chance(0.03)) for (const node of swarm.nodes) node.giveUp(node.replica.state().view);
    swarm.submit(random.pick(HONEST), envelopeOf(`client ${String(round)}`, { expiresAt: swarm.now + 100_000 }));
    for (let count = 0; count < 8; count++) {
      swarm.run(random.below(8));
      const message = splicer.next();
      if (message === undefined) continue;
      injected.add(message.kind);
      for (const to of HONEST) if (random.chance(0.7)) swarm.inject(to, message);
    }
  }
  swarm.checkAgreement(({ index }) => index !== LIAR);
  swarm.checkPromises(({ index }) => index !== LIAR);
  expect(HONEST.filter((index) => swarm.node(index).unknownVote !== undefined)).toEqual([]);
  return [...injected];
}

const SHARED = ['checkpoint', 'status', 'fetch', 'decided', 'requests', 'snapshot', 'chunk'];
const PBFT = [...SHARED, 'prePrepare', 'prepare', 'commit', 'viewChange', 'newView'];

describe('signed messages that a Byzantine member splices from other messages', () => {
  it.each([
    ['pbft', 1, PBFT],
    ['pbft', 5, PBFT],
    ['hotstuff', 5, [...SHARED, 'proposal', 'vote', 'timeout', 'syncInfo', 'stable']],
  ] as const)(
    'reach no assertion of a correct member (%s, protocol %i)',
    (engine, protocol, kinds) => {
      const random = new Random(SEED);
      const injected = Array.from({ length: SCHEDULES }, () => runSchedule(engine, protocol, random.fork()));
      expect([...new Set(injected.flat())]).toEqual(expect.arrayContaining([...kinds]));
    },
    600_000,
  );
});
