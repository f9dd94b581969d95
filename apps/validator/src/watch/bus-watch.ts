import type { EpochFollower } from '@concordat/client/internal';
import { nativeHash, type MessageVerifiers } from '@concordat/crypto';
import { type Finding, type Irregularity, signedStatement, type SignedStatement, Witness } from '@concordat/evidence';
import { type Bus } from '@concordat/nats';
import {
  isRejection,
  MESSAGE_KINDS,
  sumOf,
  type MessageKind,
  type Rejection,
  type Verified,
} from '@concordat/protocol';
import { MemberTraffic } from '@concordat/service';
import { CHECK_OUTCOMES, type CheckOutcome, type ValidatorMetrics } from '../metrics';
import { ContentSample } from './content-sample';

/** The dependencies of a BusWatch. */
export interface BusWatchOptions {
  readonly swarm: string;
  readonly follower: EpochFollower;
  readonly messageVerifiers: MessageVerifiers;
  readonly metrics: Pick<ValidatorMetrics, 'messages' | 'checks' | 'irregularities' | 'waiting' | 'kept'> &
    Pick<ValidatorMetrics, 'sampleBeforeScrape'>;
  /** Called once for each proof that is found. */
  readonly onProof: (evidence: Extract<Finding, { kind: 'proof' }>['evidence']) => void;
}

const KINDS = Object.keys(MESSAGE_KINDS) as MessageKind[];
const zeros = <K extends string>(names: readonly K[]): Record<K, number> =>
  Object.fromEntries(names.map((name) => [name, 0])) as Record<K, number>;

/**
 * The kinds of message that are verified immediately, because their content determines which proposals are valid at the
 * start of a new view.
 */
const VERIFIED_IMMEDIATELY: ReadonlySet<MessageKind> = new Set(['viewChange', 'newView']);

/**
 * Observes every message between members. The header of each message is compared with earlier headers as soon as it
 * arrives. This comparison is cheap, because signatures are checked only if two headers conflict, so no contradiction
 * is missed under load. The content of a sample of the messages is verified later, as time permits.
 */
export class BusWatch {
  private readonly witness: Witness;
  private readonly traffic: MemberTraffic;
  private readonly sample = new ContentSample();
  /**
   * The number of received messages by kind. Plain numbers are used because incrementing a labelled Prometheus counter
   * costs as much as decoding the message.
   */
  private readonly received = zeros<MessageKind>(KINDS);
  private readonly outcomes = zeros<CheckOutcome>(CHECK_OUTCOMES);

  constructor(private readonly options: BusWatchOptions) {
    const { swarm, follower, messageVerifiers, metrics } = options;
    this.witness = new Witness({
      hash: nativeHash,
      epochs: follower.epochs,
      verifyStatement: messageVerifiers.verifyStatement,
    });
    this.traffic = new MemberTraffic({
      ...{ swarm, follower, messageVerifiers },
      verifiedImmediately: VERIFIED_IMMEDIATELY,
      onFrame: ({ statement, signature }) => {
        this.received[statement.kind]++;
        this.observeStatement({ statement, signature: signature.slice() });
      },
      isWanted: (kind, bytes, receivedMs) => {
        const isTaken = this.sample.takes(kind, bytes, receivedMs);
        if (!isTaken) this.outcomes.skipped++;
        return isTaken;
      },
      onVerified: (outcome) => this.onChecked(outcome),
      onUnchecked: () => this.outcomes.unchecked++,
    });
    metrics.sampleBeforeScrape(() => {
      metrics.messages.setTotals(this.received);
      metrics.checks.setTotals(this.outcomes);
      metrics.waiting.set(this.traffic.waiting);
      metrics.kept.set(this.witness.size);
    });
  }

  /** How many messages have been verified since startup, and how many of those were valid. */
  get checked(): { readonly all: number; readonly valid: number } {
    const { unchecked, skipped, valid } = this.outcomes;
    return { all: sumOf(Object.values(this.outcomes)) - unchecked - skipped, valid };
  }

  /** Subscribes to all broadcast and direct messages between members. */
  listen(bus: Pick<Bus, 'subscribe'>): void {
    this.traffic.listen(bus);
  }

  /** Tells the detector of contradictions that some messages were missed. */
  missed(): void {
    this.witness.missed();
  }

  /** Processes the messages that were waiting for a newly learned epoch. */
  onEpoch(): void {
    this.traffic.onEpoch();
  }

  stop(): void {
    this.traffic.stop();
  }

  /** Compares a verified message from any source with earlier messages, and returns the irregularities found. */
  observe(message: Verified): readonly Irregularity[] {
    const irregularities = this.observeStatement(signedStatement(message));
    this.read(message);
    return irregularities;
  }

  private observeStatement(statement: SignedStatement): readonly Irregularity[] {
    const findings = this.witness.observe(statement);
    this.report(findings);
    return findings.filter((finding) => finding.kind === 'irregularity');
  }

  private report(findings: readonly Finding[]): void {
    for (const finding of findings) {
      if (finding.kind === 'proof') this.options.onProof(finding.evidence);
      else this.options.metrics.irregularities.inc(finding.code);
    }
  }

  private onChecked(outcome: Verified | Rejection): void {
    this.outcomes[isRejection(outcome) ? outcome.code : 'valid']++;
    if (!isRejection(outcome)) this.read(outcome);
  }

  private read(message: Verified): void {
    this.report(this.witness.read(message));
    if (message.kind === 'epochChange') this.options.follower.learn(message.change);
  }
}
