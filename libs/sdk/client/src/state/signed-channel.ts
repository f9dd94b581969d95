import { CHECKED_METADATA } from '@concordat/api/routes';
import type { ClientSigner } from '@concordat/crypto';
import {
  clientId,
  type Delegation,
  type Digest,
  type Envelope,
  equalBytes,
  type MemberIndex,
  type Millis,
  type Request,
  reservedClientKeys,
  signDelegation,
  swarmId,
  toBase64Url,
  utf8Bytes,
} from '@concordat/protocol';
import {
  type AtRevision,
  attestedBytes,
  attesterOf,
  type Changes,
  encodeStateRequest,
  requestBytesMax,
  isAttested,
  isFailure,
  isRead,
  isTableChange,
  isUnorderedRead,
  operationEntry,
  type Outcomes,
  type Question,
  type Result,
  type StateOperation,
  type UnorderedRead,
  type WatchQuestion,
  withoutUnsignedMessage,
} from '@concordat/shared-state';
import { approveRequest } from '../changes/approvals';
import { KeyCheck } from '../clients/key-check';
import { isOfNewestEpoch, type KeyProof, verifyKeyProof } from './key-proof';
import { Envelopes, type Nonces, noncesFrom, type Placed, type SubmitOptions } from '../swarm/envelopes';
import { EpochConfirmer, type OwnEnvelope } from '../swarm/epoch-confirmer';
import { now } from '../swarm/moment';
import { EpochSurvey } from '../swarm/epoch-survey';
import { NotSentError, UnprovenError } from '../swarm/errors';
import { call, type SwarmLink, UNVERIFIED, VERIFIED } from '../swarm/links/link';
import type { Proofs } from '../swarm/proofs';
import { ServedProtocol } from '../swarm/served-protocol';
import { Submitter } from '../swarm/submitter';
import type { Trust } from '../swarm/trust';
import { afterTurn, unlessAborted } from '../swarm/waiting';
import { AppWindows } from './app-windows';
import { type Channel, callLimitsOf, EPOCH_READ, type Outcome } from './channel';
import { isDiskFull } from '../swarm/write-outcome';
import { hedged } from './hedged';
import { KeepAliveSender } from './keep-alive-sender';
import { leftMs, Members, type CallLimits } from './members';
import { attemptMinMs, remainingLimits } from './next-attempt';
import { QuorumReader } from './quorum-reader';
import { ReadQueue } from './read-queue';
import { decideRetry } from './retry-decision';
import { checkSize, invalid } from './state-error';
import type { KeyAnswer } from './types';

/** The dependencies of a SignedChannel. `submitter` and `nonces` belong to the client's own key. */
export interface SignedParts {
  readonly link: SwarmLink;
  readonly trust: Trust;
  readonly proofs: Proofs;
  readonly submitter: Submitter;
  readonly nonces: Nonces;
  readonly closed: AbortSignal;
}

/** The results of an envelope, or the failure that leaves its outcome unknown. */
type EnvelopeOutcome =
  { readonly results: readonly (Result | null)[]; readonly advice: unknown } | { readonly doubt: unknown };

/** The signature fields of a response, not verified yet. */
interface Signed {
  readonly epoch?: unknown;
  readonly attestations?: unknown;
}

/** One signing key, with its queue of envelopes. */
interface Lane {
  readonly signer: ClientSigner;
  readonly envelopes: Envelopes<EnvelopeOutcome>;
  readonly as?: Delegation;
  /**
   * The time at which the last executed request with this signing key was sent, from `performance.now()`. The key was
   * in the members' table of active clients at that time.
   */
  usedAtMs?: number;
}

/**
 * The minimum time until expiry for requests that are harmless if executed late: reads, renewals and revocations.
 * Without this minimum, a local clock that is a few seconds behind could make renewals expire on arrival, and a short
 * lease would be lost.
 */
const HARMLESS_MS = 10_000;
/**
 * The minimum number of lease renewals within `request_lifetime_max_ms`. Members forget a client's signing key if it is
 * unused for longer than that time.
 */
const RENEWALS_PER_LIFETIME = 3;
/** How long a `reserved` operation waits before it is sent again with the operator's own key. */
const RESERVED_AFTER_MS = 1_000;
/** The shares of a renewal's timeout after which the renewal is also ordered, and after which its keep-alive ends. */
const KEEP_ALIVE_SHARE = { alone: 1 / 4, total: 1 / 2 };
/**
 * For this time after a DISK_FULL, the client sends each request other than a put in its own envelope. A rejected put
 * then cannot block the deletes that free space.
 */
const ALONE_AFTER_DISK_FULL_MS = 60_000;

/** Returns a request's entry in `parallel_calls`. A request that has not run has no known cost, and so has none, or 0. */
const adviceIn = ({ outcome, index }: Placed<EnvelopeOutcome>): unknown =>
  'advice' in outcome && Array.isArray(outcome.advice) ? outcome.advice[index] : undefined;

const NOTHING = new Uint8Array(0);
/** The encoded requests that only read the state. */
const reads = new WeakSet<Uint8Array>();

/** Signs requests, and accepts a response only with the signatures of f + 1 members or a valid proof (Spec §14.7). */
export class SignedChannel implements Channel {
  readonly id: string;
  readonly members: Members;
  readonly confirmer: EpochConfirmer;
  readonly served: ServedProtocol;
  readonly renewalMaxMs: number;
  renewedDeadline = 0;
  private readonly swarmId: Digest;
  private readonly readQueue: ReadQueue;
  private readonly appWindows: AppWindows;
  private readonly keepAlives: KeepAliveSender;
  /** Absent for a key that was generated for this client alone. */
  private readonly keyCheck: KeyCheck | undefined;
  private usual: Lane | undefined;
  /**
   * The separate signing key and queue for lease renewals, which let renewals overtake a burst of writes. With a shared
   * key, the overtaken writes could fail, because members reject a nonce that is far below the key's highest nonce.
   */
  private urgent: Lane | undefined;
  /** The queue of an operator's or member's own key, which always has room in the client table (Spec §9.5). */
  private reserved: Lane | undefined;
  private diskFullAtMs = -Infinity;

  constructor(
    private readonly parts: SignedParts,
    readonly timeoutMs?: number,
  ) {
    const { link, trust, proofs, closed } = parts;
    const keyId = clientId(trust.primitives.hash, trust.signer.publicKey);
    this.id = trust.clientId ?? keyId;
    this.swarmId = swarmId(trust.primitives.hash, trust.genesis);
    this.members = new Members(link, closed, () => proofs.epochs.newest);
    const orderRead = (limits = callLimitsOf({ timeoutMs: HARMLESS_MS })): Promise<unknown> =>
      this.order(EPOCH_READ, limits);
    const survey = new EpochSurvey(link, trust, proofs, closed, () => this.confirmer.wake());
    this.confirmer = new EpochConfirmer({ survey, proofs, orderRead, closed });
    this.renewalMaxMs = trust.genesis.table.requestLifetimeMaxMs / RENEWALS_PER_LIFETIME;
    const { members, confirmer } = this;
    this.served = new ServedProtocol({ proofs, confirmer, orderRead });
    const readerId = this.readerId.bind(this);
    const reader = new QuorumReader({ link, trust, proofs, members, swarmId: this.swarmId, confirmer, readerId });
    this.keepAlives = new KeepAliveSender({ members, confirmer, trust, proofs, swarmId: this.swarmId });
    this.readQueue = new ReadQueue(
      {
        unordered: (unordered, limits) => reader.read(unordered, limits),
        ordered: (read, limits) => this.order(read, limits),
      },
      link.runtime?.afterTurn,
    );
    this.appWindows = new AppWindows(link.runtime?.afterTurn);
    const execute = this.route.bind(this);
    if (trust.isKeyShared === true) this.keyCheck = new KeyCheck({ keyId, id: this.id, execute });
  }

  execute(operation: StateOperation, limits: CallLimits): Promise<AtRevision> {
    if (!this.served.isReached) return this.served.require(limits).then(() => this.execute(operation, limits));
    return this.keyCheck?.execute(operation, limits) ?? this.route(operation, limits);
  }

  private route(operation: StateOperation, limits: CallLimits): Promise<AtRevision> {
    if (isUnorderedRead(operation)) return this.readQueue.read(operation, limits);
    if (!isRead(operation)) this.readQueue.onWrite(operation);
    return this.order(operation, limits);
  }

  keepAlive(leases: readonly number[], limits: CallLimits, remainingMs: number): Promise<Outcomes['renew']> {
    let ordering: Promise<Outcomes['renew']> | undefined;
    const order = (): Promise<Outcomes['renew']> =>
      (ordering ??= this.order({ op: 'renew', leases }, limits) as Promise<Outcome<'renew'>>);
    const briefly = { ...limits, timeoutMs: limits.timeoutMs * KEEP_ALIVE_SHARE.total };
    const sending = this.keepAlives.send(this.usualLane().signer, leases, this.deadlineIn(HARMLESS_MS), briefly);
    const renewing = sending.then(() => ({ ended: [] }), order);
    return hedged(renewing, Math.min(limits.timeoutMs * KEEP_ALIVE_SHARE.alone, remainingMs / 2), order);
  }

  /**
   * Executes a request through the log.
   *
   * Lease renewals normally use a separate signing key. However, members forget idle keys, and reject unknown keys
   * while their client table is full (Spec §9.5). If either key has not been used recently, the renewal is therefore
   * sent with both keys. The lease then survives if members reject the renewal key, and the main key stays in the table
   * for later writes.
   */
  private async order(operation: StateOperation, limits: CallLimits): Promise<AtRevision> {
    const lane = this.laneOf(operation);
    const usual = this.usualLane();
    if (operationEntry(operation.op).reserved && usual.as !== undefined)
      return hedged(this.executeIn(usual, operation, limits), RESERVED_AFTER_MS, () =>
        this.executeReserved(operation, limits),
      );
    const sinceMs = performance.now() - this.renewalMaxMs / 2;
    const isRecent = ({ usedAtMs = -Infinity }: Lane): boolean => usedAtMs > sinceMs;
    if (lane === usual || (isRecent(lane) && isRecent(usual))) return this.executeIn(lane, operation, limits);
    const first = this.executeIn(lane, operation, limits);
    return Promise.any([first, this.executeIn(usual, operation, limits)]).catch(() => first);
  }

  private executeReserved(operation: StateOperation, limits: CallLimits): Promise<AtRevision> | undefined {
    const { proofs, trust } = this.parts;
    if (!reservedClientKeys(proofs.epochs.newest.table).some((key) => equalBytes(key, trust.signer.publicKey)))
      return undefined;
    return this.executeIn((this.reserved ??= this.createLane(undefined)), operation, limits);
  }

  private async executeIn(lane: Lane, operation: StateOperation, limits: CallLimits): Promise<AtRevision> {
    const { envelopes, as } = lane;
    const request = as === undefined ? operation : { ...operation, as };
    const value = encodeStateRequest(request);
    checkSize(value, requestBytesMax(operation));
    if (!this.confirmer.isPrepared) await this.confirmer.prepare(limits);
    if (isRead(operation)) reads.add(value);
    let isAlone = operation.op !== 'put' && limits.startMs - this.diskFullAtMs < ALONE_AFTER_DISK_FULL_MS;
    const place = this.appWindows.placeOf(operation, limits);
    for (let terms: SubmitOptions = { ...limits, wait: true }; ;) {
      const turn = place?.enter();
      if (turn !== undefined) terms = { ...(await turn), wait: true };
      const sending = envelopes.add(this.requestOf(operation, value, leftMs(terms)), terms, isAlone);
      if (place !== undefined) void sending.then(adviceIn, () => 0).then(place.leave);
      const { outcome, index } = await sending;
      const result = 'results' in outcome ? (outcome.results[index] ?? null) : null;
      if (result !== null) lane.usedAtMs = terms.startMs;
      if (result !== null && !isFailure(result)) return result;
      if ('doubt' in outcome && isDiskFull(outcome.doubt)) this.diskFullAtMs = performance.now();
      const next = decideRetry({
        operation,
        outcome: 'doubt' in outcome ? outcome : { refusal: result },
        wasAlone: isAlone,
        leftMs: leftMs(limits),
        writeMinMs: attemptMinMs(limits, performance.now() - terms.startMs),
      });
      if (next.step === 'fail') throw next.error;
      if (next.step === 'ask-operators')
        return approveRequest(this, this.parts.trust, { operation, refusal: next.refusal }, limits);
      if (next.step === 'retry-alone') isAlone = true;
      else terms = { ...remainingLimits(limits), wait: true };
    }
  }

  async verifyChanges(question: WatchQuestion, response: Changes & Signed, limits: CallLimits): Promise<Changes> {
    const { revision, changes } = response;
    await this.checkAttested({ ...question, through: revision }, { revision, changes }, response, limits);
    return { revision, changes };
  }

  confirmEpoch(limits: CallLimits): Promise<void> {
    return this.confirmer.confirmed(limits);
  }

  /** The client does not know its own role, so it names itself whenever it could be restricted (Spec §17.7). */
  readerId(reads: readonly UnorderedRead[] = []): string | undefined {
    // A query gets the reader as its `caller`, which must be the same as if the query were ordered.
    return reads.some(({ op }) => op === 'query_app') ? this.id : this.parts.link.provenClient;
  }

  async prove(key: string, atLeast: number, limits: CallLimits): Promise<KeyAnswer> {
    const { link, proofs, trust } = this.parts;
    await this.served.require(limits);
    await this.confirmer.surveyed(limits);
    // A proof does not show that the entry is recent.
    return this.members.withFailover({ ...limits, race: UNVERIFIED }, async (options) => {
      const answer = await call(link, 'get_key', { key, read: 'proven', at_least: atLeast }, options);
      const proof = answer.proof as KeyProof | undefined;
      if (proof === undefined) throw new UnprovenError(`the response for the key "${key}" has no proof`);
      await unlessAborted(proofs.reach((proof as KeyProof | null)?.epoch), options.signal);
      const verdict = verifyKeyProof(proof, { swarmId: this.swarmId, epochs: proofs.epochs }, trust.primitives);
      if (!verdict.holds) throw new UnprovenError(`the proof for the key "${key}" is invalid: ${verdict.reason}`);
      if (verdict.key !== key) throw new UnprovenError(`the proof is for a different key, not for "${key}"`);
      if (!isOfNewestEpoch(proof, proofs.epochs) || verdict.epoch < (trust.pin?.epoch ?? 0))
        throw new UnprovenError(`the proof for the key "${key}" is from epoch ${verdict.epoch}, which has ended`);
      const { revision, entry } = verdict;
      if (revision < atLeast)
        throw new UnprovenError(
          `the proof for the key "${key}" is from revision ${revision}, but at least revision ${atLeast} is required`,
        );
      return { revision, entry, proof };
    });
  }

  private deadlineIn(durationMs: number): Millis {
    const { requestLifetimeMaxMs, logTimeBoundMs } = this.parts.proofs.epochs.newest.table;
    // Members limit how far ahead a request's deadline may be. Use at most half of that limit, in case this machine's
    // clock is ahead.
    const reachMs = Math.max(1, (requestLifetimeMaxMs - logTimeBoundMs) / 2);
    return Math.floor((this.parts.link.runtime ?? Date).now() + Math.min(reachMs, durationMs)) as Millis;
  }

  private requestOf(operation: StateOperation, value: Uint8Array, timeoutMs: number): Request {
    const isHarmless = isRead(operation) || operationEntry(operation.op).repeat === 'harmless';
    const expiresAt = this.deadlineIn(Math.max(timeoutMs, isHarmless ? HARMLESS_MS : 0));
    const priority = operation.op === 'renew' ? 'high' : 'normal';
    // `SwarmChanges.submit` has asked the members. A later refusal by one of them would leave the outcome unknown.
    const isChecked = operation.op === 'approve_change' && isTableChange(operation.change);
    const metadata = isChecked ? utf8Bytes(CHECKED_METADATA) : NOTHING;
    return { category: 'state', priority, proposer: '', expiresAt, value, metadata };
  }

  private laneOf({ op }: StateOperation): Lane {
    const { createSession } = this.parts.trust;
    if (op === 'renew' && createSession !== undefined) return (this.urgent ??= this.createLane(createSession()));
    return this.usualLane();
  }

  private usualLane(): Lane {
    const { createSession, isKeyShared = false } = this.parts.trust;
    return (this.usual ??= this.createLane(isKeyShared ? createSession?.() : undefined));
  }

  private createLane(session: ClientSigner | undefined): Lane {
    const { link, trust, proofs } = this.parts;
    const signer = session ?? trust.signer;
    const { submitter, nonces } =
      session === undefined
        ? this.parts
        : { submitter: new Submitter(link, { ...trust, signer }, proofs), nonces: noncesFrom(Date.now()) };
    const submit = (envelope: Envelope, terms: SubmitOptions): Promise<EnvelopeOutcome> =>
      this.submit(submitter, envelope, terms);
    const envelopes = new Envelopes(signer, trust.genesis.table, nonces, submit, link.runtime?.afterTurn ?? afterTurn);
    if (session === undefined) return { signer, envelopes };
    const as = signDelegation({ hash: trust.primitives.hash, swarmId: this.swarmId }, trust.signer, session.publicKey);
    return { signer, envelopes, as };
  }

  /**
   * Submits an envelope, and rejects only if it was never sent or fits in no batch. Any other failure leaves the outcome
   * unknown: rejections are not signed, and a Byzantine member can forward a request that it claims to have rejected.
   */
  private async submit(submitter: Submitter, first: Envelope, terms: SubmitOptions): Promise<EnvelopeOutcome> {
    const name = first.requests.every(({ value }) => reads.has(value)) ? 'submit_state_reads' : 'submit_state';
    const signedAt = now();
    let openTries = 0;
    const sendWithFailover = (envelope: Envelope): Promise<EnvelopeOutcome> =>
      this.members.withFailover({ ...terms, race: VERIFIED }, async (options) => {
        const limits = callLimitsOf(options);
        openTries++;
        const question = { envelope: toBase64Url(envelope.bytes) };
        const once = name === 'submit_state';
        const response = await call(this.parts.link, name, question, { ...options, once }).catch((thrown: unknown) => {
          if (thrown instanceof NotSentError) openTries--;
          throw thrown;
        });
        const results = Array.isArray(response.results) ? response.results.map(withoutUnsignedMessage) : [];
        const checked = this.checkAttested({ envelope: envelope.id }, results, response, limits, {
          envelope,
          signedAt,
        });
        await unlessAborted(checked, options.signal);
        if (envelope !== first && results.some((result) => result !== null))
          this.renewedDeadline = envelope.summary.earliestDeadline;
        return { results, advice: response.parallel_calls };
      });
    try {
      return await submitter.deliver(first, terms, sendWithFailover);
    } catch (doubt) {
      if (openTries === 0) throw doubt;
      const { batchBytesMax } = this.parts.trust.genesis.table;
      if (first.bytes.length > batchBytesMax)
        throw invalid('request', `has ${first.bytes.length} bytes when signed, but a batch has only ${batchBytesMax}`);
      return { doubt };
    }
  }

  /** Rejects with an UnprovenError unless f + 1 members of a confirmed epoch have signed the answer. */
  checkAttested(
    question: Question,
    answer: unknown,
    signed: Signed,
    limits: CallLimits,
    own?: OwnEnvelope,
  ): Promise<void> {
    return this.inConfirmedEpoch(signed.epoch, () => this.checkSignatures(question, answer, signed), limits, own);
  }

  /**
   * Verifies a response's signatures with `check`, then waits until a quorum has confirmed that the signers' epoch is
   * still current. The epoch is checked after the response arrives, so the check also covers a long-delayed response.
   * If the signatures are invalid, the call fails without waiting.
   */
  async inConfirmedEpoch<T>(epoch: unknown, check: () => T, limits: CallLimits, own?: OwnEnvelope): Promise<T> {
    const { proofs } = this.parts;
    await proofs.reach(epoch);
    const checkedBy = proofs.epochs.newest;
    const checked = check();
    await this.confirmer.confirmed(limits, own);
    return proofs.epochs.newest !== checkedBy ? check() : checked;
  }

  /** Returns the member of the newest epoch that has signed an answer, or undefined if the signature is invalid. */
  attesterOf(question: Question, answer: unknown, attestation: unknown): MemberIndex | undefined {
    const { hash, verifySignature: verify } = this.parts.trust.primitives;
    const basis = { committee: this.parts.proofs.epochs.newest, verify };
    return attesterOf(basis, attestedBytes(hash, this.swarmId, question, answer), attestation);
  }

  /**
   * Verifies the members' signatures on a response. Only members of the newest known epoch count, because the signing
   * keys of former members may have been stolen.
   */
  private checkSignatures(question: Question, answer: unknown, { attestations }: Signed): void {
    const { proofs, trust } = this.parts;
    const { hash, verifySignature: verify } = trust.primitives;
    const committee = proofs.epochs.newest;
    let bytes: Uint8Array;
    try {
      bytes = attestedBytes(hash, this.swarmId, question, answer);
    } catch (cause) {
      throw new UnprovenError('the response is malformed, so members cannot have signed it', { cause });
    }
    if (!isAttested({ committee, verify }, bytes, attestations))
      throw new UnprovenError(
        `the response does not have enough valid signatures from the members of epoch ${committee.epoch}`,
      );
  }
}
