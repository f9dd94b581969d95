import { setImmediate as aTurn } from 'node:timers/promises';
import { type CommittedBlock, Membership, type ReplicaState, type RequestedChange } from '@concordat/consensus';
import { createMessageVerifier, createSigner, nativeHash, signatureSuite } from '@concordat/crypto';
import { type Evidence } from '@concordat/evidence';
import { sharedStateModule, type LogHeadsView, type WitnessedHead } from '@concordat/modules';
import {
  type CheckpointCertificate,
  Committee,
  createBatch,
  createEpochTable,
  Epochs,
  digest,
  type Digest,
  type Envelope,
  epoch,
  type Genesis,
  memberIndex,
  millis,
  nodeId,
  proposalId,
  PROTOCOL_VERSION,
  toBase64Url,
  type Rejection,
  type Request,
  sequence,
  swarmId,
  view,
  type Authentic,
  noOutcomes,
  OUTCOMES,
} from '@concordat/protocol';
import { BusRequestError } from '@concordat/nats';
import { type DecisionRecord } from '@concordat/records';
import { type DecisionsView, Gateway, ProposalLookup, Proposals, type SwarmView, viewSwarm } from '@concordat/gateway';
import { type DecisionStatistics } from '@concordat/storage';
import { Control } from '../control/control';
import { LiveEvents } from '../events/live-events';
import { type DiskReport } from '../disk/member-disk';
import { MemberLoad } from '../load/member-load';
import { checkDiskOf } from '../member/build-disk';
import { type MemberPort, type ViewCounts } from '../member/member-port';
import { createRelay } from '../member/network-port';
import { NodeSurvey } from '../member/node-survey';
import { askOrchestrator } from '../requests/ask-orchestrator';
import { EpochConfirmations } from '../state/epoch-confirmations';
import { FakeReaders } from './fake-readers';
import { FakeSharing } from './fake-sharing';

const NOW = millis(1_700_000_000_000);
const suite = signatureSuite('ed25519');
/** The key pairs of members n0 to n3. */
export const MEMBER_KEYS = [1, 2, 3, 4].map((name) => {
  const privateKey = new Uint8Array(32).fill(name);
  return { privateKey, publicKey: suite.publicKeyOf(privateKey) };
});
/** The key pair of the operator, which may change the member table. */
export const OPERATOR = suite.generate();
const table = createEpochTable({
  operators: [OPERATOR.publicKey],
  members: MEMBER_KEYS.map(({ publicKey }, i) => ({ nodeId: nodeId(`n${i}`), publicKey, weight: 1 })),
});
const head = digest('a'.repeat(64));

/** An in-memory decision store. */
class Decisions implements DecisionsView {
  readonly records: DecisionRecord[] = [];

  find(signerKey: string, nonce: bigint): ReturnType<DecisionsView['find']> {
    for (const { batch, sequence: at } of this.records) {
      for (const [envelopeIndex, envelope] of (batch?.envelopes ?? []).entries()) {
        const requestIndex = Number(nonce - envelope.firstNonce);
        if (envelope.signerKey === signerKey && envelope.requests[requestIndex] !== undefined)
          return Promise.resolve({ sequence: at, envelopeIndex, requestIndex });
      }
    }
    return Promise.resolve(undefined);
  }

  get(at: number): Promise<DecisionRecord | undefined> {
    return Promise.resolve(this.records.find((record) => record.sequence === at));
  }

  /**
   * Read statistics: the reads in progress, the peak number of concurrent reads, and the largest `bytesMax` requested.
   */
  readonly reads = { now: 0, most: 0, bytesMax: 0 };

  async read(from: number, through: number, bytesMax: number): Promise<readonly DecisionRecord[]> {
    const { reads } = this;
    reads.bytesMax = Math.max(reads.bytesMax, bytesMax);
    reads.most = Math.max(reads.most, ++reads.now);
    await aTurn();
    reads.now--;
    return this.records.filter(({ sequence: at }) => at >= from && at <= through);
  }

  recent(limit: number, before = Number.MAX_SAFE_INTEGER): Promise<readonly DecisionRecord[]> {
    return Promise.resolve(
      this.records
        .filter(({ sequence: at }) => at < before)
        .toReversed()
        .slice(0, limit),
    );
  }

  firstSequence = 1;
  gaps: MemberPort['decisions']['gaps'] = [];

  get statistics(): DecisionStatistics {
    const decided = this.records.flatMap(({ outcomes }) => [...outcomes]).filter((code) => code === OUTCOMES.decided);
    return {
      requests: { ...noOutcomes(), decided: decided.length },
      durations: { sumMs: 5 * this.records.length, count: this.records.length },
      decidedByView: new Map(decided.length === 0 ? [] : [[2, decided.length]]),
    };
  }
}

/**
 * A fake member n1 in a swarm of four. The test controls when requests are decided. The gateway, lookup, keys and
 * signatures are real.
 */
export class FakeMember implements MemberPort {
  readonly nodeId = nodeId('n1');
  readonly self = memberIndex(1);
  readonly committee = new Committee(table, nativeHash);
  readonly epochs = new Epochs(nativeHash, table);
  readonly genesis: Genesis = { swarm: 'fake', random: digest('1'.repeat(64)), table };
  readonly swarmId: Digest = swarmId(nativeHash, this.genesis);
  readonly proposals = new Proposals({ seenMax: 100, waitersMax: 2 });
  readonly decisions = new Decisions();
  readonly gateway: Gateway;
  readonly lookup: ProposalLookup;
  readonly expectedMs = 42;
  readonly disk = {
    isFull: false,
    report: (): DiskReport => ({
      usedBytes: 1_000,
      freeBytes: 9_000,
      reserveBytes: 2_000,
      isFull: this.disk.isFull,
      limits: { sequences: Infinity, bytes: Infinity, ageMs: Infinity },
      bytesPerDay: 2_000,
      daysLeft: 3.5,
    }),
  };
  readonly memory = { bytes: 2 ** 33, heapBytes: 2 ** 31 };
  quotas: MemberPort['quotas'] = { room: undefined };
  oldestWait: MemberPort['oldestWait'] = () => ({ ageMs: 0, limitMs: 5_000 });
  problems: MemberPort['problems'] = () => [];
  subscriptions: MemberPort['subscriptions'] = { problem: () => undefined, isServing: () => true };
  drainBacklog: MemberPort['drainBacklog'] = () => Promise.resolve();
  willStop = false;
  isLeaving = false;
  halt: MemberPort['halt'];
  migration: MemberPort['migration'];
  migrationSignatures: MemberPort['migrationSignatures'] = () => [];
  readonly membership = new Membership({
    hash: nativeHash,
    swarmId: this.swarmId,
    table,
    verify: (...signed) => suite.verify(...signed),
    possesses: () => false,
    proves: (proof) => proof[0] === 1,
  });
  /** The time since the start of the test. */
  elapsedMs = 0;
  /** Whether a call that waits for a new epoch succeeds. */
  begins = true;
  /** The indexes of the peers that this member can reach. */
  reachable = [0, 2, 3];
  /** For each reachable peer, the members that this peer reports as unreachable. */
  missing: Readonly<Record<number, readonly number[]>> = {};
  proven: number[] = [];
  split: ReplicaState['split'];
  releases: MemberPort['releases'] = { of: () => undefined };
  /** The stored evidence. */
  readonly proofs: Evidence[] = [];
  /** If set, the pool rejects new envelopes with this rejection. */
  verdict: Rejection | undefined;
  /** Returns the outcome of the request with the given proposal id. Not used for membership changes. */
  outcomeOf: (request: Request, id: string) => number = () => OUTCOMES.decided;
  /** Whether submitted envelopes are decided automatically, without a call to `decide`. */
  decidesAtOnce = true;
  /** The control commands that this member has carried out. */
  readonly obeyed: string[] = [];
  readonly control = new Control({
    identity: {
      ...{ nodeId: this.nodeId, swarmId: this.swarmId, genesis: this.genesis },
      keys: { in: () => ({ scheme: 'ed25519', ...(MEMBER_KEYS[1] ?? suite.generate()) }) },
    },
    settings: { local: { CLIENT_RATE_MIN: 2, PROBATION_MS: 1_000 } },
    logger: { info: () => undefined },
    epochs: this.epochs,
    member: this,
    host: () => ({
      giveUp: (left) => this.obeyed.push(`gives up view ${left}`),
      reconcile: () => this.obeyed.push('reconciles'),
    }),
  });
  private readonly pool: Authentic[] = [];
  private nonce = 1n;
  private readonly pens = MEMBER_KEYS.map(({ privateKey }) =>
    createSigner({
      suite,
      privateKey,
      hash: nativeHash,
      domain: { swarmId: this.swarmId, tableHash: this.committee.hash },
    }),
  );

  readonly messageVerifier = createMessageVerifier({
    committee: this.committee,
    epochs: this.epochs,
    swarmId: this.swarmId,
    hash: nativeHash,
    suite,
    envelopeCacheMax: 8,
  });
  readonly live = new LiveEvents();
  /** The kinds of the messages that this member has relayed. */
  readonly relayed: string[] = [];
  readonly relay = createRelay(
    { relay: ({ kind }) => void this.relayed.push(kind) },
    { runtime: this, receive: () => undefined },
  );

  constructor() {
    this.lookup = new ProposalLookup(this.proposals, this.decisions, (id) =>
      this.pool.some((envelope) => envelope.id === id)
        ? {
            phase: 'prepare',
            view: view(2),
            sequence: sequence(1),
            votes: { prePrepare: 1, prepare: 2, commit: 0 },
            voters: [1, 2].map(memberIndex),
            behind: undefined,
            proposed: sequence(1),
            windowTop: sequence(16),
          }
        : undefined,
    );
    const bounds = {
      requestsMax: 10,
      sharedBytesMax: 30_000,
      requestBytesMax: 400_000,
      nonceWindow: 64,
      pendingMax: 100,
    };
    this.gateway = new Gateway(this.nodeId, this.proposals, bounds, {
      now: () => NOW,
      endOfTurn: (callback) => queueMicrotask(callback),
      drawNonces: (count) => {
        const first = this.nonce;
        this.nonce += BigInt(count);
        return Promise.resolve(first);
      },
      sign: (body) => this.signerOf(1).signEnvelope(body),
      openEnvelope: (bytes) => this.messageVerifier.verifyEnvelopeBytes(bytes),
      isJson: () => true,
      submit: (envelope, answer) => answer(this.admit(envelope)),
      executionOf: (envelope) => this.lookup.executionOf(envelope),
      state: () => this.state(),
      checkDisk: checkDiskOf(this, this),
      admits: (requests, signer) => this.control.admits(requests, signer),
    });
  }

  /** A fake validator that reports everything as valid and echoes the request. */
  readonly askValidator: MemberPort['askValidator'] = (kind, question) =>
    Promise.resolve({ verdict: 'valid', kind, reason: '', confidence: 1, details: { question } });
  readonly askOrchestrator = askOrchestrator(
    { request: () => Promise.reject(new BusRequestError('no_responders', 'nobody')) },
    'fake',
  );
  observers: MemberPort['observers'] = { all: [] };
  swarmKeys: MemberPort['swarmKeys'] = {
    progress: undefined,
    publicShares: undefined,
    checkpoints: [],
    partOf: () => undefined,
    sign: () => Promise.resolve(undefined),
  };

  ballots: MemberPort['ballots'] = {
    log: undefined,
    keyed: () => undefined,
    hasRoomForVote: true,
    verify: () => Promise.resolve(undefined),
    count: () => Promise.reject(new RangeError('nothing to count')),
    countOf: () => undefined,
    ended: () => Promise.resolve(),
  };

  readonly sharing = new FakeSharing(this, MEMBER_KEYS);
  readonly load = new MemberLoad();
  readonly readers = new FakeReaders(this, this.sharing, MEMBER_KEYS);
  readonly reads = this.readers.reads;
  readonly keepAlives = this.readers.keepAlives;
  readonly confirmations: EpochConfirmations = new EpochConfirmations(this, (node, nonce) =>
    this.sharing.confirm(node, nonce),
  );

  /** For each node, the fields in which its health differs from that of a running member. */
  healthOf: Readonly<Record<string, object>> = {};
  readonly survey: NodeSurvey = new NodeSurvey(this, (node) => {
    const listed = table.members.find((member, index) => member.nodeId === node && this.reachable.includes(index));
    if (listed === undefined && !(node in this.healthOf))
      return Promise.reject(new BusRequestError('no_responders', node));
    const keys = listed === undefined ? [] : [toBase64Url(listed.publicKey)];
    const usual = { status: 'healthy', swarm_id: this.swarmId, protocol: PROTOCOL_VERSION, public_keys: keys };
    return Promise.resolve(JSON.parse(JSON.stringify({ ...usual, ...this.healthOf[node] })));
  });

  publicKeys(): readonly Uint8Array[] {
    return MEMBER_KEYS.slice(1, 2).map(({ publicKey }) => publicKey);
  }

  get shared(): FakeSharing['member'] {
    return this.sharing.member;
  }

  now(): ReturnType<MemberPort['now']> {
    return millis(NOW + this.elapsedMs);
  }

  clock(): ReturnType<MemberPort['clock']> {
    return this.now();
  }

  timeOrigin: MemberPort['timeOrigin'] = { proposal: undefined };

  /** Returns a time with a fractional part, as a real monotonic clock does. */
  monotonicMs(): number {
    return this.now() + 0.25;
  }

  state(): ReplicaState {
    return {
      view: view(2),
      promisedView: view(2),
      leader: memberIndex(2),
      phase: 'idle',
      epoch: epoch(0),
      boundary: this.membership.boundary,
      membersNonce: this.membership.membersNonce,
      next: this.membership.next,
      votes: true,
      executed: sequence(this.decisions.records.length),
      stable: sequence(0),
      headDigest: head,
      logTime: this.now(),
      totalDecided: this.decisions.statistics.requests.decided,
      clients: 0,
      poolEnvelopes: this.pool.length,
      poolBytes: 0,
      waitingSince: undefined,
      proven: this.proven.map(memberIndex),
      split: this.split,
      slots: 0,
      oldest: sequence(1),
      snapshot: undefined,
      peers: this.reachable.map((index) => ({
        member: memberIndex(index),
        receivedAt: NOW,
        view: view(2),
        executed: sequence(this.decisions.records.length),
        stable: sequence(0),
        oldest: sequence(1),
        headDigest: head,
        unheard: this.missing[index]?.map(memberIndex) ?? [],
      })),
      timer: undefined,
      asking: [],
    };
  }

  /** The audit log heads that the members have ordered. */
  heads: readonly WitnessedHead[] = [];
  headRefusal: string | undefined;

  logHeads(): LogHeadsView {
    return {
      all: this.heads,
      refusalOf: () => (this.headRefusal === undefined ? undefined : { refused: this.headRefusal }),
    };
  }

  /** The latest stable checkpoint of this epoch. */
  stable: CheckpointCertificate | undefined;

  snapshotBase(): ReturnType<MemberPort['snapshotBase']> {
    return { bytes: new Uint8Array(0), pages: undefined };
  }

  stableCheckpoint(): CheckpointCertificate | undefined {
    return this.stable;
  }

  evidence(): readonly Evidence[] {
    return this.proofs;
  }

  /** Returns evidence that member `accused` signed two different digests for one slot. */
  equivocation(accused: number, kind: 'prepare' | 'commit', at: number): Evidence {
    const statement = (text: string) => {
      const statement = {
        kind,
        epoch: epoch(0),
        view: view(2),
        sequence: sequence(at),
        digest: digest(text.repeat(64)),
      };
      const whole = { ...statement, sender: memberIndex(accused) };
      return { statement: whole, signature: this.signerOf(accused).signStatement(whole) };
    };
    return { kind: 'equivocation', accused: memberIndex(accused), first: statement('a'), second: statement('b') };
  }

  waitingEnvelope(id: Digest): Envelope | undefined {
    return this.pool.find((envelope) => envelope.id === id);
  }

  health(): SwarmView['health'] {
    return this.swarm().health;
  }

  reachesQuorum(): boolean {
    return this.swarm().reachesQuorum;
  }

  swarm(): SwarmView {
    return viewSwarm(this.state(), NOW, {
      committee: this.committee,
      self: memberIndex(1),
      silenceMaxMs: 1_000,
      lagMax: 8,
    });
  }

  fastPathShare(): number | undefined {
    return 0.75;
  }

  views(): ViewCounts {
    return { changes: this.state().view, failedSinceDecision: 0 };
  }

  epochBegun(): Promise<boolean> {
    return Promise.resolve(this.begins);
  }

  decidedUpTo(at: number): number | undefined {
    return at === this.decisions.records.length ? this.decisions.statistics.requests.decided : undefined;
  }

  /** Decides all envelopes in the pool as one batch. */
  decide(): void {
    const envelopes = this.pool.splice(0);
    if (envelopes.length === 0) return;
    const at = sequence(this.decisions.records.length + 1);
    const batch = createBatch(nativeHash, NOW, envelopes);
    const statement = { kind: 'commit', epoch: epoch(0), view: view(2), sequence: at, digest: batch.digest } as const;
    const signatures = [0, 1, 3].map(memberIndex).map((sender) => ({
      sender,
      signature: this.signerOf(sender).signStatement({ ...statement, sender }),
    }));
    const durationsMs = envelopes.map(() => 5);
    const requests = envelopes.flatMap((envelope) => envelope.requests);
    const changes = requests.flatMap(({ category, value }, request): RequestedChange[] =>
      category === 'system' ? [{ ...this.membership.execute(at, value), request }] : [],
    );
    const outcomes = Uint8Array.from(
      envelopes.flatMap((envelope) =>
        envelope.requests.map((request, index) => this.outcomeOf(request, proposalId(envelope, index))),
      ),
    );
    for (const { accepted, request } of changes) outcomes[request] = accepted ? OUTCOMES.decided : OUTCOMES.invalid;
    const block: CommittedBlock & DecisionRecord = {
      sequence: at,
      view: view(2),
      batch,
      certificate: { view: view(2), sequence: at, digest: batch.digest, signatures },
      logTime: NOW,
      outcomes,
      headDigest: head,
      changes,
      durationsMs,
      results: new Map([[sharedStateModule, this.sharing.execute(envelopes)]]),
    };
    this.decisions.records.push(block);
    this.shared.onExecuted(block);
    this.gateway.onCommitted(block);
    this.proposals.onCommitted(block, durationsMs);
    this.live.onExecuted(block);
  }

  private signerOf(index: number): ReturnType<typeof createSigner> {
    const signer = this.pens[index];
    if (signer === undefined) throw new RangeError(`no member ${index}`);
    return signer;
  }

  private admit(envelope: Authentic): Rejection | undefined {
    if (this.verdict !== undefined) return this.verdict;
    this.pool.push(envelope);
    // Decide asynchronously. As in production, the caller then learns that the envelope was admitted before it learns
    // of the decision.
    if (this.decidesAtOnce) setImmediate(() => this.decide());
    return undefined;
  }
}
