import type { Version } from '@concordat/page-tree';
import {
  hasAdmittedClients,
  hasFailureReasons,
  hasKeyRecords,
  hasSignatureLimits,
  invariant,
  protocolOf,
  SignatureMeter,
  utf8Text,
  type Envelope,
  type Reader,
  type Refusal,
  type Writer,
} from '@concordat/protocol';
import { answerBytes, BatchLimits, RoundWork, WorkLimit, type Limiter } from './work-limit';
import { AppHandler } from './applications/app-handler';
import { AppRegistry } from './applications/app-registry';
import { runsCode, type RunObserver } from './applications/run-observer';
import { Callers, type Basis } from './callers';
import { ChangeHandler, type ChangeView } from './changes/change-handler';
import { ChangeEffects } from './changes/effects';
import { LoneOperators, THE_OPERATORS } from './changes/lone-operators';
import type { Signers } from './changes/signers';
import type { OperatorRequest } from './changes/subject';
import { ClientHandler } from './clients/client-handler';
import { currentKeyId } from './clients/client-record';
import type { HoldingParts } from './clients/free-client';
import type { ClientsView } from './clients/types';
import { EnvelopeSignatures } from './envelope-signatures';
import { withSentence } from './failures/fixed-sentences';
import { mapFailure } from './failures/messages';
import { History, type Changes, type Scan, type WatchQuestion } from './history';
import { VoteGenerations, type VoteGeneration } from './keep-alive/vote-generations';
import { Keys } from './keys';
import { SPACES } from './layout';
import { Leases, type Lease } from './leases';
import { foundingLimits, LIMIT_NAMES, type Limits } from './limits';
import { Locks } from './locks';
import { Namespaces, type Caller, type Namespace } from './namespaces';
import { permissionRefusal } from './operations/permission';
import { isMemberOperation, isRead, type MemberOperation, type OperationWith } from './operations/table';
import { passkeyVoter } from './passkeys/voter';
import { readStateRequest, validateRequest } from './read-request';
import { unchangedSince, writesOnlyKeys, type Evaluation } from './reads/evaluation';
import { isUnorderedRead, type ReadQuestion, type UnorderedRead } from './reads/question';
import { type Expire, type List, type StateOperation, type StateRequest } from './requests';
import { fail, isFailure, type Entry, type Failure, type LockState, type Outcomes, type Result } from './results';
import { UNRESTRICTED, type Scope } from './scopes/scope';
import { scopeRefusal } from './scopes/scope-refusal';
import { Scopes } from './scopes/scopes';
import { Store } from './store';
import { TicketHandler, type TicketView } from './tickets/ticket-handler';
import { transact } from './transaction';

/** The current size of the state, for comparison with its limits. */
export interface Usage {
  readonly bytes: number;
  readonly keys: number;
  readonly leases: number;
  readonly history_bytes: number;
  /** The lowest `after` revision that a watch request may use. */
  readonly compacted: number;
}

/** A request that never changes the state. */
export type ReadOperation = OperationWith<{ read: string }>;

/** Read-only access to one member's current copy of the shared state. */
export interface StateView {
  readonly revision: number;
  readonly limits: Limits;
  readonly usage: Usage;
  /** All leases, in ascending order of id. */
  readonly leases: ReadonlyMap<number, Lease>;
  readonly namespaces: readonly Namespace[];
  readonly tickets: TicketView;
  readonly operatorChanges: ChangeView;
  readonly clients: ClientsView;
  /** It is not part of the agreed state. */
  runObserver: RunObserver | undefined;
  /** Returns a member's current vote generation (Spec §14.12), if it has begun one. */
  voteGeneration(node: string): VoteGeneration | undefined;
  /** Returns what the client with this id may read. Without an id, that is everything. */
  scopeOf(reader: string | undefined): Scope;
  /** Returns the result that a validated read would have for the client `reader`, at the log time `time`. */
  resultFor(reader: string | undefined, read: ReadOperation, time: number): Result;
  /** Returns true if an operator owns the signer of the envelope. See `Callers.ownerOf`. */
  isFromOperator(envelope: Envelope): boolean;
  /** Returns true if every request of an envelope acts for the client's current key. */
  actsOnlyFor(client: string, envelope: Envelope): boolean;
  get(key: string): Entry | null;
  list(question: Omit<List, 'op'>): Outcomes['list'];
  lock(name: string): LockState;
  /**
   * Returns the fence with which a lease holds a lock, 0 if the lease is waiting, or undefined if it is not in the
   * queue.
   */
  fenceOf(name: string, lease: number): number | undefined;
  /** Returns the fences of a lock's holders by lease id. */
  fences(name: string): ReadonlyMap<number, number>;
  /** Returns the names of held locks that have the prefix and sort after `after`, in ascending order. */
  lockNames(prefix: string, after?: string, scope?: Scope): Iterable<string>;
  /** Returns the changes that match a watch request, or undefined if some of them were already discarded. */
  changes(question: WatchQuestion): Changes | undefined;
  /** Like `changes`, but also returns the number of history bytes scanned. */
  scan(question: WatchQuestion): Scan | undefined;
  /**
   * Evaluates the questions of one round of unordered reads, and changes nothing. Each question has the work limit of
   * an envelope. The questions after the one that exceeds the round's limit are omitted.
   */
  evaluate(questions: readonly ReadQuestion[]): Evaluation[];
}

/** The operations that change what restricted clients may read. */
const RULE_CHANGES: ReadonlySet<string> = new Set(['set_namespace', 'set_policy', 'deploy_app', 'remove_app']);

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
  private readonly loneOperators: LoneOperators;
  private readonly store: Store;
  private readonly history: History;
  private readonly leaseTable: Leases;
  private readonly generations: VoteGenerations;
  private readonly spaces: Namespaces;
  private readonly keys: Keys;
  private readonly locks: Locks;
  private readonly applications: AppHandler;
  private readonly scopes: Scopes;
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
    const parts = { store, quotas, leases, apps, history: new History(store), namespaces: new Namespaces(store) };
    [this.store, this.history, this.leaseTable, this.spaces] = [store, parts.history, parts.leases, parts.namespaces];
    this.generations = new VoteGenerations(store);
    this.keys = new Keys(parts);
    this.locks = new Locks(parts);
    this.applications = new AppHandler({ ...parts, keys: this.keys }, basis, () => this.runObserver);
    this.tickets = new TicketHandler(parts, basis);
    const holders: HoldingParts = { ...parts, keys: this.keys, tickets: this.tickets, endLease: this.end.bind(this) };
    this.callers = new Callers(basis);
    const { halts, policies } = this.tickets;
    this.scopes = new Scopes({ ...parts, policies, clients: this.clients });
    const effects = new ChangeEffects({
      halts,
      table: () => this.basis.tableAccess,
      canReplaceKeys: () => hasKeyRecords(this.basis.committee.table),
      withClientIds: (request) => this.clients.withClientIds(request),
      execute: (request, time) => this.runApproved(request, time),
    });
    this.operatorChanges = new ChangeHandler({ ...parts, basis, signers, effects });
    this.loneOperators = new LoneOperators(store, halts, signers);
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

  get leases(): ReadonlyMap<number, Lease> {
    return this.leaseTable.all;
  }

  get namespaces(): readonly Namespace[] {
    return this.spaces.all;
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
      ...this.run(this.scopes.callerOf(reader), this.clients.withClientIds(read), time),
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
      const appWrite = (app: string | undefined): number => this.applications.lastWrite(app);
      const other = Math.max(this.lastOtherChange, this.tickets.lastDeletion);
      const last = { nextKey, appWrite, keyDeleted: this.keys.lastDeletion, other };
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
    const signatures = hasSignatureLimits(this.basis.committee.table)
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

  /** Returns false if the signer of an envelope may not make requests outside the shared state (Spec §17.2). */
  permits({ signer, signerKey }: Signed, time: number): boolean {
    if (signer.kind === 'gateway' || this.revision === 0) return true;
    return this.clients.access.refusal(signerKey.slice(2), true, time) === undefined;
  }

  /** Returns the groups in which the record of an envelope's signer counts, or a refusal if one is full (Spec §17.3). */
  recordGroups(envelope: Envelope, sizeOf: (group?: string) => number): readonly string[] | Refusal {
    if (this.revision === 0 || !hasAdmittedClients(this.basis.committee.table)) return [];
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
    if (!hasAdmittedClients(this.basis.committee.table)) return;
    this.tickets.dropExpired(time);
    if (this.applications.continueRemoval()) this.lastOtherChange = this.scopes.lastRuleChange = this.revision;
  }

  /** Returns an outcome as members sign it. The epoch of the execution decides, even if they sign in a later one. */
  private signedForm(outcome: object): object {
    return mapFailure(outcome, (failure) =>
      hasFailureReasons(this.basis.committee.table) ? failure : withSentence(failure),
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
      this.run(caller, this.clients.withClientIds(read), 0),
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
        ? this.loneOperators.execute(caller, request, time, (limited) => this.run(limited, request, time))
        : this.run(caller, request, time);
    const { signer } = envelope;
    if (signer.kind !== 'gateway') return fail('NOT_PERMITTED', 'not_gateway');
    if (request.op === 'expire_tickets') return this.tickets.expire(signer.nodeId, request.tickets, time);
    if (request.op === 'expire') this.expire(signer.nodeId, request);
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
    const outcome = this.run(THE_OPERATORS, request, time);
    if (halt !== undefined && !isFailure(outcome)) this.loneOperators.onResumed(halt.by, time);
    return outcome;
  }

  private run(caller: Caller, request: Exclude<StateOperation, MemberOperation>, time: number): object {
    const scope = this.scopes.of(caller);
    const refusal = permissionRefusal(caller, request.op) ?? scopeRefusal(scope, request);
    if (refusal !== undefined) return refusal;
    const execute = (): object => this.dispatch(caller, request, time, scope);
    // A second run of an application's code would double the work that the limits allow for one call.
    const outcome = runsCode(request) ? execute() : this.tickets.withRoom(caller, time, execute);
    if (RULE_CHANGES.has(request.op)) this.scopes.lastRuleChange = this.revision;
    return outcome;
  }

  private dispatch(
    caller: Caller,
    request: Exclude<StateOperation, MemberOperation>,
    time: number,
    scope: Scope,
  ): object {
    const { store, keys, locks, leaseTable } = this;
    switch (request.op) {
      case 'get':
        return { entry: keys.get(request.key) };
      case 'list':
        return keys.list(request, scope);
      case 'put':
      case 'delete': {
        const changed = keys.writeOne(caller, request);
        if (typeof changed !== 'number') return changed;
        return request.op === 'put' ? {} : { deleted: changed };
      }
      case 'delete_prefix':
        return keys.deletePrefix(caller, request.prefix, scope);
      case 'txn':
        return transact({ store, keys, locks }, caller, request);
      case 'grant':
        return leaseTable.grant(caller, request);
      case 'renew':
        return leaseTable.renew(caller, request.leases);
      case 'revoke':
        return this.revoke(caller, request.lease);
      case 'acquire':
        return locks.acquire(caller, request);
      case 'lock':
        return locks.lock(caller, request);
      case 'cancel_lock': {
        const lease = locks.cancel(caller, request);
        if (lease !== undefined) this.end(lease);
        return { released: lease !== undefined };
      }
      case 'release':
        return locks.release(caller, request.name, request.lease);
      case 'get_lock':
        return { lock: locks.state(request.name) };
      case 'set_limits':
        return this.setLimits(request);
      case 'set_namespace':
        return this.spaces.set(request) ?? {};
      case 'tick':
        return {};
      case 'approve_change':
      case 'withdraw_change':
      case 'get_change':
      case 'list_changes':
        return this.operatorChanges.run(request, time);
      case 'admit_client':
      case 'revoke_client':
      case 'replace_client_key':
      case 'free_client':
      case 'get_clients':
      case 'list_clients':
      case 'get_quotas':
      case 'set_share':
      case 'set_access':
        return this.clients.run(caller, request, time);
      case 'deploy_app':
      case 'remove_app':
      case 'call_app':
      case 'query_app':
      case 'get_app':
      case 'list_apps':
        return this.applications.run(caller, request, time, scope);
      case 'passkey_vote': {
        const voter = passkeyVoter(this.clients, request, time);
        return isFailure(voter) ? voter : this.run(voter, { ...request, op: 'vote' }, time);
      }
      default:
        return this.tickets.run(caller, request, time, scope);
    }
  }

  private setLimits(input: Partial<Limits>): Outcomes['set_limits'] | Failure {
    const { store } = this;
    const limits = { ...store.limits };
    for (const name of LIMIT_NAMES) limits[name] = input[name] ?? limits[name];
    const refusal = this.clients.parts.shares.fitInto(limits);
    if (refusal !== undefined) return refusal;
    store.limits = limits;
    store.revision++;
    return { limits: store.limits };
  }

  private revoke(caller: Caller, id: number): object {
    const lease = (caller.isOperator ? this.leases.get(id) : undefined) ?? this.leaseTable.own(caller, id);
    if (isFailure(lease)) return lease;
    this.end(lease);
    return {};
  }

  private expire(node: string, { leases: renewals, epoch, generation }: Expire): void {
    const { committee } = this.basis;
    const isCurrent = epoch === committee.epoch && generation === this.generations.of(node)?.generation;
    for (const renewal of renewals) {
      const lease = this.leases.get(renewal[0]);
      if (lease === undefined || (lease.renewer !== undefined && !isCurrent)) continue;
      if (this.leaseTable.isExpired(committee, node, renewal)) this.end(lease);
    }
  }

  /**
   * Ends a lease: deletes its keys and releases its locks at one revision. Watchers see ordinary deletes and releases.
   */
  private end(lease: Lease): void {
    const { store, keys, locks, leaseTable } = this;
    store.revision++;
    for (const storageKey of leaseTable.attachedTo(lease.id)) {
      if (storageKey[0] === SPACES.key) keys.apply(keys.plan({ key: utf8Text(storageKey.subarray(1)) }));
      else locks.removeClaim(storageKey, lease.id);
    }
    leaseTable.remove(lease);
  }
}
