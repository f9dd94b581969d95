import { askMembers } from '@concordat/client';
import { EpochFollower } from '@concordat/client/internal';
import { type SwarmPart, type SwarmPrimitives, verifySwarmKey } from '@concordat/client/verify';
import { isBlsSignature, nativeHash, MessageVerifiers, verifierPrimitives } from '@concordat/crypto';
import { accusedStatement, type Evidence, evaluateProof, type EvidenceBasis } from '@concordat/evidence';
import { announce, type Bus } from '@concordat/nats';
import { type Digest, type Epochs, type Genesis, subjectsOf, swarmId } from '@concordat/protocol';
import { type EvidenceSource, LongWork, type ServiceHealth, type ServiceLogger } from '@concordat/service';
import { type BallotCheckOptions, checkBallotRecord, checkVote, type VoteInQuestion } from './checks/ballot-check';
import { checkCertificate } from './checks/certificate-check';
import { checkEvidence } from './checks/evidence-check';
import { checkMessage } from './checks/message-check';
import { SwarmKeyRegistry } from './checks/swarm-key-registry';
import { ThresholdShareCheck } from './checks/threshold-share-check';
import { type Verdict } from './checks/verdict';
import { type ValidatorMetrics } from './metrics';
import { BusWatch } from './watch/bus-watch';
import { Proofs } from './watch/proofs';
import { type ProofFolder } from './watch/proof-folder';

/** The dependencies of a Validator. The caller owns them and must close them. */
export interface ValidatorOptions {
  readonly genesis: Genesis;
  readonly nodeId: string;
  readonly bus: Bus;
  readonly folder: Pick<ProofFolder, 'read' | 'save' | 'drop'>;
  readonly metrics: ValidatorMetrics;
  readonly logger: Pick<ServiceLogger, 'info' | 'warn'>;
}

/**
 * Watches one swarm for contradictory messages, and answers validation requests. The validator has no key and no vote,
 * and cannot command members.
 */
export class Validator implements EvidenceSource {
  readonly swarmId: Digest;
  readonly epochs: Epochs;
  private readonly follower: EpochFollower;
  private readonly messageVerifiers: MessageVerifiers;
  private readonly watch: BusWatch;
  private readonly proofs: Proofs;
  private readonly swarmKeys: SwarmKeyRegistry;
  private readonly shareCheck: ThresholdShareCheck;
  private readonly ballotCheck: BallotCheckOptions;
  private readonly primitives: SwarmPrimitives;
  private readonly basis: EvidenceBasis;
  /** Proofs loaded from disk that could not be verified yet. They may refer to an epoch that is not known yet. */
  private unverified: readonly Uint8Array[] = [];

  constructor(private readonly options: ValidatorOptions) {
    const { genesis, bus, folder, metrics, logger } = options;
    const { swarm, table } = genesis;
    this.swarmId = swarmId(nativeHash, genesis);
    this.primitives = { ...verifierPrimitives(table.signatureScheme), verifySwarmSignature: isBlsSignature };
    this.basis = { swarmId: this.swarmId, hash: nativeHash, verify: this.primitives.verifySignature };
    const ask = askMembers(bus, swarm);
    this.follower = new EpochFollower({
      genesis,
      primitives: this.primitives,
      ask: (after) => ask('cluster.epochs', { after }),
      monotonicMs: () => performance.now(),
      onEpoch: () => {
        const { epoch } = this.epochs.newest;
        metrics.epoch.set(epoch);
        logger.info({ epoch, members: this.epochs.newest.n }, 'a new epoch has started');
        this.watch.onEpoch();
        this.retryUnverified();
      },
      onFailed: (reason) => logger.warn({ reason }, 'could not fetch new epochs'),
    });
    const { epochs } = this.follower;
    this.epochs = epochs;
    this.messageVerifiers = new MessageVerifiers(epochs, this.swarmId);
    this.proofs = new Proofs(folder);
    this.swarmKeys = new SwarmKeyRegistry(
      () => ask('cluster.key'),
      (certificate) => {
        const proof = verifySwarmKey(certificate, genesis, this.primitives, { epochs });
        return proof.holds ? proof : undefined;
      },
    );
    const { follower, messageVerifiers, primitives, swarmKeys } = this;
    const askForShares = (): Promise<unknown> => ask('cluster.shares');
    this.shareCheck = new ThresholdShareCheck({ genesis, primitives, follower, swarmKeys, askForShares });
    this.ballotCheck = { genesis, primitives, follower, longChecks: new LongWork() };
    this.watch = new BusWatch({
      swarm,
      follower,
      messageVerifiers,
      metrics,
      onProof: (evidence) => this.onProof(evidence),
    });
  }

  /** Subscribes to the broker, fetches the epochs, and loads the stored proofs. */
  async start(): Promise<void> {
    const { bus, folder, genesis } = this.options;
    this.watch.listen(bus);
    bus.subscribe(subjectsOf(genesis.swarm).allThreats, (bytes, subject) => {
      if (subject.endsWith('.evidence')) this.onReport(new Uint8Array(bytes));
    });
    await this.follower.catchUp();
    this.unverified = folder.read();
    this.retryUnverified();
  }

  /** Tells the detector of contradictions that the validator has missed some messages. */
  missed(): void {
    this.watch.missed();
  }

  stop(): void {
    this.watch.stop();
  }

  evidence(): readonly Evidence[] {
    return this.proofs.list().map(({ evidence }) => evidence);
  }

  /** Returns the connection status, and the newest known epoch with its members. */
  health(): ServiceHealth {
    const { epoch, table } = this.epochs.newest;
    const status = this.options.bus.status() === 'connected' ? 'healthy' : 'deaf';
    return { status, epoch, members: table.members.map(({ nodeId }) => nodeId) };
  }

  /** Returns how many messages between members have been verified since startup, and how many of those were valid. */
  checkedMessages(): { readonly all: number; readonly valid: number } {
    return this.watch.checked;
  }

  checkMessage(bytes: Uint8Array): Promise<Verdict> {
    const { follower, messageVerifiers, watch } = this;
    return checkMessage(bytes, { follower, messageVerifiers, observe: (message) => watch.observe(message) });
  }

  /** Verifies a certificate. `swarmKey` is the certificate of the swarm key that signed it, if the caller has one. */
  checkCertificate(certificate: object, swarmKey: unknown): Promise<Verdict> {
    const { follower, swarmKeys, primitives } = this;
    return checkCertificate(certificate, swarmKey, { genesis: this.options.genesis, follower, swarmKeys, primitives });
  }

  checkEvidence(proof: Uint8Array | object): Promise<Verdict> {
    const { follower, basis, primitives } = this;
    const { genesis } = this.options;
    const onProof = (evidence: Evidence): void => this.onProof(evidence);
    return checkEvidence(proof, { follower, basis, genesis, primitives, onProof });
  }

  checkBallotRecord(record: object): Promise<Verdict> {
    return checkBallotRecord(record, this.ballotCheck);
  }

  checkVote(vote: VoteInQuestion): Promise<Verdict> {
    return checkVote(vote, this.ballotCheck);
  }

  checkThresholdShare(part: SwarmPart): Promise<Verdict> {
    return this.shareCheck.check(part);
  }

  private retryUnverified(): void {
    this.unverified = this.unverified.filter((proof) => !this.onReport(proof));
  }

  /**
   * Verifies and stores a proof that another process published or that was loaded from disk. Returns true if it is
   * valid.
   */
  private onReport(proof: Uint8Array): boolean {
    const verdict = evaluateProof(this.basis, (epoch) => this.epochs.of(epoch), proof);
    if (verdict.holds) this.keep(verdict.evidence);
    return verdict.holds;
  }

  /** Stores a proof that this validator found, and publishes it if it is new. */
  private onProof(evidence: Evidence): void {
    const bytes = this.keep(evidence);
    if (bytes === undefined) return;
    const { bus, genesis, nodeId } = this.options;
    announce(bus, subjectsOf(genesis.swarm).threat(nodeId, 'evidence'), bytes);
  }

  private keep(evidence: Evidence): Uint8Array | undefined {
    const { metrics, logger } = this.options;
    const kept = this.proofs.add(evidence);
    if (kept === undefined) return undefined;
    metrics.detections.inc(evidence.kind);
    const { kind, epoch, view, sequence } = accusedStatement(evidence);
    const accused = this.epochs.of(epoch)?.member(evidence.accused)?.nodeId;
    const fields = { accused, kind: evidence.kind, message: kind, epoch, view, sequence, id: kept.id };
    logger.warn(fields, 'proof of misbehaviour');
    return kept.bytes;
  }
}
