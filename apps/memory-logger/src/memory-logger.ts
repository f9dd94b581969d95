import { classOf, type LogEvent, ticketEvent, type ChainError } from '@concordat/audit-log';
import { askMembers, type SwarmClient } from '@concordat/client';
import { EpochFollower, clientOnBus } from '@concordat/client/internal';
import type { VerifierPrimitives } from '@concordat/client/verify';
import { nativeHash, verifierPrimitives } from '@concordat/crypto';
import { type NatsBus } from '@concordat/nats';
import { isServed, subjectsOf, type Epochs } from '@concordat/protocol';
import { type GuardIdentity, type ServiceLogger, GuardStanding } from '@concordat/service';
import { type AuditLogFiles, StorageFailure } from '@concordat/storage';
import { type LoggerPort, type Stoppage } from './api/log-api';
import { type LoggerSettings } from './config';
import { DecisionFeed } from './feeds/decision-feed';
import { NoteDetails } from './feeds/note-details';
import { ProofSearch } from './feeds/proof-search';
import { createEpochFeed, createTicketFeed, type StateFeedParts } from './feeds/state-feeds';
import { ThreatFeed } from './feeds/threat-feed';
import { TicketCoverage } from './feeds/ticket-coverage';
import { type TicketFeed } from './feeds/ticket-feed';
import { Alarm } from './log/alarm';
import { BEHIND_AFTER_MS } from './log/backlog';
import { describeDamage, noteDamage } from './log/damage-notes';
import { diskRoom } from './log/disk-room';
import { Gate } from './log/gate';
import { HeadWitness, type WitnessedHead } from './log/head-witness';
import { Journal } from './log/journal';
import { loggedProofs } from './log/logged-proofs';
import { findPosition, savePosition } from './log/decision-position';
import { Pruner } from './log/pruner';
import { Restores } from './log/restores';
import { type RetentionBounds, type RetentionSettings } from './log/retention-bounds';
import { StreamCopy } from './log/stream-copy';
import { initChangesBookmark } from './log/ticket-position';
import { Unwitnessed } from './log/unwitnessed';
import { countedKindOf, type LoggerMetrics } from './metrics';
import { PeriodicTask, type Schedule } from './periodic-task';

/** The dependencies of a MemoryLogger. The caller owns them and must close them. */
export interface MemoryLoggerOptions {
  readonly identity: GuardIdentity;
  readonly settings: RetentionSettings & Pick<LoggerSettings, 'DATA_DIR' | 'HEAD_INTERVAL_MS'>;
  readonly bus: NatsBus;
  readonly files: AuditLogFiles;
  readonly metrics: LoggerMetrics;
  readonly logger: ServiceLogger;
  readonly onFatal: (message: string) => void;
}

const SCHEDULES = {
  // A decision wakes these three tasks. They poll in case a notice was lost, or a member withheld data.
  decisions: { periodMs: 1_000, periodMaxMs: 5_000, restMs: 500 },
  // A page covers at most 2 MiB of all writes, so this pause limits the write rate that the feed can follow.
  tickets: { periodMs: 1_000, periodMaxMs: 30_000, restMs: 100 },
  changes: { periodMs: 5_000, periodMaxMs: 30_000, restMs: 500 },
  epochs: { periodMs: 30_000 },
  heads: { periodMs: 10_000 },
  firstHead: { periodMs: 60_000, restMs: 1_000 },
  proofs: { periodMs: 10_000 },
  copy: { periodMs: 5_000, restMs: 500 },
  check: { periodMs: 10_000 },
  upkeep: { periodMs: 60_000 },
  alarm: { periodMs: 10_000 },
} as const satisfies Record<string, Schedule>;

/** Writes the tamper-evident audit log of one swarm. The logger has no vote and cannot command members. */
export class MemoryLogger implements LoggerPort {
  readonly identity: GuardIdentity;
  readonly files: AuditLogFiles;
  private readonly primitives: VerifierPrimitives;
  private readonly ask: ReturnType<typeof askMembers>;
  private readonly follower: EpochFollower;
  readonly standing: GuardStanding;
  /** Confirms the current epoch, and reads receipts, arguments and names. */
  private readonly client: SwarmClient;
  readonly coverage: TicketCoverage;
  private readonly journal: Journal;
  private readonly restores: Restores;
  private readonly witness: HeadWitness;
  private readonly streamCopy: StreamCopy;
  private readonly pruner: Pruner;
  private readonly alarm: Alarm;
  private readonly running = new Map<keyof typeof SCHEDULES, PeriodicTask>();
  private readonly gate: Gate;
  private feed: DecisionFeed | undefined;
  private ticketFeed: TicketFeed | undefined;
  /** When each feed of the shared state was first seen behind. It has no element while it keeps up. */
  private readonly behindSinceMs = new Map<string, number>();
  /** Describes a mismatch between the log and the head that the members have recorded. */
  private contradiction: string | undefined;
  private verifying: Promise<string | undefined> | undefined;
  /** The bytes by which the log could still grow on its disk at the last check. */
  roomBytes: number;
  private readonly now = (): number => Math.max(Date.now(), this.logTime);

  constructor(private readonly options: MemoryLoggerOptions) {
    const { identity, bus, files, logger } = options;
    const { genesis } = identity;
    this.identity = identity;
    this.files = files;
    this.primitives = verifierPrimitives(genesis.table.signatureScheme);
    this.ask = askMembers(bus, genesis.swarm);
    this.client = clientOnBus(bus, genesis);
    this.follower = new EpochFollower({
      genesis,
      primitives: this.primitives,
      ask: (after) => this.ask('cluster.epochs', { after }),
      monotonicMs: () => performance.now(),
      onEpoch: () => {
        logger.info({ epoch: this.follower.epochs.newest.epoch }, 'a new epoch has started');
        this.wake('epochs');
        this.wakeFeeds();
      },
      onFailed: (reason) => logger.warn({ reason }, 'could not fetch new epochs'),
    });
    this.coverage = new TicketCoverage({
      ask: this.ask,
      committee: () => this.epochs.newest,
      tickets: this.client.tickets,
      hasLogged: (revision) => this.ticketFeed?.hasLogged(revision) ?? false,
      wakeFeed: () => this.wake('tickets'),
      onFailed: (reason) => logger.warn({ reason }, 'could not catch up with the members for a list of tickets'),
    });
    this.standing = new GuardStanding({
      identity,
      role: 'memory-logger',
      table: () => this.follower.epochs.newest.table,
      logger,
    });
    const { now } = this;
    this.journal = new Journal({
      files,
      now,
      onFlushed: (critical) => this.onFlushed(critical),
      onFailed: (error) => this.onDiskFailed(error),
    });
    const write = (event: LogEvent, critical: boolean): void => {
      this.journal.record(event, critical);
      const kind = countedKindOf(event);
      options.metrics.entries.inc(kind);
      if (kind === 'gap')
        logger.warn({ event }, "the audit log has a gap: the members' history no longer has this range");
    };
    this.pruner = new Pruner({
      ...options,
      record: (note) => {
        this.record(ticketEvent(note));
        return this.journal.flush();
      },
    });
    this.roomBytes = diskRoom(options.settings.DATA_DIR);
    // On a full disk the logger waits, because the members still have the new tickets, and only it has the old ones.
    this.gate = new Gate(write, () => (this.roomBytes === 0 ? 1 : files.bytes / (2 * this.pruner.bounds.bytesMax)));
    this.restores = new Restores({ identity, files, now });
    this.witness = new HeadWitness({
      identity,
      restores: this.restores,
      log: files,
      ask: this.ask,
      members: () => this.members,
    });
    this.streamCopy = new StreamCopy({ identity, bus, files, ...this.pruner.bounds });
    this.alarm = new Alarm({ identity, bus, logger });
    this.measure();
  }

  get damage(): string | undefined {
    return this.contradiction ?? describeDamage(this.files.damagedRanges);
  }

  get stoppage(): Stoppage | undefined {
    if (this.contradiction !== undefined) return { status: 'damaged', reason: this.contradiction };
    if (!this.isConnected) return { status: 'deaf', reason: 'it cannot reach the broker' };
    const unappointed = this.standing.check();
    if (unappointed !== undefined) return { status: 'unappointed', reason: unappointed };
    if (this.roomBytes === 0) return { status: 'full', reason: 'its disk is full: enlarge it, or free space on it' };
    const ages = [...this.behindSinceMs.values()].map((sinceMs) => performance.now() - sinceMs);
    if (Math.max(this.feed?.backlog.ageMs ?? 0, ...ages) < BEHIND_AFTER_MS) return undefined;
    return this.gate.isNearlyFull
      ? { status: 'full', reason: 'its log is full, and the members have not witnessed the entries to prune' }
      : { status: 'behind', reason: `it has not caught up with the members for ${BEHIND_AFTER_MS / 1_000} s or more` };
  }

  get witnessed(): WitnessedHead | undefined {
    return this.witness.last;
  }

  get logName(): string {
    return this.restores.logName;
  }

  get sequence(): number {
    return this.feed?.settled ?? 0;
  }

  get isConnected(): boolean {
    return this.options.bus.status() === 'connected';
  }

  get isBehind(): boolean {
    return !this.isConnected || (this.ticketFeed?.isBehind ?? true);
  }

  get epochs(): Epochs {
    return this.follower.epochs;
  }

  get droppedEarly(): Readonly<Record<string, number>> {
    return this.pruner.droppedEarly;
  }

  get retention(): RetentionBounds {
    return this.pruner.bounds;
  }

  get copyMissing(): string | undefined {
    return this.streamCopy.missing;
  }

  /** Subscribes to the broker and resumes logging from the last saved position. */
  async start(): Promise<void> {
    const { bus, logger } = this.options;
    const { genesis, swarmId } = this.identity;
    const { follower, primitives, ask } = this;
    const subjects = subjectsOf(genesis.swarm);
    const threats = new ThreatFeed({
      basis: { swarmId, hash: nativeHash, verify: primitives.verifySignature },
      follower,
      now: Date.now,
      monotonicMs: () => performance.now(),
      logged: await loggedProofs(this.files),
      record: (event, critical) => this.record(event, critical),
      onRefused: () => this.options.metrics.refused.inc(),
    });
    const { rebuiltBecause: reason } = this.files;
    if (reason !== undefined)
      logger.error({ reason }, 'the archive was damaged, and was rebuilt from its intact records');
    await this.restores.load();
    await initChangesBookmark(this.files, genesis);
    const position = await findPosition(this.files);
    const feed = new DecisionFeed(
      {
        ...{ swarmId, follower, primitives, ask },
        monotonicMs: () => performance.now(),
        record: (event) => this.record(event),
        settle: async (at) => {
          await this.journal.flush();
          await savePosition(this.files, at);
        },
        onFailed: (reason) => {
          if (!this.isMigrating) logger.warn({ reason }, 'could not log decisions');
          this.running.get('decisions')?.resetBackoff();
        },
      },
      position,
    );
    this.feed = feed;
    // Learn the current member table first. The genesis may accept notes that the current table rejects.
    await this.follower.catchUp();
    this.standing.check();
    bus.subscribe(subjects.allThreats, (bytes, subject) => threats.onMessage(bytes, subject));
    bus.subscribe(subjects.event('decided'), () => {
      this.wake('decisions');
      if (this.gate.isWaiting) this.wake('firstHead');
    });
    // A logger that started before the members writes nothing until it has their head. A decision shows that they run.
    this.repeat('firstHead', () => {
      if (this.gate.isWaiting) this.wake('heads', true);
      return Promise.resolve(true);
    });
    this.repeat('heads', () => this.witnessHeads(), { restMs: this.options.settings.HEAD_INTERVAL_MS });
    this.repeat('decisions', async () => {
      if (!this.gate.isOpen || this.gate.isNearlyFull || !(await feed.pull())) return false;
      // Under heavy traffic the feeds do not pause, because members soon discard what the logger has not fetched.
      this.wakeFeeds(feed.isBehind);
      return true;
    });
    this.followState();
    const search = new ProofSearch({ ask, threats, members: () => this.members.nodeIds });
    this.repeat('proofs', () => search.askNext());
    this.repeat('copy', () => this.streamCopy.copy());
    this.repeat('check', () => this.check());
    this.repeat('upkeep', () => this.prune());
    this.repeat('alarm', () => {
      this.alarm.report(this.damage);
      return Promise.resolve(false);
    });
  }

  /** Stops the background tasks and flushes pending entries. */
  async stop(): Promise<void> {
    await this.client.close();
    await Promise.all([...this.running.values()].map((each) => each.stop()));
    await this.journal.flush();
  }

  verify(): Promise<string | undefined> {
    this.verifying ??= this.files
      .verify()
      .then(() => this.damage)
      .finally(() => (this.verifying = undefined));
    return this.verifying;
  }

  membersNames(): Promise<string[]> {
    const { identity, follower, client } = this;
    return new NoteDetails({ swarmId: identity.swarmId, follower, client, logger: this.options.logger }).allNames();
  }

  private followState(): void {
    const { identity, follower, primitives, ask, client, files, retention, now } = this;
    const parts: StateFeedParts = {
      ...{ identity, follower, primitives, ask, client, files, retention, now, logger: this.options.logger },
      mayRecord: () => this.gate.isOpen,
      record: (note) => this.record(ticketEvent(note)),
      flush: () => this.journal.flush(),
    };
    this.ticketFeed = this.followHistory('tickets', parts);
    this.followHistory('changes', parts);
    const epochs = createEpochFeed(parts);
    this.repeat('epochs', () => epochs.pull());
  }

  private followHistory(of: 'tickets' | 'changes', parts: StateFeedParts): TicketFeed {
    const feed = createTicketFeed(of, parts, (reason) => {
      this.options.logger.warn({ reason, of }, 'could not log changes of the shared state');
      this.running.get(of)?.resetBackoff();
    });
    this.repeat(of, async () => {
      const hasMoved = await feed.pull();
      if (feed.isBehind) this.behindSinceMs.set(of, this.behindSinceMs.get(of) ?? performance.now());
      else this.behindSinceMs.delete(of);
      if (hasMoved) this.wake(of, feed.isBehind);
      return hasMoved;
    });
    return feed;
  }

  private repeat(name: keyof typeof SCHEDULES, task: () => Promise<boolean>, more: Partial<Schedule> = {}): void {
    const runLoggingErrors = (): Promise<boolean> =>
      task().catch((error: unknown) => {
        if (error instanceof StorageFailure) this.onDiskFailed(error);
        this.options.logger.warn({ err: error, task: name }, 'a background task failed and will be retried');
        return true;
      });
    this.running.set(name, new PeriodicTask(runLoggingErrors, { ...SCHEDULES[name], ...more }));
  }

  private wake(name: keyof typeof SCHEDULES, isUrgent = false): void {
    this.running.get(name)?.wake(isUrgent);
  }

  private wakeFeeds(isUrgent = false): void {
    for (const feed of ['decisions', 'tickets', 'changes'] as const) this.wake(feed, isUrgent);
  }

  private record(event: LogEvent, critical = classOf(event) === 'change'): void {
    if (this.gate.pass(event, critical)) return;
    this.options.metrics.refused.inc();
    if (this.contradiction === undefined) this.pruner.onDroppedEarly(classOf(event));
  }

  /** Ends the process. After one failure the log files reject every operation, and only a restart reopens them. */
  private onDiskFailed(error: unknown): void {
    this.options.onFatal(`the audit log's disk failed: ${String(error)}`);
  }

  private onFlushed(critical: boolean): void {
    this.wake('copy');
    this.wake('heads', critical);
  }

  private async witnessHeads(): Promise<boolean> {
    // Update the member table first, so that former members are not queried. Members may have changed since the genesis
    // or while the logger was down.
    await this.follower.catchUp();
    const fault = await this.witness.checkWitnessedHead();
    this.contradiction = fault && (await this.recover(fault));
    if (this.contradiction === undefined) {
      await this.restores.confirm();
      if (!this.gate.isOpen) {
        this.gate.open();
        this.wakeFeeds();
        this.wake('epochs');
        this.wake('check');
      }
      if (this.files.bytes > this.pruner.bounds.bytesMax) this.wake('upkeep');
      return !this.isMigrating && this.witness.propose();
    }
    this.gate.close();
    this.wake('alarm');
    return true;
  }

  /** Continues an imported log with a gap. Returns a description of any mismatch that remains. */
  private async recover({ index, reason }: ChainError): Promise<string | undefined> {
    const { lost } = this.witness;
    if (!this.restores.mayRecordGap || lost.length === 0)
      return `the members witnessed a different log: entry ${index}, ${reason}`;
    const problem = await this.restores.recordGap(lost);
    if (problem === undefined)
      this.options.logger.warn(
        { lost, log: this.logName },
        'the imported log lacks witnessed entries, and continues with a gap',
      );
    return problem;
  }

  private async check(): Promise<boolean> {
    this.roomBytes = diskRoom(this.options.settings.DATA_DIR);
    await this.files.check();
    if (this.gate.isOpen)
      await noteDamage(this.files, (events) => {
        for (const event of events) this.record(event);
        this.wake('alarm');
        this.ticketFeed?.requestRepair();
        this.wake('tickets');
        return this.journal.flush();
      });
    // A search would otherwise have to read all entries since the previous search.
    await this.files.index.update();
    return false;
  }

  private async prune(): Promise<boolean> {
    const witnessed = this.witnessed?.size ?? 0;
    const hasPruned = await this.pruner.prune({ log: this.logName, witnessed, now: Date.now(), logTime: this.logTime });
    if (hasPruned) this.wake('upkeep');
    else if (this.roomBytes === 0) this.options.logger.error({}, "the audit log's disk is full, so nothing is logged");
    else if (this.gate.isNearlyFull)
      this.options.logger.error(
        { witnessed },
        'the audit log is full, and its entries cannot be pruned until the members witness them',
      );
    return hasPruned;
  }

  private get members() {
    const { table, f } = this.follower.epochs.newest;
    return { nodeIds: table.members.map(({ nodeId }) => nodeId), f };
  }

  /** True if the newest known epoch has a protocol under which members reject most calls. */
  private get isMigrating(): boolean {
    return !isServed(this.epochs.newest.table);
  }

  private get logTime(): number {
    return this.feed?.logTime ?? 0;
  }

  private measure(): void {
    const { metrics } = this.options;
    const unwitnessed = new Unwitnessed();
    metrics.sampleBeforeScrape(() => {
      const witnessed = this.witnessed?.size ?? 0;
      metrics.standing.setAppointmentEnd(this.standing.until);
      metrics.size.set(this.files.durableSize);
      metrics.bytes.set(this.files.bytes);
      metrics.archiveBytes.set(this.files.archive.usage.bytes);
      metrics.witnessed.set(witnessed);
      metrics.unwitnessed.set(unwitnessed.sample(this.files.durableSize, witnessed, performance.now()));
      metrics.sequence.set(this.sequence);
      metrics.damaged.set(this.damage === undefined ? 0 : 1);
      metrics.stopped.set(this.stoppage === undefined ? 0 : 1);
    });
  }
}
