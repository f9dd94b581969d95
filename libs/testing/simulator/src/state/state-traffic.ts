import { sharedStateModule } from '@concordat/modules';
import { BOUNDS, isFailure, type Change, type Result, type StateView } from '@concordat/shared-state';
import type { ApplicationsChecker } from '../checkers/applications';
import { LocksChecker, SWARM } from '../checkers/locks';
import type { StateChecker } from '../checkers/shared-state';
import type { Authority } from '../operators/authority';
import { OPERATOR_KEYS } from '../operators/request-effects';
import type { Traffic, TrafficParts } from '../workloads/traffic';
import type { Cluster } from '../world/cluster';
import { findAnomaly } from '../linearizability/check';
import type { KeyAnswer, KeyCall, KeyOperation } from '../linearizability/history';
import { RandomCalls } from '../linearizability/random-calls';
import type { Random } from '../random';
import { ReadStage } from '../reads/read-stage';
import { readState } from '../reads/readers';
import type { UnorderedReads } from '../reads/unordered-reads';
import { stubKey } from '../keys/stub-keys';
import type { SimulatedMember } from '../world/member';
import { MIXED_SHAPE, SHAPE_WITH_READS, shapeOf, type StateShape } from './draws';
import { KeepAliveRounds } from './keep-alive-rounds';
import { LeaseCounters } from './lease-counters';
import { LockHolder } from './lock-holder';
import type { StateFigures } from './reach';
import { StateHandler, type Acting } from './state-handler';
import type { StateLog } from './state-log';

/** The virtual time between two steps of the clients. */
const INTERVAL_MS = 5;
/** How long clients keep working after the faults have ended. */
const CALM_MS = 400;
const CALM_WITH_READS_MS = 150;
const WATCHERS = 2;
const READERS = 3;

interface Watcher {
  after: number;
  readonly changes: Change[];
}

/** Generates shared-state traffic: key clients, lock holders, watchers, and the members' lease expiry requests. */
export class StateTraffic implements Traffic<StateFigures> {
  readonly intervalMs = INTERVAL_MS;
  private readonly cluster: Cluster;
  private readonly random: Random;
  private readonly shape: StateShape;
  private readonly checker: StateChecker;
  private readonly locks: LocksChecker;
  private readonly handler: StateHandler;
  private readonly counters: LeaseCounters;
  private readonly keepAlives: KeepAliveRounds;
  private readonly history: KeyOperation[] = [];
  private readonly watchers = Array.from({ length: WATCHERS }, (): Watcher => ({ after: 0, changes: [] }));
  /** The newest epoch and the number of lock acquisitions at the last check. */
  private readonly seen = { epoch: 0, holds: 0 };
  private actors: Acting[];
  private reads: UnorderedReads | undefined;
  private operators: Authority | undefined;
  private applications: ApplicationsChecker | undefined;
  /** Whether the run omits the wait for the last leases, which would double the length of a run that only tests reads. */
  private readonly isShort: boolean;

  /** `log` must be registered as a listener of the cluster. */
  constructor(
    private readonly parts: TrafficParts,
    private readonly log: StateLog,
  ) {
    const { cluster, random, hash, scheme, isMixed } = parts;
    this.cluster = cluster;
    this.random = random;
    this.isShort = cluster.options.unorderedReads && !isMixed;
    if (isMixed) this.shape = MIXED_SHAPE;
    else this.shape = this.isShort ? SHAPE_WITH_READS : shapeOf(random);
    const { shape } = this;
    this.locks = new LocksChecker(cluster.blame, shape.permits);
    this.checker = parts.stateChecker;
    const handler = (this.handler = new StateHandler(cluster, random, this.checker, parts.signer));
    this.counters = new LeaseCounters(cluster, handler);
    this.keepAlives = new KeepAliveRounds(new ReadStage(cluster, random, hash), this.counters, this.checker);
    const key = (): Uint8Array => cluster.signatures.addClient(stubKey(hash, random, scheme));
    this.actors = [
      ...Array.from({ length: shape.clients }, (_, index) => this.client(index, key())),
      ...Array.from({ length: shape.holders }, (_, index) => this.holder(index)),
      ...this.watchers.map((watcher) => this.watch(watcher)),
    ];
  }

  /** Lets the key clients try each get without ordering first, and adds clients that only read. */
  addReads(reads: UnorderedReads): void {
    this.reads = reads;
    const length = this.parts.isMixed ? 1 : READERS;
    this.actors.push(...Array.from({ length }, () => readState(reads, this.shape.keys, this.history)));
  }

  /** Keeps the clients working until the operators have made their last change. */
  addOperators(operators: Authority): void {
    this.operators = operators;
  }

  /** Lets the watchers expect the writes of applications. */
  addApplications(applications: ApplicationsChecker): void {
    this.applications = applications;
  }

  get outcome(): StateFigures {
    const { history, locks, log } = this;
    const unknown = history.filter(({ answer }) => answer === 'unknown').length;
    const pages = this.cluster.correctMembers[0]?.engine?.stableState()?.pages;
    return {
      answered: history.length - unknown,
      unknown,
      holds: locks.holds,
      staleWrites: locks.staleWrites,
      expiries: this.checker.expiries,
      ...this.keepAlives.counts,
      pagedTakeovers: log.pagedTakeovers,
      wrongPages: log.wrongPages,
      levels: pages?.prove(new Uint8Array(0)).length ?? 0,
      epochs: this.cluster.history.epochs.newest.epoch,
    };
  }

  get isDone(): boolean {
    return this.actors.length === 0 && this.memberWithLease === undefined;
  }

  /** Lets the clients act. They stop a while after the faults have ended, and abandon their leases. */
  afterInterval(): void {
    const { cluster } = this;
    this.check();
    for (const answer of this.log.answers.splice(0)) this.handler.onResult(answer);
    for (const member of cluster.members) this.counters.tick(member);
    for (const actor of this.actors) actor.next();
    this.reads?.tick();
    this.keepAlives.tick();
    const endMs = cluster.options.durationMs + (this.isShort ? CALM_WITH_READS_MS : CALM_MS);
    if (cluster.elapsedMs >= endMs && this.operators?.isDone !== false) this.actors = [];
  }

  checkProgress(): void {
    // Clients that are still working have not abandoned their leases.
    const late = this.actors.length === 0 ? this.memberWithLease : undefined;
    if (late !== undefined) this.cluster.blame('lease-outlives', late.index, 'an abandoned lease never ends');
  }

  /** Checks all responses that clients and watchers received. Call it after the swarm has settled. */
  finish(): void {
    const { cluster, checker } = this;
    this.check();
    // These models supply more writes, which the watchers must also have received.
    this.operators?.checkLog();
    this.applications?.checkLog();
    const anomaly = findAnomaly(this.history);
    if (anomaly !== undefined) cluster.blame('linearizability', SWARM, anomaly.text);
    for (const watcher of this.watchers) {
      const view = this.random.pick(cluster.correctMembers).engine?.moduleView(sharedStateModule);
      if (view === undefined) continue;
      const next = () => view.changes({ of: 'keys', prefix: '', after: watcher.after });
      for (let received = next(); received !== undefined && received.revision > watcher.after; received = next()) {
        watcher.changes.push(...received.changes);
        watcher.after = received.revision;
      }
      checker.watched(watcher.changes, view);
      if (watcher.changes.some(({ key }) => key.startsWith(OPERATOR_KEYS)))
        this.parts.interactions.add('operator_write_watched');
    }
  }

  /** A correct member with a lease for whose end the run must wait. */
  private get memberWithLease(): SimulatedMember | undefined {
    if (this.isShort) return undefined;
    return this.cluster.correctMembers.find(({ engine }) => engine?.moduleView(sharedStateModule).leases.size !== 0);
  }

  private check(): void {
    const { cluster, checker } = this;
    for (const { index, runtime } of cluster.correctMembers) {
      if (runtime === undefined) continue;
      const view = runtime.replica.moduleView(sharedStateModule);
      checker.check(index, view, cluster.elapsedMs);
      this.noteInteractions(view, runtime.committee.epoch);
    }
  }

  private noteInteractions({ leases, tickets }: StateView, epoch: number): void {
    const { interactions } = this.parts;
    if (epoch > this.seen.epoch && leases.size > 0) interactions.add('lease_across_epochs');
    if (this.locks.holds > this.seen.holds && tickets.registry.open.size > 0)
      interactions.add('lock_held_beside_open_ticket');
    this.seen.epoch = Math.max(epoch, this.seen.epoch);
    this.seen.holds = this.locks.holds;
  }

  /**
   * Runs one client that reads and writes keys. The first client starts by writing the extra keys in `shape.ballast`,
   * which make the tree deeper.
   */
  private *client(index: number, publicKey: Uint8Array): Acting {
    const { random, handler } = this;
    const { keys, valueBytesMax, ballast } = this.shape;
    const calls = new RandomCalls(random, `c${index}`, keys, valueBytesMax);
    for (let at = 0; index === 0 && at < ballast.length; at += BOUNDS.txnSteps) {
      const then = ballast.slice(at, at + BOUNDS.txnSteps).map((key) => calls.put(key));
      yield* this.perform(publicKey, { op: 'txn', then });
    }
    for (;;) {
      calls.learn(yield* this.perform(publicKey, calls.next()));
      yield* handler.wait(random.between(1, 60));
    }
  }

  /**
   * Performs a call. The call is added to the history when it starts, because its client may be stopped before a
   * response arrives.
   */
  private *perform(publicKey: Uint8Array, call: KeyCall): Acting<KeyOperation> {
    const { handler, history, reads } = this;
    const open: KeyOperation = { call, startMs: handler.nowMs, endMs: Infinity, answer: 'unknown' };
    const position = history.push(open) - 1;
    const order = (): Acting<Result | undefined> => handler.call(publicKey, call);
    const result = yield* reads !== undefined && call.op === 'get' ? reads.readOrOrder(call, order) : order();
    if (result === undefined) return open;
    const answer = isFailure(result) && result.error !== 'CONFLICT' ? 'refused' : (result as KeyAnswer);
    return (history[position] = { ...open, endMs: handler.nowMs, answer });
  }

  private holder(index: number): Acting {
    const { cluster, handler, random, locks, parts } = this;
    const key = stubKey(parts.hash, random, parts.scheme);
    return new LockHolder({
      handler,
      random,
      locks,
      publicKey: cluster.signatures.addClient(key),
      usesLockRequest: index > 0 && cluster.options.lockRequests === true,
      ...(cluster.options.keepAlives === true && {
        sendKeepAlive: (lease, ttlMs) => this.keepAlives.renew(key, lease, ttlMs),
      }),
    }).run();
  }

  private *watch(watcher: Watcher): Acting {
    for (;;) {
      yield* this.handler.wait(this.random.between(1, 150));
      const received = this.handler.changes({ of: 'keys', prefix: '', after: watcher.after });
      if (received === undefined) continue;
      watcher.changes.push(...received.changes);
      watcher.after = received.revision;
    }
  }
}
