import type { Evidence } from '@concordat/evidence';
import {
  invariant,
  type CheckpointCertificate,
  type Digest,
  type Envelope,
  type Millis,
  type Rejection,
  type Sequence,
  type Signed,
  type Statement,
  type Verified,
} from '@concordat/protocol';
import { ExecutionFailure } from '../execution-failure';
import {
  NOTHING_RECOVERED,
  type DurableRecord,
  type Effect,
  type EnvelopeProgress,
  type Replica,
  type ReplicaEvent,
  type ReplicaState,
  type StableState,
  type TimerId,
  type WaitingEnvelope,
} from '../replica';
import { createComponents, type Components, type EngineFactory } from './components';
import { logBase } from './log-base';
import { admitStatement, routeMessage } from './message-routing';
import { outlivesEpoch } from './reconfiguration';
import type { ReplicaOptions } from './replica-options';
import { restore } from './restore';
import { stateOf } from './state-report';
import type { Module } from '../modules/module';

/** Passes each event and each query to the member's components, which contain the protocol rules. */
export class MemberReplica implements Replica {
  private readonly components: Components;
  /** The sequence up to which slots have been dropped, because they are stable and executed. */
  private dropped: Sequence;
  /** The stable checkpoint at the end of the previous event. */
  private adopted: Sequence;
  private halted = false;
  /** The result of `state()` until the next step. Every response to a caller needs it. */
  private report: ReplicaState | undefined;
  /** The `halt` effect of a failed replay, until the first step returns it. */
  private readonly replayHalt: Effect[] = [];

  constructor(options: ReplicaOptions, engineOf: EngineFactory) {
    const { committee, self, recovered = NOTHING_RECOVERED, waiting = [] } = options;
    this.components = createComponents(options, engineOf);
    this.dropped = committee.table.baseSequence;
    this.adopted = committee.table.baseSequence;
    const { reconfiguration, admission } = this.components;
    try {
      restore(this.components, recovered);
    } catch (error) {
      this.replayHalt.push(...this.haltExecution(error).filter(({ kind }) => kind === 'halt'));
      return;
    }
    reconfiguration.adoptEnd();
    for (const { envelope, origin } of waiting) admission.takeOver(envelope, committee.indexOf(origin) ?? self);
  }

  step(event: ReplicaEvent): readonly Effect[] {
    const effects = this.process(event);
    this.report = undefined;
    return effects;
  }

  private process(event: ReplicaEvent): readonly Effect[] {
    const { context, engine, reconfiguration, catchUp, admission, relay } = this.components;
    if (this.halted) return this.replayHalt.splice(0);
    if (reconfiguration.isOver) return [];
    const { view, promisedView, stable } = context;
    context.at = event.at;
    context.clock = event.clock;
    context.pool.setTime(event.at);
    switch (event.kind) {
      case 'start':
        this.start();
        break;
      case 'message':
        routeMessage(this.components, event.message);
        break;
      case 'submit':
        admission.onSubmit(event.envelope, event.deadlineClock);
        break;
      case 'retained':
        context.oldest = Math.max(context.oldest, event.oldest) as Sequence;
        break;
      case 'timer':
        this.onTimer(event.timer);
        break;
      case 'giveUp':
        // Ignore the request if this member is disconnected or far behind, because it would start the view change
        // alone.
        if (!catchUp.isOutOfTouch) engine.giveUp(event.view);
        break;
      case 'reconcile':
        catchUp.reconcile();
        break;
      case 'drained':
        relay.release();
        engine.propose();
        relay.onDrained();
        break;
    }
    try {
      this.settle();
    } catch (error) {
      return this.haltExecution(error);
    }
    invariant(context.view >= view && context.promisedView >= promisedView, 'a member must not return to an old view');
    invariant(context.stable >= stable, 'the stable checkpoint must not move back');
    const effects = context.drain();
    this.halted = effects.some((effect) => effect.kind === 'halt');
    return effects;
  }

  admit(statement: Statement): Rejection | undefined {
    return admitStatement(this.components, statement);
  }

  unknownVote(message: Verified): string | undefined {
    return this.components.staleLogCheck.unknownVote(message);
  }

  state(): ReplicaState {
    const { context, engine, snapshotFetch, catchUp, comparison } = this.components;
    return (this.report ??= stateOf(
      context,
      engine.report(),
      catchUp.peerStates(),
      snapshotFetch.progress(),
      comparison.split(),
    ));
  }

  executed(): Sequence {
    return this.components.context.ledger.executed;
  }

  readBarrier(): Sequence | undefined {
    const { context, engine, reconfiguration } = this.components;
    if (this.halted || !context.votes) return undefined;
    // The next epoch may already be deciding writes, of which this epoch's votes show nothing.
    if (context.boundary > 0 || reconfiguration.isOver) return undefined;
    // The stable checkpoint replaces the votes up to its sequence, which a restart does not recover.
    return Math.max(context.stable, engine.highestVoted) as Sequence;
  }

  expiredClients(logTime: Millis): number {
    return this.components.context.ledger.expiredClients(logTime);
  }

  moduleView<ModuleView>(module: Module<ModuleView>): ModuleView {
    return this.components.context.ledger.moduleView(module);
  }

  stableState(): StableState | undefined {
    return this.components.snapshots.newest();
  }

  stableCheckpoint(): CheckpointCertificate | undefined {
    return this.components.checkpoints.certificate;
  }

  waiting(): readonly WaitingEnvelope[] {
    const { pool, committee, nodeId, self } = this.components.context;
    const { next } = this.components.reconfiguration;
    // Omit the envelopes whose gateway has left or changed its key. To find them, compare the member table of `next`
    // with this epoch's table, against which the envelopes were verified. After a state transfer, `next` may be several
    // epochs ahead of this one.
    return pool
      .all()
      .filter(({ envelope }) => next === undefined || outlivesEpoch(envelope, committee, next))
      .map(({ envelope, origin = self }) => ({ envelope, origin: committee.member(origin)?.nodeId ?? nodeId }));
  }

  waitingEnvelope(id: Digest): Envelope | undefined {
    return this.components.context.pool.get(id);
  }

  progressOf(id: Digest): EnvelopeProgress | undefined {
    return this.components.engine.progressOf(id);
  }

  evidence(): readonly Evidence[] {
    return this.components.context.evidence;
  }

  base(): { records: DurableRecord[]; votes: Signed[] } {
    return logBase(this.components);
  }

  /**
   * Halts after an ExecutionFailure, and rethrows any other error (Spec §9.4). Of the effects of this step, only those
   * that store the earlier decisions remain. The others are lost, as in a crash.
   */
  private haltExecution(failure: unknown): Effect[] {
    if (!(failure instanceof ExecutionFailure)) throw failure;
    const { context } = this.components;
    this.halted = true;
    try {
      context.ledger = context.ledger.before(failure);
    } catch (error) {
      // These batches have succeeded once, so the process itself is damaged, and must exit.
      throw new Error(`${failure.message}, and the state before that sequence cannot be rebuilt`, { cause: error });
    }
    const isKept = (effect: Effect): boolean =>
      effect.kind === 'installed' || (effect.kind === 'commit' && effect.block.sequence < failure.sequence);
    return [...context.drain().filter(isKept), { kind: 'halt', reason: failure.message, failure }];
  }

  private start(): void {
    const { engine, catchUp } = this.components;
    catchUp.startTimer();
    engine.start();
    catchUp.announce();
  }

  private onTimer(timer: TimerId): void {
    const { engine, catchUp, admission, relay } = this.components;
    switch (timer) {
      case 'status':
        admission.dropForgotten();
        relay.onTick();
        catchUp.onTick();
        break;
      case 'relay':
        relay.onTimer();
        break;
      case 'progress':
      case 'new-view':
      case 'commit':
        engine.onTimer(timer, catchUp);
        break;
    }
  }

  /**
   * The last checkpoint that is both stable and executed. Its state is stored, so earlier slots are no longer needed.
   */
  private get kept(): Sequence {
    const { stable, ledger, committee } = this.components.context;
    const behind = ledger.executed - (ledger.executed % committee.table.checkpointInterval);
    return Math.min(stable, behind) as Sequence;
  }

  /** Runs after every event: executes decisions, drops stable slots, continues catch-up, and updates the timers. */
  private settle(): void {
    const { context, engine, executor, reconfiguration, catchUp, relay, comparison } = this.components;
    const moved = executor.run();
    context.transit.update();
    comparison.update();
    const low = this.kept;
    if (moved || context.stable > this.adopted) engine.dropNeedless();
    this.adopted = context.stable;
    if (low > this.dropped) {
      this.dropped = low;
      context.emit({ kind: 'stable', sequence: low });
    }
    engine.advance();
    catchUp.continueFetching();
    relay.update();
    engine.updateTimer(catchUp);
    catchUp.update();
    reconfiguration.settle();
  }
}
