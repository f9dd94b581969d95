import type { CertifiedState } from '@concordat/client';
import {
  type EpochChainJson,
  certificateVerifier,
  Fields,
  genesisIn,
  must,
  provenCheckpoint,
  provenEpochs,
} from '@concordat/client/internal';
import { type AcrossEpochs, CertificateError, type VerifierPrimitives } from '@concordat/client/verify';
import { ExecutionFailure, type Ledger, sharedRootOf, stateTreeOf } from '@concordat/consensus';
import { nativeHash, verifierPrimitives } from '@concordat/crypto';
import { sharedStateModule } from '@concordat/modules';
import { Assembly, type Version } from '@concordat/page-tree';
import {
  checkCommitCertificate,
  type CheckpointCertificate,
  type Digest,
  type Epochs,
  type Genesis,
  LayoutError,
  type Sequence,
  swarmId,
} from '@concordat/protocol';
import { decodeDecision, type DecisionRecord } from '@concordat/records';
import { type StateView } from '@concordat/shared-state';
import { decodeInitialState, emptyLedger, genesisLedger, initialStateDigest } from './ledgers';

/** The first line of a snapshot file. */
export const SNAPSHOT_FORMAT = 'concordat.snapshot.v1';

/** The maximum size of the state outside its pages. That part can be verified only when it is complete. */
const STATE_BYTES_MAX = 2 ** 30;

/** Returns the fields of a snapshot's header. Throws a CertificateError if it has other fields. */
export const headerFields = (header: unknown): Fields =>
  new Fields(header, '', ['swarm_id', 'sequence', 'state_bytes', 'certified', 'genesis', 'epochs']);

/** The inputs that a verifier trusts. */
export interface SnapshotTrust extends Pick<AcrossEpochs, 'maxEpochAge' | 'pin'> {
  /** The id of the swarm. Without it, the snapshot is verified against the genesis that it contains. */
  readonly swarmId?: Digest;
}

/** A verified snapshot. */
export interface Snapshot {
  readonly genesis: Genesis;
  readonly swarmId: Digest;
  readonly chain: EpochChainJson;
  /** The checkpoint with which the snapshot starts, or null if it starts with the genesis. */
  readonly certified: CertifiedState | null;
  /** The last sequence. `logTime`, `state` and `pages` are those after this sequence. */
  readonly sequence: number;
  readonly logTime: number;
  readonly state: StateView;
  readonly pages: Version | undefined;
}

/**
 * Verifies a snapshot record by record, so that a file and a download need no buffer (Spec §7.12). The records are the
 * chunks of the state, the decisions after it, and its pages. Every method throws a CertificateError on invalid input.
 */
export class SnapshotVerifier {
  private readonly head: Pick<Snapshot, 'genesis' | 'swarmId' | 'chain' | 'certified' | 'sequence'>;
  private readonly primitives: VerifierPrimitives;
  private readonly epochs: Epochs;
  private readonly certificate: CheckpointCertificate | undefined;
  private readonly state: Uint8Array;
  private stateBytesRead = 0;
  private readonly decisions: DecisionRecord[] = [];
  private tree: Assembly | undefined;

  constructor(header: unknown, { swarmId: trusted, pin, ...bounds }: SnapshotTrust) {
    const fields = headerFields(header);
    const genesis = genesisIn(fields, 'genesis');
    const id = swarmId(nativeHash, genesis);
    must(id === fields.digest('swarm_id'), 'swarm_id does not match the genesis in the snapshot');
    must(id === (trusted ?? id), `it belongs to swarm ${genesis.swarm} (${id}), not to ${String(trusted)}`);
    const chain = fields.get('epochs') as EpochChainJson;
    const certified = fields.get('certified') as CertifiedState | null;
    this.head = { genesis, swarmId: id, chain, certified, sequence: fields.count('sequence') };
    this.primitives = verifierPrimitives(genesis.table.signatureScheme);
    this.epochs = provenEpochs(genesis, this.primitives, { chain, ...bounds });
    this.certificate = provenCheckpoint(certified, this.epochs, id, this.primitives);
    must(this.head.sequence >= this.base, 'sequence is lower than the sequence of the checkpoint');
    if (pin !== undefined) {
      provenEpochs(genesis, this.primitives, { epochs: this.epochs, pin });
      const { epoch } = this.epochs.at(this.base);
      must(
        epoch >= pin.epoch,
        `its state was certified in epoch ${epoch}, before the pinned epoch ${pin.epoch}: save it again after the next checkpoint, or pin epoch ${epoch} if its keys are safe`,
      );
    }
    const stateBytes = fields.count('state_bytes');
    must(stateBytes <= STATE_BYTES_MAX, `state_bytes exceeds the limit of ${STATE_BYTES_MAX}`);
    const hasState = certified !== null || genesis.predecessor !== undefined;
    must(hasState === stateBytes > 0, `state_bytes must ${hasState ? 'not ' : ''}be 0`);
    this.state = new Uint8Array(stateBytes);
  }

  /** True if no record is missing. */
  get isComplete(): boolean {
    return !this.lacksState && !this.lacksDecisions && this.tree?.isWhole !== false;
  }

  /** Verifies the next record. */
  add(record: Uint8Array): void {
    must(!this.isComplete, 'data follows its last record');
    decoding(() => {
      if (this.lacksState) this.addChunk(record);
      else if (this.lacksDecisions) this.addDecision(record);
      else must(typeof this.tree?.take(record) === 'number', 'a page does not belong to the certified state');
    });
  }

  /** Executes the decisions, and returns the snapshot. */
  finish(): Snapshot {
    must(this.isComplete, 'it is truncated');
    const ledger = decoding(() => this.replay());
    return {
      ...this.head,
      logTime: ledger.logTime,
      state: ledger.moduleView(sharedStateModule),
      pages: ledger.pages(),
    };
  }

  private get base(): Sequence {
    return this.certificate?.sequence ?? (0 as Sequence);
  }

  private get lacksState(): boolean {
    return this.stateBytesRead < this.state.length;
  }

  private get lacksDecisions(): boolean {
    return this.base + this.decisions.length < this.head.sequence;
  }

  private addChunk(chunk: Uint8Array): void {
    const { state, certificate, stateBytesRead } = this;
    must(chunk.length > 0 && stateBytesRead + chunk.length <= state.length, 'the state does not match state_bytes');
    state.set(chunk, stateBytesRead);
    this.stateBytesRead += chunk.length;
    if (this.lacksState) return;
    if (certificate === undefined)
      must(
        initialStateDigest(state) === this.head.genesis.predecessor?.initialState,
        'the state does not match the genesis',
      );
    else
      must(
        stateTreeOf(nativeHash, state).digest === certificate.content.stateDigest,
        'the state does not match its certificate',
      );
    const root = certificate === undefined ? decodeInitialState(state).root : sharedRootOf(state)?.pages;
    this.tree = root && new Assembly(nativeHash, root);
  }

  private addDecision(record: Uint8Array): void {
    const decision = decodeDecision(nativeHash, record);
    const expected = this.base + this.decisions.length + 1;
    must(decision.sequence === expected, `decision ${expected} is missing`);
    const committee = this.epochs.at(decision.sequence);
    const by = certificateVerifier(committee, this.head.swarmId, this.primitives);
    const failed = checkCommitCertificate(committee, nativeHash, decision.certificate, by);
    must(failed === undefined, `decision ${expected}: ${failed?.reason ?? ''}`);
    this.decisions.push(decision);
  }

  /** Executes the certified batches. The outcomes in the records are ignored, because no signature covers them. */
  private replay(): Ledger {
    let ledger = this.baseLedger();
    for (const { sequence, batch } of this.decisions) {
      const committee = this.epochs.at(sequence);
      if (committee.epoch !== ledger.committee.epoch) {
        const ended = ledger;
        ledger = ended.blank(committee);
        ledger.restore(ended.encode(), ended.pages());
      }
      // Otherwise the retired keys of an epoch could extend it, in a snapshot that omits the next epoch.
      must(ledger.boundary === 0 || sequence <= ledger.boundary, `decision ${sequence} is after the end of its epoch`);
      ledger.execute(sequence, batch);
      // A checkpoint removes expired clients, which affects later outcomes.
      if (sequence % committee.table.checkpointInterval === 0) ledger.checkpoint();
    }
    return ledger;
  }

  private baseLedger(): Ledger {
    const { epochs, state, head } = this;
    const ledger = emptyLedger(head.genesis, epochs, epochs.at(this.base));
    const pages = this.tree?.version();
    if (this.certificate !== undefined) ledger.restore(state, pages);
    else if (pages !== undefined)
      ledger.restore(genesisLedger(head.genesis, { ...decodeInitialState(state), pages }).encode(), pages);
    return ledger;
  }
}

function decoding<T>(decode: () => T): T {
  try {
    return decode();
  } catch (thrown) {
    if (thrown instanceof ExecutionFailure)
      throw new CertificateError(`${thrown.message}: verify it with the build that the members run`);
    throw thrown instanceof LayoutError ? new CertificateError(thrown.message) : thrown;
  }
}
