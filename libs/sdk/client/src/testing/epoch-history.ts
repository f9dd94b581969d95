import { createClientSigner, createSigner, nativeHash, signatureSuite } from '@concordat/crypto';
import {
  checkpointDigest,
  Committee,
  createBatch,
  createEpochTable,
  digest,
  epoch,
  Epochs,
  memberIndex,
  millis,
  nodeId,
  PROTOCOL_VERSION,
  sequence,
  swarmId,
  view,
  type CheckpointContent,
  type Digest,
  type Envelope,
  type EpochChange,
  type EpochTable,
  type Genesis,
  type Member,
  type Statement,
  type VoteSignature,
} from '@concordat/protocol';
import { buildDecisionCertificate } from '../decisions/decision-certificate';
import type { DecisionCertificate } from '../decisions/decision-format';
import { epochChainToJson, type EpochChainJson } from '../epochs/epoch-chain-format';

const suite = signatureSuite('ed25519');
type KeyPair = ReturnType<typeof suite.generate>;

/** The options for building a decision certificate. */
export interface DecisionOptions {
  readonly at?: number;
  readonly signers?: readonly number[];
  /** The epoch whose keys sign the certificate. Default: the decision's epoch. */
  readonly keysOf?: number;
  /** The decided envelope. Default: a request from a new client. */
  readonly envelope?: Envelope;
}

const BOUNDARIES = [0, 32, 64, 96];

/**
 * A swarm with four epochs, whose private keys are all available. n1 rotates its key in epoch 1, n4 joins in epoch 2,
 * and n3 is isolated in epoch 3. The epoch boundaries are at sequences 32, 64 and 96.
 */
export class EpochHistory {
  readonly genesis: Genesis;
  readonly swarmId: Digest;
  readonly epochs: Epochs;
  readonly tables: readonly EpochTable[];
  private readonly privateKeys = new Map<string, KeyPair['privateKey']>();

  /** The swarm is founded with `protocol`, and has `laterProtocol` from `laterEpoch` on. */
  constructor(seed = 'a', protocol = PROTOCOL_VERSION, laterProtocol = protocol, laterEpoch = 1) {
    const first = createEpochTable({
      protocol,
      checkpointInterval: 8,
      members: [0, 1, 2, 3].map((index) => ({ nodeId: nodeId(`n${String(index)}`), publicKey: this.newKey() })),
    });
    const grown = [
      first.members,
      first.members.map((member, index) => (index === 1 ? { ...member, publicKey: this.newKey() } : member)),
    ];
    const joined: Member = {
      nodeId: nodeId('n4'),
      publicKey: this.newKey(),
      weight: 1,
      reputation: 700_000,
      isolated: false,
      capabilities: ['plan'],
      protocol,
    };
    grown.push([...(grown[1] ?? []), joined]);
    grown.push((grown[2] ?? []).map((member, index) => ({ ...member, isolated: index === 3 })));
    this.tables = grown.map((members, index) => ({
      ...first,
      members: index < laterEpoch ? members : members.map((member) => ({ ...member, protocol: laterProtocol })),
      epoch: epoch(index),
      baseSequence: sequence(BOUNDARIES[index] ?? 0),
    }));
    this.genesis = { swarm: 'test', random: digest(seed.repeat(64)), table: first };
    this.swarmId = swarmId(nativeHash, this.genesis);
    this.epochs = new Epochs(nativeHash, first);
    for (const table of this.tables.slice(1)) this.epochs.add(this.change(table));
  }

  /** Generates a key pair, stores the private key, and returns the public key. */
  newKey(): Uint8Array {
    const pair = suite.generate();
    this.privateKeys.set(pair.publicKey.join(), pair.privateKey);
    return pair.publicKey;
  }

  /** Returns the committee of an epoch. */
  committee(of: number): Committee {
    const table = this.tables[of] ?? this.epochs.of(epoch(of))?.table;
    if (table === undefined) throw new RangeError(`no epoch ${String(of)}`);
    return new Committee(table, nativeHash);
  }

  /** Signs a statement for the committee's epoch. The key may be any stored key, even one from another epoch. */
  sign(statement: Statement, committee: Committee, publicKey: Uint8Array): Uint8Array {
    const privateKey = this.privateKeys.get(publicKey.join());
    if (privateKey === undefined) throw new RangeError('a key that is not known here');
    const domain = { swarmId: this.swarmId, tableHash: committee.hash };
    return createSigner({ suite, privateKey, hash: nativeHash, domain }).signStatement(statement);
  }

  /** Signs arbitrary bytes with a member's key in epoch `of`. */
  signBytes(of: number, member: number, bytes: Uint8Array): Uint8Array {
    const publicKey = this.committee(of).member(memberIndex(member))?.publicKey;
    const privateKey = publicKey && this.privateKeys.get(publicKey.join());
    if (privateKey === undefined) throw new RangeError('a key that is not known here');
    return suite.sign(privateKey, bytes);
  }

  /**
   * Returns a certified change from the previous epoch to `table`, without validating the table. By default, a quorum
   * of members signs with their own keys.
   */
  change(
    table: EpochTable,
    { signers = [0, 1, 2, ...(table.epoch > 2 ? [4] : [])], keys = {}, content = {} }: ChangeOptions = {},
  ): EpochChange {
    const ended = this.committee(table.epoch - 1);
    const at = table.baseSequence;
    const said: CheckpointContent = {
      stateDigest: digest('5'.repeat(64)),
      boundary: at,
      nextTableHash: new Committee(table, nativeHash).hash,
      ...content,
    };
    const about = {
      kind: 'checkpoint',
      epoch: ended.epoch,
      view: view(0),
      sequence: at,
      digest: checkpointDigest(nativeHash, at, said),
    } as const;
    const signatures = signers.map((index): VoteSignature => {
      const sender = memberIndex(index);
      const key = keys[index] ?? ended.member(sender)?.publicKey ?? new Uint8Array(0);
      return { sender, signature: this.sign({ ...about, sender }, ended, key) };
    });
    return { table, certificate: { sequence: at, content: said, signatures } };
  }

  /** Returns the chain of changes after an epoch. */
  chain(after = 0, max = 100): EpochChainJson {
    return epochChainToJson(this.epochs, this.swarmId, epoch(after), max);
  }

  /**
   * Returns the certificate for a client's request that was decided in epoch `of`, by default at the epoch's first
   * sequence.
   */
  decision(
    of: number,
    {
      at = (BOUNDARIES[of] ?? 0) + 1,
      signers = [0, 1, 2, ...(of > 1 ? [4] : [])],
      keysOf = of,
      envelope,
    }: DecisionOptions = {},
  ): DecisionCertificate {
    const committee = this.committee(of);
    const { privateKey } = suite.generate();
    const client = createClientSigner({ suite, privateKey, hash: nativeHash, swarmId: this.swarmId });
    const value = new TextEncoder().encode(`{"epoch":${String(of)}}`);
    const request = {
      value,
      category: 'general',
      priority: 'normal',
      proposer: '',
      metadata: new Uint8Array(0),
      expiresAt: millis(1_800_000_000_000),
    } as const;
    const batch = createBatch(nativeHash, millis(1_700_000_000_000), [
      envelope ?? client.signEnvelope({ firstNonce: 1n, requests: [request] }),
      client.signEnvelope({ firstNonce: 2n, requests: [request] }),
    ]);
    const statement = {
      kind: 'commit',
      epoch: committee.epoch,
      view: view(2),
      sequence: sequence(at),
      digest: batch.digest,
    } as const;
    const signatures = signers.map((index): VoteSignature => {
      const sender = memberIndex(index);
      const key = this.committee(keysOf).member(sender)?.publicKey ?? new Uint8Array(0);
      return { sender, signature: this.sign({ ...statement, sender }, committee, key) };
    });
    return buildDecisionCertificate({
      hash: nativeHash,
      committee,
      swarmId: this.swarmId,
      certificate: { view: statement.view, sequence: statement.sequence, digest: batch.digest, signatures },
      batch,
      envelopeIndex: 0,
      requestIndex: 0,
    });
  }
}

/** The options for building an epoch change. */
export interface ChangeOptions {
  readonly signers?: readonly number[];
  /** Keys that sign instead of the members' own keys, by member index. */
  readonly keys?: Readonly<Record<number, Uint8Array>>;
  readonly content?: Partial<CheckpointContent>;
}
