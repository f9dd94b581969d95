import type { Version } from '@concordat/page-tree';
import {
  invariant,
  protocolOf,
  SignatureMeter,
  hadFeature,
  type Envelope,
  type Reader,
  type Refusal,
  type Writer,
} from '@concordat/protocol';
import { answerBytes, BatchLimits, RoundWork, WorkLimit, type Limiter } from './work-limit';
import { AccessHistory } from './access-history';
import { AppData } from './applications/app-data';
import { AppHandler } from './applications/app-handler';
import { AppRegistry } from './applications/app-registry';
import type { AppIdentity, RunObserver } from './applications/run-observer';
import { Callers, type Basis } from './callers';
import { ChangeHandler } from './changes/change-handler';
import { dryRun } from './changes/dry-run';
import { ChangeEffects } from './changes/effects';
import { LoneOperators, THE_OPERATORS } from './changes/lone-operators';
import type { Signers } from './changes/signers';
import type { OperatorRequest } from './changes/subject';
import { ClientHandler } from './clients/client-handler';
import { currentKeyId } from './clients/client-record';
import type { HoldingParts } from './clients/free-client';
import { Dispatcher } from './dispatcher';
import { EnvelopeSignatures } from './envelope-signatures';
import { withSentence } from './failures/fixed-sentences';
import { mapFailure } from './failures/messages';
import { History, type Changes, type Scan, type WatchQuestion } from './history';
import { VoteGenerations, type VoteGeneration } from './keep-alive/vote-generations';
import { Keys } from './keys';
import { LeaseEnding } from './lease-ending';
import { Leases, type Lease } from './leases';
import { foundingLimits, type Limits } from './limits';
import { Locks } from './locks';
import { Namespaces, type Caller, type Namespace } from './namespaces';
import { isMemberOperation, isRead } from './operations/table';
import { readStateRequest, validateRequest } from './read-request';
import { unchangedSince, writesOnlyKeys, type Evaluation } from './reads/evaluation';
import { isUnorderedRead, type ReadQuestion, type UnorderedRead } from './reads/question';
import type { List, StateRequest } from './requests';
import { fail, isFailure, type Entry, type Failure, type LockState, type Outcomes, type Result } from './results';
import { UNRESTRICTED, type Scope } from './scopes/scope';
import { Scopes } from './scopes/scopes';
import type { ReadOperation, StateView, Usage } from './state-view';
import { Store } from './store';
import { TicketHandler } from './tickets/ticket-handler';

type Signed = Pick<Envelope, 'signer' | 'signerKey'>;

/**
 * The replicated state machine for keys, leases, locks and tickets (Spec §14, §15). It is deterministic: the same
 * requests in the same order produce the same results and the same tree.
 */
export class SharedState implements StateView {
  readonly tickets: TicketHandler;
  readonly operatorChanges: ChangeHandler;
  readonly clients: ClientHandler;
  runObserver: RunObserver | undefined;
  onLeaseExpired: (() => void) | undefined;
  private readonly loneOperators: LoneOperators;
  private readonly store: Store;
  private readonly history: History;
  private readonly leaseTable: Leases;
  private readonly generations: VoteGenerations;
  private readonly spaces: Namespaces;
  private readonly keys: Keys;
  private readonly locks: Locks;
  private readonly applications: AppHandler;
  private readonly apps: AppRegistry;
  private readonly scopes: Scopes;
  private readonly leaseEnding: LeaseEnding;
  private readonly dispatcher: Dispatcher;
  private callers: Callers;
  private batchLimits = new BatchLimits();
  private signatureMeter = new SignatureMeter();
  private batchHasWrite = false;
  /** Only keys have changed after this revision. It is not part of the agreed state. */
  private lastOtherChange = 0;

  /**
   * Creates an empty state, or a state that continues from the tree version `from`. The counters are stored outside the
   * tree, so `SharedState.read` restores them afterwards.
   */
  constructor(
    private basis: Basis,
    from?: Version,
  ) {
    const store = new Store(basis.hash, from);
    const signers = (): Signers => this.callers.signers;
    const genesis = from === undefined ? (basis.epochs?.all[0] ?? basis.committee).table : undefined;
    if (genesis !== undefined) store.limits = foundingLimits(genesis);
    this.clients = new ClientHandler({ store, signers, basis: () => this.basis }, genesis, () => holders);
    const { quotas } = this.clients.parts;
    const leases = new Leases(store, quotas);
    const apps = new AppRegistry(store);
    this.apps = apps;
    const parts = { store, quotas, leases, apps, history: new History(store), namespaces: new Namespaces(store) };
    [this.store, this.history, this.leaseTable, this.spaces] = [store, parts.history, parts.leases, parts.namespaces];
    this.generations = new VoteGenerations(store);
    this.keys = new Keys(parts);
    this.locks = new Locks(parts);
    this.applications = new AppHandler(
      { ...parts, keys: this.keys },
      () => this.basis,
      () => this.runObserver,
    );
    this.tickets = new TicketHandler(parts, basis);
    const { keys, locks, tickets, clients, applications } = this;
    this.leaseEnding = new LeaseEnding({ ...parts, keys, locks }, this.generations, () => this.onLeaseExpired?.());
    const holders: HoldingParts = { ...parts, keys, tickets, endLease: (lease) => this.leaseEnding.end(lease) };
    this.callers = new Callers(basis);
    const { halts, policies } = tickets;
    this.scopes = new Scopes({ ...parts, policies, clients });
    const effects = new ChangeEffects({
      halts,
      apps,
      canRepairApps: () => hadFeature(this.basis.committee.table, 'appRepairs'),
      table: () => this.basis.tableAccess,
      canReplaceKeys: () => hadFeature(this.basis.committee.table, 'keyReplacement'),
      withClientIds: (request) => this.clients.withClientIds(request),
      refusesEarly: () => hadFeature(this.basis.committee.table, 'earlyRefusals'),
      dryRun: (request, time): Failure | undefined => dryRun({ ...parts, ...handlers }, request, time),
      execute: (request, time) => this.runApproved(request, time),
    });
    this.operatorChanges = new ChangeHandler({ ...parts, basis, signers, effects });
    this.loneOperators = new LoneOperators(store, halts, apps, signers);
    const { leaseEnding, scopes, operatorChanges } = this;
    const handlers = { keys, locks, leaseEnding, tickets, clients, applications, operatorChanges };
    const accessHistory = new AccessHistory(parts.history, () => this.basis);
    this.dispatcher = new Dispatcher({ ...parts, ...handlers, scopes, accessHistory });
  }

  /**
   * Restores a state from the output of `write`, with the version of the tree and the revision at that time. Throws a
   * LayoutError if the bytes are malformed.
   */
  static read(basis: Basis, reader: Reader, pages: Version, revision: number): SharedState {
    const state = new SharedState(basis, pages);
    state.store.revision = revision;
    state.keys.lastDeletion = revision;
    state.lastOtherChange = revision;
    state.scopes.lastRuleChange = revision;
    state.store.read(reader);
    state.history.read(reader);
    return state;
  }

  get revision(): number {
    return this.store.revision;
  }

  get limits(): Limits {
    return this.store.limits;
  }

  get usage(): Usage {
    const { store, history, leases } = this;
    const { bytes, keys } = store;
    return { bytes, keys, leases: leases.size, history_bytes: history.bytes, compacted: history.compacted };
  }

  get idempotencyBytes(): number {
    return this.applications.invocations.records.quota.totalBytes;
  }

  get leases(): ReadonlyMap<number, Lease> {
    return this.leaseTable.all;
  }

  get namespaces(): readonly Namespace[] {
    return this.spaces.all;
  }

  get deployedApps(): readonly AppIdentity[] {
    return this.apps.all.filter(({ status }) => status !== 'removed');
  }

  /** Lets the test kit read and write an application's data. Members must not write outside the log. */
  appData(name: string): AppData {
    return new AppData({ store: this.store, keys: this.keys, apps: this.apps }, name);
  }

  voteGeneration(node: string): VoteGeneration | undefined {
    return this.generations.of(node);
  }

  scopeOf(reader: string | undefined): Scope {
    return this.scopes.of(this.scopes.callerOf(reader));
  }

  resultFor(reader: string | undefined, read: ReadOperation, time: number): Result {
    invariant(isRead(read), "a write outside the log would change only this member's state");
    return {
      revision: this.revision,
      ...this.dispatcher.run(this.scopes.callerOf(reader), this.clients.withClientIds(read), time),
    };
  }

  actsOnlyFor(client: string, envelope: Envelope): boolean {
    const record = this.clients.get(client);
    return this.callers.actsOnlyFor(record === undefined ? client : currentKeyId(record), envelope);
  }

  get(key: string): Entry | null {
    return this.keys.get(key);
  }

  list(question: Omit<List, 'op'>): Outcomes['list'] {
    return this.keys.list(question, UNRESTRICTED);
  }

  lock(name: string): LockState {
    return this.locks.state(name);
  }

  fenceOf(name: string, lease: number): number | undefined {
    return this.locks.fenceOf(name, lease);
  }

  fences(name: string): ReadonlyMap<number, number> {
    return this.locks.fences(name);
  }

  lockNames(prefix: string, after?: string, scope = UNRESTRICTED): Iterable<string> {
    return this.locks.names(scope, prefix, after);
  }

  changes(question: WatchQuestion): Changes | undefined {
    return this.scan(question)?.found;
  }

  scan(question: WatchQuestion): Scan | undefined {
    return this.history.scan(question, this.scopeOf(question.reader));
  }

  evaluate(questions: readonly ReadQuestion[]): Evaluation[] {
    const roundLimits = new BatchLimits();
    const round = new RoundWork();
    return questions.flatMap(({ reads, reader }) => {
      if (round.isFull) return [];
      const caller = this.scopes.callerOf(reader);
      const scope = this.scopes.of(caller);
      const nextKey = (prefix: string, after: string): number =>
        this.keys.list({ prefix, after, limit: 1, keys_only: true }, scope).entries[0]?.revision ?? this.revision;
      const appWrite = (app: string | undefined): number => this.applications.invocations.lastWrite(app);
      const other = Math.max(this.lastOtherChange, this.tickets.lastDeletion);
      const idempotencyRecord = this.applications.invocations.records.lastChange;
      const last = { nextKey, appWrite, idempotencyRecord, keyDeleted: this.keys.lastDeletion, other };
      const workLimit = new WorkLimit('envelope');
      let since = this.scopes.unchangedSince(reader);
      const results = reads.map((read) => {
        const result = this.signedForm(this.readWithin([workLimit, round], roundLimits, caller, read));
        since = Math.max(since, unchangedSince(read, result, last));
        return result;
      });
      return { results, since };
    });
  }

  /** Returns a function that executes the encoded requests of one envelope, one per call. `time` is the log time. */
  executorOf(envelope: Signed, time: number): (value: Uint8Array) => Result {
    const workLimit = new WorkLimit('envelope');
    const protocol = protocolOf(this.basis.committee.table);
    const signatures = hadFeature(this.basis.committee.table, 'signatureLimits')
      ? new EnvelopeSignatures(this.signatureMeter, (as) => this.callers.of(envelope, as))
      : undefined;
    return (value) => {
      const decoded = readStateRequest(value, protocol);
      if (isFailure(decoded)) return { revision: this.revision, ...this.signedForm(decoded) };
      const request = this.clients.withClientIds(decoded);
      if (!this.batchHasWrite && !isRead(request)) this.beforeFirstWrite(time);
      const caller = signatures?.refusal(request) ?? this.callerOf(envelope, request, time);
      const payer = isFailure(caller) ? undefined : this.clients.access.workAccount(caller);
      const ofBatch = this.batchLimits.of(request, payer, isFailure(caller) ? undefined : caller.id);
      const outcome = this.within([workLimit, ...ofBatch], request, () =>
        this.execute(envelope, caller, request, time),
      );
      if (!writesOnlyKeys(request) && !isUnorderedRead(request)) this.lastOtherChange = this.revision;
      return { revision: this.revision, ...this.signedForm(outcome) };
    };
  }

  /** Returns false if the key for which an envelope acts may not make requests outside the shared state (Spec §17.2). */
  permits(envelope: Envelope, time: number): boolean {
    if (envelope.signer.kind === 'gateway') return true;
    const proposer = this.callers.proposalCallerOf(envelope);
    if (proposer === undefined) return false;
    return this.revision === 0 || this.clients.access.refusal(proposer, true, time) === undefined;
  }

  /** Returns the groups in which the record of an envelope's signer counts, or a refusal if one is full (Spec §17.3). */
  recordGroups(envelope: Envelope, sizeOf: (group?: string) => number): readonly string[] | Refusal {
    if (this.revision === 0 || !hadFeature(this.basis.committee.table, 'admittedClients')) return [];
    return this.clients.access.recordGroups(this.callers.ownerOf(envelope), sizeOf);
  }

  isFromOperator(envelope: Envelope): boolean {
    return this.callers.signers.operatorIds.has(this.callers.ownerOf(envelope));
  }

  /** Flushes the change history and resets the per-batch limits. Must be called after each batch. */
  endBatch(): void {
    this.history.flush();
    this.leaseTable.endBatch();
    this.operatorChanges.endBatch();
    this.tickets.endBatch();
    this.clients.endBatch();
    this.batchLimits = new BatchLimits();
    this.signatureMeter = new SignatureMeter();
    this.batchHasWrite = false;
  }

  /**
   * Returns the current version of the tree, or undefined if the state has never changed. The cost is proportional to
   * the changes since the last call.
   */
  commit(): Version | undefined {
    return this.revision === 0 ? undefined : this.store.tree.commit();
  }

  preloadApps(): void {
    this.applications.runtime.preload();
  }

  /** Continues in the next epoch, whose members vote on expiry and whose operators may administer the state. */
  beginEpoch(basis: Basis): void {
    this.basis = basis;
    this.callers = new Callers(basis);
    this.tickets.beginEpoch(basis);
  }

  /** Serializes the counters and limits that are stored outside the tree. */
  write(writer: Writer): void {
    this.store.write(writer);
    this.history.write(writer);
  }

  private beforeFirstWrite(time: number): void {
    this.batchHasWrite = true;
    if (!hadFeature(this.basis.committee.table, 'expiryBeforeWrites')) return;
    this.tickets.dropExpired(time);
    this.applications.invocations.records.expire(time);
    if (this.applications.continueRemoval()) this.lastOtherChange = this.scopes.lastRuleChange = this.revision;
  }

  /** Returns an outcome as members sign it. The epoch of the execution decides, even if they sign in a later one. */
  private signedForm(outcome: object): object {
    return mapFailure(outcome, (failure) =>
      hadFeature(this.basis.committee.table, 'failureReasons') ? failure : withSentence(failure),
    );
  }

  private readWithin(
    limits: readonly Limiter[],
    roundLimits: BatchLimits,
    caller: Caller,
    read: UnorderedRead,
  ): object {
    const failure = validateRequest(read, protocolOf(this.basis.committee.table));
    if (failure !== undefined) return failure;
    // The read comes from the network. Executing a write here would change only this member's state.
    if (!isUnorderedRead(read)) return fail('INVALID_FIELD', 'not_unordered_read', { field: 'op' });
    return this.within([...limits, ...roundLimits.of(read)], read, () =>
      this.dispatcher.run(caller, this.clients.withClientIds(read), 0),
    );
  }

  private within(workLimits: readonly Limiter[], request: StateRequest, execute: () => object): object {
    for (const workLimit of workLimits) {
      const refusal = workLimit.refusal(request);
      if (refusal !== undefined) return refusal;
    }
    const before = this.store.steps;
    const outcome = execute();
    const cost = { bytes: answerBytes(this.signedForm(outcome)), steps: this.store.steps - before };
    for (const workLimit of workLimits) workLimit.spend(request, cost);
    return outcome;
  }

  private execute(envelope: Signed, caller: Caller | Failure, request: StateRequest, time: number): object {
    if (isFailure(caller)) return caller;
    if (!isMemberOperation(request))
      return caller.isOperator && this.callers.signers.threshold > 1 && !this.clients.isContinuation(request)
        ? this.loneOperators.execute(caller, request, time, (limited) => this.dispatcher.run(limited, request, time))
        : this.dispatcher.run(caller, request, time);
    const { signer } = envelope;
    if (signer.kind !== 'gateway') return fail('NOT_PERMITTED', 'not_gateway');
    if (request.op === 'expire_tickets') return this.tickets.expire(signer.nodeId, request.tickets, time);
    if (request.op === 'expire') this.leaseEnding.expire(this.basis.committee, signer.nodeId, request);
    else this.generations.begin(signer.nodeId, request.run_id);
    return {};
  }

  private callerOf(envelope: Signed, request: StateRequest, time: number): Caller | Failure {
    const caller = this.callers.of(envelope, request.as);
    if (isFailure(caller)) return caller;
    const [{ access }, { signer }] = [this.clients, envelope];
    // These requests contain an operator's or member's signature, so any key may relay them.
    const isRelayed = request.op === 'approve_change' || request.op === 'withdraw_change';
    const refusal = isRelayed ? undefined : access.refusal(caller.id, !isRead(request), time);
    return refusal ?? access.describe(caller, signer.kind === 'gateway' ? signer.nodeId : undefined);
  }

  private runApproved(request: OperatorRequest, time: number): object {
    const halt = request.op === 'resume' ? this.tickets.halts.get(request) : undefined;
    if (request.op === 'resume_app') this.loneOperators.beforeAppResumes(request.app, time);
    const outcome = this.dispatcher.run(THE_OPERATORS, request, time);
    if (halt !== undefined && !isFailure(outcome)) this.loneOperators.onResumed(halt.by, time);
    return outcome;
  }
}
