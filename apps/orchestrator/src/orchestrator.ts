import { setTimeout as pause } from 'node:timers/promises';
import { type Ask, askMembers, type SwarmSecurityStatus, type SwarmClient } from '@concordat/client';
import { EpochFollower, AttestedPages, clientOnBus } from '@concordat/client/internal';
import { isBlsSignature, nativeHash, verifierPrimitives } from '@concordat/crypto';
import { encodeEvidence, evidenceId, evaluateForIsolation } from '@concordat/evidence';
import { NoteReader, NoteWriter, type ProtectionLevel, type Response, type GuardAuthority } from '@concordat/guards';
import { announce, type Bus } from '@concordat/nats';
import { type Committee, errorMessage, fromBase64Url, isServed, subjectsOf, toBase64Url } from '@concordat/protocol';
import { type GuardIdentity, type ServiceHealth, type ServiceLogger, GuardStanding } from '@concordat/service';
import { changeId } from '@concordat/shared-state';
import { z } from 'zod';
import { type OrchestratorMetrics } from './metrics';
import { ApprovedOverrides } from './respond/approved-overrides';
import { type ChangeOutcome, MemberChanges } from './respond/change-members';
import { CoolDowns } from './respond/cool-downs';
import { POLICIES } from './respond/levels';
import { Members } from './respond/members';
import { Responder } from './respond/responder';
import { Overrides } from './respond/overrides';
import { type ChosenLevel, type SavedState, type Progress } from './saved-state';
import { securityStatus } from './status/security-status';
import { DecisionAudit } from './watch/decision-audit';
import { GuardReports } from './watch/guard-reports';
import { openProofs } from './watch/open-proofs';
import { Reports } from './watch/reports';
import { SwarmWatch } from './watch/swarm-watch';
import { ThreatRegistry } from './watch/threat-registry';

/** The dependencies of an Orchestrator. The caller owns them and must close them. */
export interface OrchestratorOptions {
  readonly identity: GuardIdentity;
  readonly bus: Bus;
  readonly saved: Pick<SavedState, 'read' | 'write' | 'readProgress' | 'writeProgress'>;
  /** The protection level to use until an operator sets another. */
  readonly level: ProtectionLevel;
  readonly metrics: OrchestratorMetrics;
  readonly logger: ServiceLogger;
}

/** The interval between scans for missed proofs and for isolated members whose probation has ended. */
const SCAN_EVERY_MS = 5_000;
const STATUS_EVERY_MS = 30_000;
/**
 * The maximum number of events in one response, chosen so that the response fits in one broker message. An event's
 * `detail` has at most 512 characters, and is usually much shorter.
 */
const EVENTS_ANSWERED_MAX = 1_000;
const proofAnswer = z.looseObject({ proof: z.string() });
const appliedRequest = z.strictObject({ applied_revision: z.int().min(1) });
const utf8 = new TextEncoder();

/**
 * Receives threat reports from the guards and asks the members to take countermeasures. The orchestrator cannot force a
 * member to comply (Spec §12).
 */
export class Orchestrator {
  private readonly follower: EpochFollower;
  private readonly standing: GuardStanding;
  private readonly ask: Ask;
  private readonly notes: NoteWriter;
  private readonly reports: Reports;
  private readonly members: Members;
  private readonly changes: MemberChanges;
  private readonly responder: Responder;
  private readonly overrides: Overrides;
  private readonly approved: ApprovedOverrides;
  private readonly client: SwarmClient;
  private readonly coolDowns = new CoolDowns(() => performance.now());
  private readonly watch: SwarmWatch;
  private readonly audit: DecisionAudit;
  private readonly guards: GuardReports;
  private readonly threatRegistry = new ThreatRegistry(Date.now, () => performance.now());
  private readonly startedAt = Date.now();
  private readonly timers: NodeJS.Timeout[] = [];
  private chosen: ChosenLevel | undefined;
  private progress: Progress;
  private isStopped = false;

  constructor(private readonly options: OrchestratorOptions) {
    const { identity, bus, saved, logger } = options;
    const { genesis, swarmId, signer, appointment } = identity;
    const primitives = { ...verifierPrimitives(genesis.table.signatureScheme), verifySwarmSignature: isBlsSignature };
    const verify = primitives.verifySignature;
    const committee = (): Committee => this.committee;
    const monotonicMs = (): number => performance.now();
    this.chosen = saved.read();
    this.progress = saved.readProgress(swarmId);
    this.client = clientOnBus(bus, genesis);
    this.ask = askMembers(bus, genesis.swarm);
    this.follower = new EpochFollower({
      genesis,
      primitives,
      ask: (after) => this.ask('cluster.epochs', { after }),
      monotonicMs,
      onEpoch: () => this.onEpoch(),
      onFailed: (reason) => logger.warn({ reason }, 'could not fetch new epochs'),
    });
    this.standing = new GuardStanding({
      identity,
      role: 'orchestrator',
      table: () => this.follower.epochs.newest.table,
      logger,
    });
    options.metrics.sampleBeforeScrape(() => options.metrics.standing.setAppointmentEnd(this.standing.until));
    this.notes = new NoteWriter(swarmId, signer, Date.now, appointment);
    const reader = new NoteReader({ swarmId, table: () => this.authority, verify, now: Date.now });
    const isMember = (name: string): boolean => this.committee.indexOf(name) !== undefined;
    this.reports = new Reports({ notes: reader, isMember, monotonicMs });
    this.members = new Members(this.ask, this.notes, committee);
    const { ask, members, coolDowns } = this;
    this.changes = new MemberChanges({ ask, members, committee, swarmId, verify, pause });
    this.watch = new SwarmWatch(ask, committee, monotonicMs);
    this.guards = new GuardReports(ask, monotonicMs);
    this.audit = new DecisionAudit(ask, genesis, this.follower.epochs, primitives, (proposal, reason) =>
      logger.error({ proposal, reason }, 'a decision has an invalid certificate'),
    );
    this.overrides = new Overrides({
      notes: reader,
      members,
      changes: this.changes,
      chosenLevel: () => this.chosen,
      setLevel: (chosen) => this.setLevel(chosen),
      report: (response) => this.report(response),
      now: Date.now,
      monotonicMs,
    });
    const confirmedEpoch = (): Promise<{ readonly epoch: number }> => this.client.confirmedEpoch();
    this.approved = new ApprovedOverrides({
      pages: new AttestedPages({ of: 'changes', swarmId, follower: this.follower, primitives, ask, confirmedEpoch }),
      recordOf: async (change) =>
        (await this.client.changes.get(changeId({ hash: nativeHash, swarmId }, change))).applied,
      executed: this.progress.revision,
      saveExecuted: (revision) => this.saveProgress({ revision }),
      execute: (command, record) => this.overrides.executeApproved(command, record),
      pause,
    });
    this.responder = new Responder({
      members,
      changes: this.changes,
      coolDowns,
      level: () => this.level,
      position: () => this.watch.position(),
      report: (response) => this.report(response),
      monotonicMs,
    });
  }

  /** The committee of the newest known epoch. */
  private get committee(): Committee {
    return this.follower.epochs.newest;
  }

  /** After a restart, no key counts until the last known epoch is reached: an older table may accept a single operator. */
  private get authority(): GuardAuthority {
    return this.committee.epoch < this.progress.epoch ? { operators: [] } : this.committee.table;
  }

  private get level(): ProtectionLevel {
    return this.chosen?.level ?? this.options.level;
  }

  health(): ServiceHealth {
    const status = this.options.bus.status() === 'connected' ? 'healthy' : 'deaf';
    return this.standing.addTo({ status, protection_level: this.level });
  }

  /** Subscribes to threat reports and starts the periodic checks of the swarm. */
  async start(): Promise<void> {
    const { bus, identity } = this.options;
    // Learn the current member table first. The genesis may accept notes that the current table rejects.
    await this.follower.catchUp();
    this.standing.check();
    bus.subscribe(subjectsOf(identity.genesis.swarm).allThreats, (bytes, subject) => {
      if (subject.endsWith('.evidence')) this.onEvidence(new Uint8Array(bytes));
      else if (subject.endsWith('.report')) this.onReport(bytes);
    });
    this.every(SCAN_EVERY_MS, () => this.scan());
    this.every(STATUS_EVERY_MS, () => this.publishStatus());
    this.auditSoon();
    this.every(SCAN_EVERY_MS, async () => {
      if (isServed(this.committee.table)) await this.approved.poll();
    });
  }

  stop(): void {
    this.isStopped = true;
    void this.client.close();
    for (const timer of this.timers) clearTimeout(timer);
  }

  /** Returns the swarm's security status as this orchestrator sees it. */
  async status(): Promise<SwarmSecurityStatus> {
    const [members, guards] = await Promise.all([this.watch.statuses(), this.guards.fetch(), this.follower.catchUp()]);
    const { identity } = this.options;
    const { threatRegistry, coolDowns, level, startedAt } = this;
    const integrity = this.audit.integrity;
    return securityStatus({
      identity,
      committee: this.committee,
      members,
      guards,
      threatRegistry,
      coolDowns,
      level,
      startedAt,
      integrity,
    });
  }

  /**
   * Returns the events of the last 24 hours, newest first, limited in number so that they fit in one broker message.
   */
  events(): ReturnType<ThreatRegistry['recent']> {
    return this.threatRegistry.recent(EVENTS_ANSWERED_MAX);
  }

  /**
   * Executes an override that one operator signed, or returns the outcome of one that the operators approved. Throws
   * an ApiError if the override is rejected.
   */
  async override(request: unknown): Promise<ChangeOutcome> {
    await this.follower.catchUp();
    const applied = appliedRequest.safeParse(request).data;
    return applied === undefined ? this.overrides.execute(request) : this.approved.outcomeAt(applied.applied_revision);
  }

  private onEpoch(): void {
    const { epoch, table } = this.committee;
    this.options.logger.info({ epoch }, 'a new epoch has started');
    this.responder.onEpoch(table.members);
    if (epoch > this.progress.epoch) this.saveProgress({ epoch });
  }

  private saveProgress(change: Partial<Progress>): void {
    this.progress = { ...this.progress, ...change };
    try {
      this.options.saved.writeProgress(this.progress);
    } catch (error) {
      this.options.logger.error(
        { reason: errorMessage(error) },
        'could not save the progress: a restart may repeat a recent override',
      );
    }
  }

  /**
   * Sets the level even if it cannot be saved, so that a full disk does not stop an operator from protecting the swarm.
   * Returns the error message if saving failed.
   */
  private setLevel(chosen: ChosenLevel): string | undefined {
    this.chosen = chosen;
    try {
      this.options.saved.write(chosen);
      return undefined;
    } catch (error) {
      const reason = errorMessage(error);
      this.options.logger.error(
        { reason, level: chosen.level },
        'could not save the protection level: it applies only until the next restart',
      );
      return reason;
    }
  }

  private onReport(bytes: Uint8Array): void {
    const report = this.reports.read(bytes);
    const { logger, metrics } = this.options;
    if (report === undefined) {
      metrics.refusedNotes.inc();
      return;
    }
    const { threat, sender } = report;
    const { kind, level, certainty, members } = threat;
    if (this.threatRegistry.onThreat(threat, sender)) {
      metrics.threats.inc(kind);
      logger.warn({ kind, level, certainty, members, by: sender }, 'threat');
    }
    this.responder.onThreat(threat).catch((error: unknown) => this.onFailed(error));
  }

  /** Handles published evidence. The sender is not trusted: the proof itself is verified before any action. */
  private onEvidence(proof: Uint8Array): void {
    const { epochs } = this.follower;
    const { swarmId, genesis } = this.options.identity;
    const { verifySignature: verify } = verifierPrimitives(genesis.table.signatureScheme);
    const verdict = evaluateForIsolation({ swarmId, hash: nativeHash, verify }, epochs, proof);
    if (!verdict.holds || this.isIsolated(verdict.accused)) return;
    const bytes = encodeEvidence(verdict.evidence);
    this.responder
      .onProof(verdict.accused, evidenceId(nativeHash, bytes), toBase64Url(bytes))
      .catch((error: unknown) => this.onFailed(error));
  }

  private isIsolated(nodeId: string): boolean {
    return this.committee.table.members.some((member) => member.nodeId === nodeId && member.isolated);
  }

  /**
   * Runs the periodic scan. It asks the members to release each isolated member, because no event announces the end of
   * a probation; members refuse until the probation is over. It also fetches the proofs that members have stored,
   * because a published proof may have been lost.
   */
  private async scan(): Promise<void> {
    await this.follower.catchUp();
    const { table } = this.committee;
    if (POLICIES[this.level].releases)
      for (const { nodeId, isolated } of table.members)
        if (isolated) this.responder.release(nodeId).catch((error: unknown) => this.onFailed(error));
    for (const id of openProofs(await this.ask('evidence'), this.committee))
      this.onEvidence(fromBase64Url(proofAnswer.parse(await this.ask('evidence', { id })).proof));
  }

  private async publishStatus(): Promise<void> {
    const { bus, identity, metrics } = this.options;
    // Announce the operator's level again, for security monitors that were down or not yet started when it was set.
    if (this.chosen !== undefined)
      this.announce({ action: 'level', members: [], done: true, detail: this.chosen.level, took_ms: 0 });
    const status = await this.status();
    metrics.onStatus(status);
    announce(bus, subjectsOf(identity.genesis.swarm).event('security'), utf8.encode(JSON.stringify(status)));
  }

  private report(response: Response): void {
    const { logger, metrics } = this.options;
    this.threatRegistry.onResponse(response);
    metrics.onResponse(response.action, response.done, response.took_ms);
    logger.warn(response, 'countermeasure');
    this.announce(response);
  }

  /** Publishes a signed response to all subscribers, including the security monitors. */
  private announce(response: Response): void {
    const { bus, identity } = this.options;
    const subject = subjectsOf(identity.genesis.swarm).threat(identity.nodeId, 'response');
    announce(bus, subject, utf8.encode(JSON.stringify(this.notes.write('response', response))));
  }

  /** Runs `work` periodically. A run is skipped while the previous one is still waiting for slow members. */
  private every(ms: number, work: () => Promise<void>): void {
    let isBusy = false;
    const run = async (): Promise<void> => {
      if (isBusy) return;
      isBusy = true;
      await work().catch((error: unknown) => this.onFailed(error));
      isBusy = false;
    };
    this.timers.push(setInterval(() => void run(), ms));
  }

  /** Schedules the next audit. The delay is looked up each time, because the protection level may change. */
  private auditSoon(): void {
    if (this.isStopped) return;
    const look = async (): Promise<void> => {
      // A certificate of an unknown epoch would count as invalid.
      await this.follower.catchUp();
      await this.audit.auditNewest();
      this.auditSoon();
    };
    this.timers[2] = setTimeout(() => void look(), POLICIES[this.level].auditEveryMs);
  }

  private onFailed(error: unknown): void {
    this.options.logger.warn({ reason: errorMessage(error) }, 'a background task failed');
  }
}
