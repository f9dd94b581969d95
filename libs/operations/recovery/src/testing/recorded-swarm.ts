import { writeFileSync } from 'node:fs';
import { certifiedState, epochChainToJson } from '@concordat/client/internal';
import { type Ledger } from '@concordat/consensus';
import { createClientSigner, createSigner, nativeHash as hash, signatureSuite } from '@concordat/crypto';
import { type Version } from '@concordat/page-tree';
import {
  type Batch,
  type Category,
  type CheckpointCertificate,
  checkpointDigest,
  createBatch,
  createEpochTable,
  type Digest,
  encodeSystemRequest,
  epoch,
  Epochs,
  type Genesis,
  genesisToJson,
  memberIndex,
  millis,
  nodeId,
  NULL_DIGEST,
  operationBytes,
  sequence,
  swarmId,
  type TableOptions,
  view,
  type VoteSignature,
  ZERO_DIGEST,
} from '@concordat/protocol';
import { encodeDecision } from '@concordat/records';
import { encodeStateRequest, type StateOperation } from '@concordat/shared-state';
import { emptyLedger, encodeInitialState, genesisLedger } from '../ledgers';
import { snapshotHead, snapshotRecords } from '../snapshot-file';
import { type Snapshot } from '../snapshot-verifier';
import { initialStateFor, predecessorOf } from '../successor';

const suite = signatureSuite('ed25519');

/** The unverified content of a snapshot file. */
export interface SnapshotParts {
  readonly header: Record<string, unknown>;
  readonly records: readonly Uint8Array[];
}

interface Base {
  readonly bytes: Uint8Array;
  readonly pages: Version | undefined;
  readonly certificate?: CheckpointCertificate;
}

/** Writes a snapshot file, and returns its path. */
export function writeSnapshot(file: string, { header, records }: SnapshotParts): string {
  writeFileSync(file, Buffer.concat([snapshotHead(header), snapshotRecords(records)]));
  return file;
}

/** A ledger whose four members certify every decision, and a checkpoint every four sequences. */
export class RecordedSwarm {
  readonly genesis: Genesis;
  readonly id: Digest;
  readonly epochs: Epochs;
  ledger: Ledger;
  time = 1_700_000_000_000;
  /** The number of members that sign the next certificates. */
  signers = 3;
  private readonly keys = [0, 1, 2, 3].map(() => suite.generate());
  private readonly operator = suite.generate();
  private readonly bases = new Map<number, Base>();
  private readonly decisions: Uint8Array[] = [];

  /** Creates a swarm. With `from`, it is a successor that starts a minute after that snapshot. */
  constructor({ operators = [], ...options }: Partial<TableOptions> = {}, from?: Snapshot) {
    const members = this.keys.map(({ publicKey }, index) => ({ nodeId: nodeId(`n${index}`), publicKey }));
    const table = createEpochTable({
      members,
      checkpointInterval: 4,
      operators: [...operators, this.operator.publicKey],
      ...options,
    });
    if (from !== undefined) this.time = from.logTime + 60_000;
    const predecessor = from && predecessorOf(from, this.time);
    this.genesis = { swarm: 'recorded', random: ZERO_DIGEST, table, ...(predecessor && { predecessor }) };
    this.id = swarmId(hash, this.genesis);
    this.epochs = new Epochs(hash, table);
    this.ledger = emptyLedger(this.genesis, this.epochs, this.epochs.newest);
    if (from === undefined || predecessor === undefined) return;
    const initial = initialStateFor(predecessor, from);
    this.ledger.restore(genesisLedger(this.genesis, initial).encode(), initial.pages);
    this.bases.set(0, { bytes: encodeInitialState(initial), pages: initial.pages });
  }

  /** Decides `count` sequences. In each, a new client writes the key `key-SEQUENCE`. */
  put(count: number, value = 'value'): this {
    for (let done = 0; done < count; done++)
      this.decide(
        this.batchOf('state', encodeStateRequest({ op: 'put', key: `key-${this.ledger.executed + 1}`, value })),
      );
    return this;
  }

  /** Decides one request of the operator. */
  operate(request: StateOperation): this {
    this.decide(this.batchOf('state', encodeStateRequest(request), this.operator, this.ledger.executed + 1));
    return this;
  }

  /** Decides a membership change, and the remaining sequences of the epoch. */
  endEpoch(): this {
    const operation = {
      kind: 'reputation',
      nonce: this.ledger.executed + 1,
      node_id: 'n0',
      behavior_score: 0.5,
      reason: '',
    } as const;
    const { publicKey, privateKey } = this.operator;
    const approvals = [{ publicKey, signature: suite.sign(privateKey, operationBytes(this.id, operation)) }];
    this.decide(this.batchOf('system', encodeSystemRequest({ operation, approvals })));
    while (this.ledger.executed < this.ledger.boundary) this.decide(undefined);
    return this;
  }

  /** Continues in the next epoch, after `endEpoch`. */
  beginEpoch(): this {
    const { ledger, epochs } = this;
    const certificate = this.bases.get(ledger.executed)?.certificate;
    if (certificate === undefined || ledger.nextTable === undefined) throw new Error('the epoch has not ended');
    epochs.add({ certificate, table: ledger.nextTable });
    this.ledger = ledger.blank(epochs.newest);
    this.ledger.restore(ledger.encode(), ledger.pages());
    return this;
  }

  /** Returns the snapshot that starts with the checkpoint at `base`, or with the genesis. */
  snapshot(base = 0): SnapshotParts {
    const { bytes, pages, certificate } = this.bases.get(base) ?? {};
    const header = {
      swarm_id: this.id,
      sequence: this.ledger.executed,
      state_bytes: bytes?.length ?? 0,
      certified: certificate === undefined ? null : certifiedState(this.epochs, certificate),
      genesis: genesisToJson(this.genesis),
      epochs: epochChainToJson(this.epochs, this.id, epoch(0), Infinity),
    };
    const nodes = pages?.nodes ?? [];
    return {
      header,
      records: [...(bytes ? [bytes] : []), ...this.decisions.slice(base), ...nodes.map((node) => node.bytes)],
    };
  }

  private batchOf(category: Category, value: Uint8Array, { privateKey } = suite.generate(), nonce = 1): Batch {
    const client = createClientSigner({ suite, privateKey, hash, swarmId: this.id });
    const request = {
      value,
      category,
      priority: 'critical',
      proposer: '',
      metadata: new Uint8Array(0),
      expiresAt: millis(this.time + 1000),
    } as const;
    return createBatch(hash, millis(this.time), [
      client.signEnvelope({ firstNonce: BigInt(nonce), requests: [request] }),
    ]);
  }

  private decide(batch: Batch | undefined): void {
    const { ledger } = this;
    const slot = { view: view(0), sequence: sequence(ledger.executed + 1) };
    const { outcomes, logTime } = ledger.execute(slot.sequence, batch);
    const digest = batch?.digest ?? NULL_DIGEST;
    const certificate = { ...slot, digest, signatures: this.sign('commit', digest) };
    this.decisions.push(
      encodeDecision({ ...slot, logTime, batch, certificate, outcomes, durationsMs: batch ? [0] : [] }),
    );
    if (slot.sequence % 4 !== 0) return;
    const { content, tree } = ledger.checkpoint();
    const signatures = this.sign('checkpoint', checkpointDigest(hash, slot.sequence, content));
    this.bases.set(slot.sequence, {
      bytes: tree.state,
      pages: ledger.pages(),
      certificate: { sequence: slot.sequence, content, signatures },
    });
  }

  private sign(kind: 'commit' | 'checkpoint', digest: Digest): VoteSignature[] {
    const { committee, executed } = this.ledger;
    const domain = { swarmId: this.id, tableHash: committee.hash };
    return this.keys.slice(0, this.signers).map(({ privateKey }, index) => {
      const statement = {
        kind,
        epoch: committee.epoch,
        view: view(0),
        sequence: executed,
        digest,
        sender: memberIndex(index),
      };
      return {
        sender: statement.sender,
        signature: createSigner({ suite, privateKey, hash, domain }).signStatement(statement),
      };
    });
  }
}
