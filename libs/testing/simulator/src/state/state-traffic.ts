import { sharedStateModule } from '@concordat/modules';
import type { Hash } from '@concordat/protocol';
import { BOUNDS, isFailure, type Change, type Result } from '@concordat/shared-state';
import { LocksChecker, SWARM } from '../checkers/locks';
import { StateChecker } from '../checkers/shared-state';
import type { Cluster } from '../world/cluster';
import type { KeyScheme } from '../keys/key-scheme';
import { findAnomaly } from '../linearizability/check';
import type { KeyAnswer, KeyCall, KeyOperation } from '../linearizability/history';
import { RandomCalls } from '../linearizability/random-calls';
import type { Random } from '../random';
import { readState } from '../reads/readers';
import type { UnorderedReads } from '../reads/unordered-reads';
import { stubKey } from '../keys/stub-keys';
import { SHAPE_WITH_READS, shapeOf, type StateShape } from './draws';
import { LeaseCounters } from './lease-counters';
import { LockHolder } from './lock-holder';
import { StateHandler, type Acting } from './state-handler';
import type { StateLog } from './state-log';

/** Statistics of the shared state in one schedule. */
export interface StateFigures {
  /** The number of key operations that got a response. `unknown` counts those that did not. */
  readonly answered: number;
  readonly unknown: number;
  /** The number of times that a client acquired the lock. */
  readonly holds: number;
  readonly staleWrites: number;
  readonly expiries: number;
  readonly pagedTakeovers: number;
  readonly wrongPages: number;
  /** The depth of the page tree. */
  readonly levels: number;
}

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
export class StateTraffic {
  private readonly shape: StateShape;
  private readonly checker: StateChecker;
  private readonly locks: LocksChecker;
  private readonly handler: StateHandler;
  private readonly counters: LeaseCounters;
  private readonly history: KeyOperation[] = [];
  private readonly watchers = Array.from({ length: WATCHERS }, (): Watcher => ({ after: 0, changes: [] }));
  private actors: Acting[];
  private reads: UnorderedReads | undefined;

  /** `log` must be registered as a listener of the cluster. */
  constructor(
    private readonly cluster: Cluster,
    private readonly log: StateLog,
    private readonly random: Random,
    hash: Hash,
    scheme: KeyScheme,
  ) {
    const shape = (this.shape = cluster.options.unorderedReads ? SHAPE_WITH_READS : shapeOf(random));
    const locks = (this.locks = new LocksChecker(cluster.blame, shape.permits));
    this.checker = new StateChecker(cluster.blame);
    const handler = (this.handler = new StateHandler(cluster, random, this.checker));
    this.counters = new LeaseCounters(cluster, handler);
    const key = (): Uint8Array => cluster.signatures.addClient(stubKey(hash, random, scheme));
    this.actors = [
      ...Array.from({ length: shape.clients }, (_, index) => this.client(index, key())),
      ...Array.from({ length: shape.holders }, (_, index) =>
        new LockHolder({
          handler,
          random,
          locks,
          publicKey: key(),
          usesLockRequest: index > 0 && cluster.options.lockRequests === true,
        }).run(),
      ),
      ...this.watchers.map((watcher) => this.watch(watcher)),
    ];
  }

  /** Lets the key clients try each get without ordering first, and adds clients that only read. */
  addReads(reads: UnorderedReads): void {
    this.reads = reads;
    this.actors.push(...Array.from({ length: READERS }, () => readState(reads, this.shape.keys, this.history)));
  }

  get figures(): StateFigures {
    const { history, locks, log } = this;
    const unknown = history.filter(({ answer }) => answer === 'unknown').length;
    const pages = this.cluster.correctMembers[0]?.engine?.stableState()?.pages;
    return {
      answered: history.length - unknown,
      unknown,
      holds: locks.holds,
      staleWrites: locks.staleWrites,
      expiries: this.checker.expiries,
      pagedTakeovers: log.pagedTakeovers,
      wrongPages: log.wrongPages,
      levels: pages?.prove(new Uint8Array(0)).length ?? 0,
    };
  }

  /**
   * Runs the cluster with faults, and then for a while without. Then stops all clients and checks that their leases
   * expire.
   */
  run(): void {
    const { cluster } = this;
    const { durationMs, settleMs } = cluster.options;
    this.runUntil(durationMs);
    cluster.heal();
    if (this.reads !== undefined) {
      // The schedules without unordered reads check that leases end, which doubles the length of a run.
      this.runUntil(durationMs + CALM_WITH_READS_MS);
      return;
    }
    this.runUntil(durationMs + CALM_MS);
    this.actors = [];
    const withLease = () =>
      cluster.correctMembers.find(({ engine }) => engine?.moduleView(sharedStateModule).leases.size !== 0);
    this.runUntil(durationMs + settleMs, () => withLease() === undefined);
    const late = withLease();
    if (late !== undefined && !cluster.failed)
      cluster.blame('lease-outlives', late.index, 'an abandoned lease never ends');
  }

  /** Checks all responses that clients and watchers received. Call it after the swarm has settled. */
  finish(): void {
    const { cluster, checker } = this;
    this.check();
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
    }
  }

  private runUntil(endMs: number, isDone = (): boolean => false): void {
    const { cluster } = this;
    while (cluster.elapsedMs < endMs && !cluster.failed && !isDone()) {
      cluster.runUntil(Math.min(endMs, cluster.elapsedMs + INTERVAL_MS));
      this.check();
      for (const answer of this.log.answers.splice(0)) this.handler.onResult(answer);
      for (const member of cluster.members) this.counters.tick(member);
      for (const actor of this.actors) actor.next();
      this.reads?.tick();
    }
  }

  private check(): void {
    const { cluster, checker } = this;
    for (const execution of this.log.executions.splice(0)) checker.executed(execution);
    for (const { index, engine } of cluster.correctMembers)
      if (engine !== undefined) checker.check(index, engine.moduleView(sharedStateModule), cluster.elapsedMs);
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
