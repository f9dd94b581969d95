import { askMembers } from '@concordat/client';
import { EpochFollower } from '@concordat/client/internal';
import { nativeHash, MessageVerifiers, verifierPrimitives } from '@concordat/crypto';
import { evidenceId, evaluateForIsolation, type EvidenceBasis } from '@concordat/evidence';
import { isNoteRefusal, NoteReader, NoteWriter, type ProtectionLevel, type Threat } from '@concordat/guards';
import { announce, type Bus } from '@concordat/nats';
import {
  decodeTransportFrame,
  isRejection,
  type Rejection,
  subjectsOf,
  tryParseJson,
  type Verified,
} from '@concordat/protocol';
import {
  type GuardIdentity,
  type ObservedMessage,
  MemberTraffic,
  type ServiceHealth,
  type ServiceLogger,
  GuardStanding,
} from '@concordat/service';
import { type DetectionSettings, isSignersFault, type MemberScore, ThreatWatch } from '@concordat/threat-detection';
import { type MonitorMetrics } from './metrics';
import { Protection } from './watch/protection';

/** The dependencies of a SecurityMonitor. The caller owns them and must close them. */
export interface SecurityMonitorOptions {
  readonly identity: GuardIdentity;
  readonly bus: Bus;
  readonly level: ProtectionLevel;
  readonly detection: DetectionSettings;
  readonly metrics: MonitorMetrics;
  readonly logger: ServiceLogger;
}

/** The interval at which the detectors are evaluated. */
const EVALUATE_EVERY_MS = 200;
/**
 * Limits of the verification queue. A longer queue would make observations too old to be useful, so further messages
 * are dropped.
 */
const WAITING = { messagesMax: 10_000, bytesMax: 32 * 1024 * 1024 };
/** Returns milliseconds since 1970 from a monotonic clock, so that observations are always in time order. */
const now = (): number => performance.timeOrigin + performance.now();
const [utf8, text] = [new TextEncoder(), new TextDecoder()];

/**
 * Observes all traffic between members and publishes reports of suspected attacks. The monitor cannot command members
 * (Spec §12).
 */
export class SecurityMonitor {
  private readonly follower: EpochFollower;
  private readonly standing: GuardStanding;
  private readonly messageVerifiers: MessageVerifiers;
  private readonly traffic: MemberTraffic;
  private readonly watch: ThreatWatch;
  private readonly protection: Protection;
  private readonly notes: NoteWriter;
  private readonly reader: NoteReader;
  private readonly basis: EvidenceBasis;
  private validMessages = 0;
  private evaluatedMs = 0;
  /** The time up to which the detectors have seen all messages. It lags while messages wait for verification. */
  private observedMs = now();
  private readonly startedAt = Date.now();
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly options: SecurityMonitorOptions) {
    const { identity, bus, detection, level, metrics, logger } = options;
    const { genesis, swarmId, signer, appointment } = identity;
    const primitives = verifierPrimitives(genesis.table.signatureScheme);
    const ask = askMembers(bus, genesis.swarm);
    this.basis = { swarmId, hash: nativeHash, verify: primitives.verifySignature };
    this.follower = new EpochFollower({
      genesis,
      primitives,
      ask: (after) => ask('cluster.epochs', { after }),
      monotonicMs: () => performance.now(),
      onEpoch: () => {
        logger.info({ epoch: this.epochs.newest.epoch }, 'a new epoch has started');
        this.traffic.onEpoch();
      },
      onFailed: (reason) => logger.warn({ reason }, 'could not fetch new epochs'),
    });
    this.standing = new GuardStanding({
      identity,
      role: 'security-monitor',
      table: () => this.follower.epochs.newest.table,
      logger,
    });
    this.messageVerifiers = new MessageVerifiers(this.epochs, swarmId);
    this.watch = new ThreatWatch(this.epochs, detection);
    this.protection = new Protection(level);
    this.notes = new NoteWriter(swarmId, signer, Date.now, appointment);
    this.reader = new NoteReader({
      swarmId,
      table: () => this.epochs.newest.table,
      verify: primitives.verifySignature,
      now: Date.now,
    });
    this.traffic = new MemberTraffic({
      swarm: genesis.swarm,
      follower: this.follower,
      messageVerifiers: this.messageVerifiers,
      bounds: WAITING,
      onVerified: (outcome, message) => this.onVerified(outcome, message),
      onUnchecked: () => {
        metrics.unchecked.inc();
        this.missed();
      },
    });
    metrics.sampleBeforeScrape(() => this.sample());
  }

  /** Subscribes to the members' traffic and starts evaluating the detectors periodically. */
  async start(): Promise<void> {
    const { bus, identity } = this.options;
    this.traffic.listen(bus);
    // Learn the current member table first. The genesis may accept notes that the current table rejects.
    await this.follower.catchUp();
    this.standing.check();
    bus.subscribe(subjectsOf(identity.genesis.swarm).allThreats, (bytes, subject) => {
      if (subject.endsWith('.evidence')) this.onEvidence(new Uint8Array(bytes));
      else if (subject.endsWith('.response')) this.onResponse(bytes);
    });
    this.timer = setInterval(() => this.evaluate(), EVALUATE_EVERY_MS);
  }

  stop(): void {
    clearInterval(this.timer);
    this.traffic.stop();
  }

  /** Notifies the detectors that the monitor has missed some messages. */
  missed(): void {
    this.watch.notice({ kind: 'gap', atMs: now() });
  }

  health(): ServiceHealth {
    const { epoch, n } = this.epochs.newest;
    const status = this.isConnected ? 'healthy' : 'deaf';
    return this.standing.addTo({ status, epoch, members: n, protection_level: this.level });
  }

  /** Returns the currently active threats. */
  threats(): readonly Threat[] {
    return this.watch.threats;
  }

  /** Returns each member's suspicion score, with the reasons. */
  scores(): readonly MemberScore[] {
    return this.watch.memberScores(now());
  }

  /** The protection level currently in force. */
  get level(): ProtectionLevel {
    return this.protection.level(now());
  }

  /** The number of valid messages processed, and the start time. */
  get work(): { readonly messages: number; readonly startedAt: number } {
    return { messages: this.validMessages, startedAt: this.startedAt };
  }

  private get epochs(): EpochFollower['epochs'] {
    return this.follower.epochs;
  }

  private get isConnected(): boolean {
    return this.options.bus.status() === 'connected';
  }

  private onVerified(outcome: Verified | Rejection, { bytes, to, receivedMs }: ObservedMessage): void {
    const atMs = performance.timeOrigin + receivedMs;
    this.observedMs = Math.max(this.observedMs, atMs);
    if (!isRejection(outcome)) {
      this.validMessages++;
      if (outcome.kind === 'epochChange') this.follower.learn(outcome.change);
      this.watch.notice({ kind: 'heard', atMs, message: outcome, to });
      return;
    }
    this.options.metrics.refused.inc(outcome.code);
    this.watch.notice({ kind: 'refused', atMs, code: outcome.code, signedBy: this.signerAtFault(outcome, bytes) });
  }

  private signerAtFault(refusal: Rejection, bytes: Uint8Array): string | undefined {
    const frame = decodeTransportFrame(bytes, this.epochs.limits);
    if (isRejection(frame) || !isSignersFault(refusal, frame.statement)) return undefined;
    const { epoch, sender } = frame.statement;
    return this.epochs.of(epoch)?.member(sender)?.nodeId;
  }

  /**
   * Handles evidence that another process published. The publisher is not trusted: the proof must be valid, and the
   * accused signing key must still be in use.
   */
  private onEvidence(proof: Uint8Array): void {
    const { basis, epochs } = this;
    const verdict = evaluateForIsolation(basis, epochs, proof);
    if (!verdict.holds) return;
    const { accused, evidence } = verdict;
    const id = evidenceId(nativeHash, proof);
    this.watch.notice({ kind: 'proof', atMs: now(), accused, id, reason: REASONS[evidence.kind] });
    this.evaluate();
  }

  private onResponse(bytes: Uint8Array): void {
    const verified = this.reader.read('response', tryParseJson(text.decode(bytes)));
    if (!isNoteRefusal(verified)) this.protection.onResponse(verified.content, now());
  }

  private evaluate(): void {
    // A late evaluation means that the monitor was paused. Record a gap in its observations, so that members are not
    // reported as silent or late for that time.
    if (now() - this.evaluatedMs > 2 * EVALUATE_EVERY_MS) this.missed();
    this.evaluatedMs = now();
    if (!this.isConnected) return;
    const { identity, bus, metrics, logger } = this.options;
    const { genesis, nodeId } = identity;
    this.watch.protection = this.level;
    const known = new Set(this.watch.threats.map(({ id }) => id));
    if (this.traffic.waiting === 0) this.observedMs = now();
    for (const threat of this.watch.look(this.observedMs)) {
      const note = this.notes.write('threat', threat);
      announce(bus, subjectsOf(genesis.swarm).threat(nodeId, 'report'), utf8.encode(JSON.stringify(note)));
      const { id, kind, level, certainty, members, reasons, over } = threat;
      if (!known.has(id)) metrics.threats.inc(kind);
      if (!known.has(id) || over) logger.warn({ id, kind, level, certainty, members, reasons, over }, 'threat');
    }
  }

  private sample(): void {
    this.options.metrics.standing.setAppointmentEnd(this.standing.until);
    const { metrics } = this.options;
    metrics.messages.reset();
    metrics.messages.inc(this.validMessages);
    metrics.waiting.set(this.traffic.waiting);
    const threats = this.threats();
    for (const level of ['low', 'medium', 'high', 'critical'] as const)
      metrics.active.set(level, threats.filter((threat) => threat.level === level).length);
    metrics.scores.reset();
    for (const { member, score } of this.scores()) metrics.scores.set({ member }, score);
  }
}

const REASONS = {
  equivocation: 'signed two different messages for the same slot',
  'contradictory-new-view': 'sent a NEW-VIEW that does not follow from its VIEW-CHANGE messages',
} as const;
