import type { Accused } from '@concordat/evidence';
import { type Version } from '@concordat/page-tree';
import {
  digestBytes,
  digestOfBytes,
  epochTableHash,
  invariant,
  isRefusal,
  LayoutError,
  NULL_DIGEST,
  ORDINARY_CATEGORIES,
  OUTCOMES,
  purposeDigest,
  purposeHash,
  Reader,
  reservedClientKeys,
  signerKey as signerKeyOf,
  hadFeature,
  Writer,
  ZERO_DIGEST,
  type Batch,
  type Category,
  type CheckpointContent,
  type Committee,
  type Digest,
  type Envelope,
  type Epochs,
  type EpochTable,
  type ExecutionVerifier,
  type Hash,
  type Millis,
  type Refusal,
  type Request,
  type Sequence,
  type StateTree,
  type TableAccess,
} from '@concordat/protocol';
import { Deduplication, NO_GROUPS, type NonceVerdict } from './deduplication';
import { ExecutionFailure, proposalIdAt } from './execution-failure';
import { Membership, type ChangeResult } from './membership/membership';
import { MeteredVerifier } from './metered-verifier';
import type { Module, ModuleContext } from './modules/module';
import { ModuleStates } from './modules/module-states';
import { ResultCollector, type BatchResults } from './modules/results';
import { RecordQuotas } from './record-quotas';
import type { RequestedChange } from './replica';
import { readOwner, STATE_LAYOUTS, stateTreeOf } from './state-layout';

/** The result of executing one sequence. */
export interface Execution {
  readonly outcomes: Uint8Array;
  readonly logTime: Millis;
  readonly headDigest: Digest;
  readonly changes: readonly RequestedChange[];
  /** The results that modules returned. Absent if there are none. */
  readonly results?: BatchResults;
}

/** The results that accumulate while a batch is executed. */
interface Gathered {
  readonly outcomes: number[];
  readonly changes: RequestedChange[];
  readonly results: ResultCollector;
}

/** The dependencies of a ledger. */
export interface LedgerOptions {
  readonly hash: Hash;
  readonly swarmId: Digest;
  readonly epochs: Epochs;
  /** The committee of the epoch whose sequences the ledger executes. */
  readonly committee: Committee;
  readonly executionVerifier: ExecutionVerifier;
  readonly modules: readonly Module[];
}

/** The categories whose requests are decided even if no module claims them. */
const ORDINARY: ReadonlySet<Category> = new Set(ORDINARY_CATEGORIES);

/**
 * The replicated state machine. After the same sequences, every honest member has the same state, bit for bit (Spec
 * §9.4, §9.7).
 *
 * The state contains everything that determines a request's outcome, such as log time and nonces, and a hash chain over
 * all outcomes, followed by the states of the modules. It must never contain local data such as views, signer sets or clock readings.
 */
export class Ledger {
  private sequence = 0 as Sequence;
  private time = 0 as Millis;
  private head: Digest;
  private decidedCount = 0;
  private deduplication: Deduplication;
  private membership: Membership;
  private modules: ModuleStates;
  private recordQuotas: RecordQuotas;
  /** The size in bytes of the state's last encoding. */
  private encodedBytes = 0;
  /** The last checkpoint or restored state, or undefined for the genesis state. `before` starts from it. */
  private base: { readonly bytes: Uint8Array; readonly pages: Version | undefined } | undefined;
  /** The batches that were executed after `base`: at most one checkpoint interval. */
  private sinceBase: (Batch | undefined)[] = [];
  private readonly hash: Hash;
  private readonly table: EpochTable;
  private readonly verifier: MeteredVerifier;
  /** The changes of the member table that a module has applied during the current request. */
  private readonly moduleChanges: ChangeResult[] = [];
  private readonly tableAccess: TableAccess = {
    newest: () => this.membership.newest,
    check: (change) => this.membership.check(this.sequence, change),
    apply: (change) => {
      const result = this.membership.apply(this.sequence, change);
      this.moduleChanges.push(result);
      return result.violation ?? this.membership.newest;
    },
  };

  /** Creates the genesis state. Use `restore` to load a later state. */
  constructor(private readonly options: LedgerOptions) {
    const { hash, committee } = options;
    this.hash = hash;
    this.table = committee.table;
    this.verifier = new MeteredVerifier(options.executionVerifier);
    this.deduplication = this.emptyDeduplication();
    this.membership = this.membershipOf(committee);
    this.modules = new ModuleStates(options.modules, this.contextOf(committee));
    this.recordQuotas = new RecordQuotas(this.deduplication, this.modules);
    this.head = purposeDigest(hash, 'history', digestBytes(committee.hash));
  }

  /** The last sequence of the epoch, or 0 if no membership change has been decided. */
  get boundary(): Sequence {
    return this.membership.boundary;
  }

  /** The member table of the next epoch, with the changes decided so far. */
  get nextTable(): EpochTable | undefined {
    return this.membership.next;
  }

  /** The highest nonce used by a membership change that the members themselves approved (Spec §7.3). */
  get membersNonce(): number {
    return this.membership.membersNonce;
  }

  /** Returns read-only access to a module's state. Throws an InvariantError if the ledger does not run the module. */
  moduleView<View>(module: Module<View>): View {
    return this.modules.viewOf(module);
  }

  /** Returns the version of the page tree to which `encode` refers, or undefined if the state has no pages. */
  pages(): Version | undefined {
    return this.modules.pages()?.version;
  }

  /** The committee of the epoch whose sequences this ledger executes. */
  get committee(): Committee {
    return this.options.committee;
  }

  /** The last executed sequence. */
  get executed(): Sequence {
    return this.sequence;
  }

  get logTime(): Millis {
    return this.time;
  }

  /** The head of the hash chain over all executed batches and their outcomes (Spec §9.6). */
  get headDigest(): Digest {
    return this.head;
  }

  /** The number of requests with the outcome `decided`. */
  get totalDecided(): number {
    return this.decidedCount;
  }

  /**
   * Returns whether the nonce is fresh, used or below the signer's window. Only a request with a fresh nonce can be
   * decided.
   */
  verdict(signerKey: string, nonce: bigint): NonceVerdict {
    return this.deduplication.verdict(signerKey, nonce);
  }

  /** Returns true if the signer has an entry in the client table or can get one now. */
  hasRoomFor(signerKey: string): boolean {
    return this.deduplication.hasRoomFor(signerKey);
  }

  /** Returns a refusal if the envelope's signer needs an entry in the client table that would exceed a quota. */
  recordRefusal(envelope: Envelope, time: Millis): Refusal | undefined {
    return this.recordQuotas.refusal(envelope, time);
  }

  /** The number of entries in the client table, including gateways. */
  get clients(): number {
    return this.deduplication.size;
  }

  /** Returns the number of client entries that a checkpoint at this log time would remove. */
  expiredClients(logTime: Millis): number {
    return this.deduplication.countExpired(logTime, this.modules.retainedClients());
  }

  /**
   * Executes the next sequence; `batch` is undefined for the null batch. After an ExecutionFailure, the state is partly
   * changed, and only `before` may be called.
   */
  execute(sequence: Sequence, batch: Batch | undefined): Execution {
    invariant(
      sequence === this.sequence + 1,
      `sequence ${String(sequence)} must directly follow the last executed sequence, ${String(this.sequence)}`,
    );
    this.sequence = sequence;
    // logTime(n) = max(logTime(n - 1), time of the batch). Execution never reads a clock (Spec §6.3).
    if (batch !== undefined && batch.time > this.time) this.time = batch.time;
    const gathered: Gathered = { outcomes: [], changes: [], results: new ResultCollector() };
    try {
      for (const envelope of batch?.envelopes ?? []) this.executeEnvelope(envelope, gathered);
      this.modules.endBatch();
      this.verifier.endBatch();
    } catch (error) {
      throw new ExecutionFailure(sequence, proposalIdAt(batch, gathered.outcomes.length), error);
    }
    this.sinceBase.push(batch);
    const { outcomes, changes, results } = gathered;
    const result = new Uint8Array(outcomes);
    const outcomesHash = purposeHash(this.hash, 'outcomes', new Writer(8).u64(this.time).bytes(), result);
    this.head = purposeDigest(
      this.hash,
      'history',
      digestBytes(this.head),
      new Writer(8).u64(sequence).bytes(),
      digestBytes(batch?.digest ?? NULL_DIGEST),
      outcomesHash,
    );
    const execution = { outcomes: result, logTime: this.time, headDigest: this.head, changes };
    return results.all.size === 0 ? execution : { ...execution, results: results.all };
  }

  /**
   * Returns the content of a CHECKPOINT for the current sequence, and the state split into chunks. First removes
   * expired clients from the state. Every member does that at the same sequence, so the states stay equal. Fails
   * like `execute`.
   */
  checkpoint(): { readonly content: CheckpointContent; readonly tree: StateTree } {
    let tree: StateTree;
    try {
      this.recordQuotas.forget(this.time);
      tree = stateTreeOf(this.hash, this.encode());
      this.setBase(tree.state, this.pages());
    } catch (error) {
      throw new ExecutionFailure(this.sequence, undefined, error);
    }
    const { boundary, nextTable } = this;
    const nextTableHash = nextTable === undefined ? ZERO_DIGEST : epochTableHash(this.hash, nextTable);
    return { content: { stateDigest: tree.digest, boundary, nextTableHash }, tree };
  }

  /** Returns the digest of the current state. Unlike `checkpoint`, it changes nothing. Fails like `execute`. */
  stateDigest(): Digest {
    try {
      return stateTreeOf(this.hash, this.encode()).digest;
    } catch (error) {
      throw new ExecutionFailure(this.sequence, undefined, error);
    }
  }

  /**
   * Returns the canonical encoding of the whole state (Spec §9.7). It is hashed for checkpoints and stored for
   * restarts.
   */
  encode(): Uint8Array {
    const pages = this.modules.pages();
    // The size changes little between checkpoints. Allocating the buffer once saves most of the time needed to encode a
    // large state.
    const writer = new Writer(this.encodedBytes + 1024)
      .u8(pages === undefined ? STATE_LAYOUTS.plain : STATE_LAYOUTS.paged)
      .u64(this.table.epoch)
      .digest(this.options.committee.hash)
      .u64(this.sequence)
      .u64(this.time)
      .u64(this.decidedCount)
      .digest(this.head);
    if (pages !== undefined) this.modules.encodePaged(writer, pages);
    this.deduplication.write(writer);
    this.membership.write(writer);
    this.modules.encodeUnpaged(writer);
    const bytes = writer.bytes();
    this.encodedBytes = bytes.length;
    return bytes;
  }

  /**
   * Replaces the state with the output of `encode` and its `pages`. The state must be from this epoch, or from the last
   * sequence of the previous epoch, and written with the same modules. Otherwise this throws a LayoutError and leaves
   * the ledger unchanged.
   */
  restore(bytes: Uint8Array, pages?: Version): void {
    const reader = new Reader(bytes);
    const committee = readOwner(reader, this.options.epochs);
    const sequence = reader.u64() as Sequence;
    const time = reader.u64() as Millis;
    const decidedCount = reader.u64();
    const head = digestOfBytes(reader.raw(32));
    const modules = new ModuleStates(this.options.modules, this.contextOf(committee));
    if (bytes[0] === STATE_LAYOUTS.paged) modules.restorePaged(reader, pages);
    const deduplication = this.emptyDeduplication();
    deduplication.read(reader);
    let membership = this.membershipOf(committee);
    membership.read(reader);
    modules.restoreUnpaged(reader);
    if (committee.epoch !== this.table.epoch) {
      this.checkStartsEpoch(sequence, membership.next);
      membership = membership.forNextEpoch();
      modules.beginEpoch(this.contextOf(this.committee));
    }
    this.sequence = sequence;
    this.time = time;
    this.decidedCount = decidedCount;
    this.head = head;
    this.deduplication = deduplication;
    this.membership = membership;
    this.modules = modules;
    this.recordQuotas = new RecordQuotas(deduplication, modules);
    this.setBase(bytes, pages);
  }

  /** Returns a new ledger without the effects of the failed sequence, by executing the earlier batches again. */
  before({ sequence }: ExecutionFailure): Ledger {
    const ledger = this.blank(this.committee);
    if (this.base !== undefined) ledger.restore(this.base.bytes, this.base.pages);
    for (const batch of this.sinceBase) {
      const next = (ledger.executed + 1) as Sequence;
      if (next < sequence) ledger.execute(next, batch);
    }
    return ledger;
  }

  /** Returns a new ledger for the given epoch, with the same dependencies and the genesis state. */
  blank(committee: Committee): Ledger {
    return new Ledger({ ...this.options, committee });
  }

  private setBase(bytes: Uint8Array, pages: Version | undefined): void {
    this.base = { bytes, pages };
    this.sinceBase = [];
  }

  /** Throws a LayoutError unless the state after `sequence`, with the pending table `next`, starts this epoch. */
  private checkStartsEpoch(sequence: Sequence, next: EpochTable | undefined): void {
    const follows =
      next !== undefined &&
      sequence === this.table.baseSequence &&
      epochTableHash(this.hash, next) === this.options.committee.hash;
    if (follows) return;
    const subject = `the state after sequence ${String(sequence)}`;
    throw new LayoutError(`${subject} is not the state from which epoch ${String(this.table.epoch)} starts`);
  }

  private contextOf(committee: Committee): ModuleContext {
    const { hash, swarmId, epochs } = this.options;
    return { hash, swarmId, committee, epochs, verify: this.verifier.verify, tableAccess: this.tableAccess };
  }

  private membershipOf(committee: Committee): Membership {
    const { hash, swarmId, epochs } = this.options;
    const { verify, possesses } = this.verifier;
    const proves = (proof: Uint8Array, accused: Accused): boolean =>
      this.verifier.proves(epochs, this.table.epoch, proof, accused);
    return new Membership({ hash, swarmId, table: committee.table, verify, possesses, proves });
  }

  private emptyDeduplication(): Deduplication {
    const reserved = reservedClientKeys(this.table).map((publicKey) =>
      signerKeyOf(this.hash, { kind: 'client', publicKey }),
    );
    return new Deduplication(this.table.nonceWindow, this.table.clientsMax, new Set(reserved));
  }

  private executeEnvelope(envelope: Envelope, gathered: Gathered): void {
    const isNew = this.deduplication.isNewClient(envelope.signerKey);
    const groups = isNew ? this.recordQuotas.place(envelope, this.sequence, this.time) : NO_GROUPS;
    if (!isRefusal(groups) && this.isDecidedWhole(envelope) && this.permits(envelope)) {
      const { count } = envelope.summary;
      this.deduplication.markRange(envelope.signerKey, envelope.firstNonce, count, {
        forgetAfter: this.forgetAfter(),
        groups,
      });
      this.decidedCount += count;
      for (let index = 0; index < count; index++) gathered.outcomes.push(OUTCOMES.decided);
      return;
    }
    envelope.requests.forEach((request, index) => {
      let outcome = this.spendNonce(envelope.signerKey, envelope.firstNonce + BigInt(index), request, groups);
      if (outcome === OUTCOMES.decided) outcome = this.applyMetered(request, envelope, index, gathered);
      if (outcome === OUTCOMES.decided) this.decidedCount++;
      gathered.outcomes.push(outcome);
    });
  }

  /**
   * Returns true if the summary shows that `spendNonce` and `apply` would decide every request, and that no module
   * would see one. The ledger executes such an envelope without decoding its requests.
   */
  private isDecidedWhole({ signerKey, firstNonce, summary }: Envelope): boolean {
    return (
      summary.categories.every((category) => ORDINARY.has(category) && !this.modules.claimantOf(category)) &&
      summary.earliestDeadline >= this.time &&
      summary.latestDeadline <= this.time + this.table.requestLifetimeMaxMs &&
      this.deduplication.hasRoomFor(signerKey) &&
      this.deduplication.isAboveAll(signerKey, firstNonce)
    );
  }

  /** Returns false if the signer's proposals would have the outcome `invalid` now (Spec §17.2). */
  permits(envelope: Envelope): boolean {
    return this.modules.accessControl?.permits?.(envelope, this.time) ?? true;
  }

  /**
   * Like `apply`, within the signer's permissions and the limits on signatures. The shared state checks both itself, and
   * reports a failure in its result.
   */
  private applyMetered(request: Request, envelope: Envelope, index: number, gathered: Gathered): number {
    const { category } = request;
    // This check must stay outside the meter. It can verify a delegation, or find it in a cache that differs between
    // members, and members would then count different numbers of signatures.
    const isExempt = category === 'system' || this.modules.claimantOf(category)?.machine === this.modules.accessControl;
    if (!isExempt && !this.permits(envelope)) return OUTCOMES.invalid;
    if (category === 'state' || !hadFeature(this.table, 'signatureLimits'))
      return this.apply(request, envelope, index, gathered);
    const isAccepted = (): boolean => this.apply(request, envelope, index, gathered) === OUTCOMES.decided;
    const verdict = this.verifier.run(envelope, category, isAccepted);
    if (verdict === 'limit-reached' && category === 'system')
      gathered.changes.push({ ...this.membership.unverified(), request: gathered.outcomes.length });
    return verdict === true ? OUTCOMES.decided : OUTCOMES.invalid;
  }

  /** Applies a request that passed deduplication, and returns the outcome code `decided` or `invalid`. */
  private apply(request: Request, envelope: Envelope, index: number, gathered: Gathered): number {
    const { sequence, time } = this;
    if (request.category === 'system') {
      const change = this.membership.execute(sequence, request.value);
      gathered.changes.push({ ...change, request: gathered.outcomes.length });
      return change.accepted ? OUTCOMES.decided : OUTCOMES.invalid;
    }
    const claimant = this.modules.claimantOf(request.category);
    if (claimant === undefined) return ORDINARY.has(request.category) ? OUTCOMES.decided : OUTCOMES.invalid;
    const ordered = { request, envelope, index, sequence, time };
    const { outcome, result } = claimant.machine.execute(ordered);
    if (result !== undefined) gathered.results.add(claimant.module, ordered, result);
    if (this.moduleChanges.length > 0)
      for (const change of this.moduleChanges.splice(0))
        gathered.changes.push({ ...change, request: gathered.outcomes.length });
    return OUTCOMES[outcome];
  }

  /** Marks the nonce as used and returns the outcome code `decided`, or returns the reason not to apply the request. */
  private spendNonce(signerKey: string, nonce: bigint, request: Request, groups: readonly string[] | Refusal): number {
    const verdict = this.deduplication.verdict(signerKey, nonce);
    if (verdict === 'used') return OUTCOMES.duplicate;
    if (request.expiresAt < this.time) return OUTCOMES.expired;
    // Reject a deadline that is too far ahead. Such a request would still be valid after the record of its signer's
    // nonces has been removed, so it could be executed a second time.
    if (request.expiresAt > this.time + this.table.requestLifetimeMaxMs) return OUTCOMES.refused;
    if (verdict === 'below-window' || !this.deduplication.hasRoomFor(signerKey)) return OUTCOMES.refused;
    if (isRefusal(groups)) return OUTCOMES.refused;
    this.deduplication.mark(signerKey, nonce, this.forgetAfter(), groups);
    return OUTCOMES.decided;
  }

  /**
   * Returns the log time by which all retries that a signer has signed so far have expired. That takes at most one
   * request lifetime on the signer's clock, plus the allowed clock skew. The signer's nonces are kept until then.
   */
  private forgetAfter(): Millis {
    const { requestLifetimeMaxMs, logTimeBoundMs } = this.table;
    return (this.time + requestLifetimeMaxMs + logTimeBoundMs) as Millis;
  }
}

/**
 * Returns true if no request of the envelope can still be decided, because every nonce is used or below its signer's
 * window.
 */
export function isExecuted(ledger: Ledger, envelope: Envelope): boolean {
  for (let index = 0; index < envelope.summary.count; index++)
    if (ledger.verdict(envelope.signerKey, envelope.firstNonce + BigInt(index)) === 'fresh') return false;
  return true;
}
