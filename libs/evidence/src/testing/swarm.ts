import {
  asciiBytes,
  concatBytes,
  createEpochTable,
  digest,
  epoch,
  Epochs,
  equalBytes,
  memberIndex,
  nodeId,
  portableHash,
  PROTOCOL_VERSION,
  purposeDigest,
  seal,
  sequence,
  statementBytes,
  view,
  ZERO_DIGEST,
  type Committee,
  type ContentOf,
  type Digest,
  type DraftOf,
  type EngineName,
  type MessageKind,
  type PreparedCertificate,
  type Signed,
  type Statement,
} from '@concordat/protocol';
import type { SignedStatement } from '../evidence';
import type { JudgingBasis } from '../judge';

/** The digest of what a letter stands for. */
export const digestOf = (letter: string): Digest => digest(letter.charCodeAt(0).toString(16).padStart(64, '0'));

/** Where something is said. */
export interface Place {
  readonly view?: number;
  readonly sequence?: number;
  /** What is said there, by a letter. */
  readonly says?: string;
  readonly epoch?: number;
}

/** What makes a TestSwarm different from others. */
export interface TestSwarmOptions {
  readonly engine?: EngineName;
  readonly n?: number;
  /** By default the newest. */
  readonly protocol?: number;
  /** Swarms of other names have other ids, and members with the same keys. */
  readonly name?: string;
}

/** No signature scheme: it only ties a key to what is said. Whoever knows the public key can sign. */
function toySignature(publicKey: Uint8Array, bytes: Uint8Array): Uint8Array {
  const half = portableHash(concatBytes(publicKey, bytes));
  return concatBytes(half, half);
}

/** A swarm with K = 8 and L = 16 whose members n0, n1, ... say what a test wants. */
export class TestSwarm {
  readonly epochs: Epochs;
  readonly id: Digest;

  constructor({ engine = 'pbft', n = 4, name = 'test', protocol = PROTOCOL_VERSION }: TestSwarmOptions = {}) {
    const members = Array.from({ length: n }, (_, index) => ({
      nodeId: nodeId(`n${String(index)}`),
      publicKey: portableHash(asciiBytes(`key ${String(index)}`)),
    }));
    const table = createEpochTable({ engine, members, protocol, checkpointInterval: 8, windowSize: 16 });
    this.epochs = new Epochs(portableHash, table);
    this.id = purposeDigest(portableHash, 'genesis', asciiBytes(name));
  }

  /** What its proofs are judged by. */
  get basis(): JudgingBasis {
    const verify: JudgingBasis['verify'] = (publicKey, bytes, signature) =>
      equalBytes(signature, toySignature(publicKey, bytes));
    return { swarmId: this.id, hash: portableHash, verify };
  }

  /** The committee of the newest epoch. */
  get committee(): Committee {
    return this.epochs.newest;
  }

  /** The next epoch begins after the sequence, with the same members. */
  changeEpoch(after: number): void {
    const { table } = this.committee;
    const baseSequence = sequence(after);
    const content = { stateDigest: ZERO_DIGEST, boundary: baseSequence, nextTableHash: ZERO_DIGEST };
    const next = { ...table, epoch: epoch(table.epoch + 1), baseSequence };
    this.epochs.add({ table: next, certificate: { sequence: baseSequence, content, signatures: [] } });
  }

  /** What a member signs. */
  say(kind: MessageKind, sender: number, place: Place = {}): SignedStatement {
    const statement: Statement = {
      kind,
      epoch: epoch(place.epoch ?? 0),
      view: view(place.view ?? 0),
      sequence: sequence(place.sequence ?? 0),
      digest: digestOf(place.says ?? 'A'),
      sender: memberIndex(sender),
    };
    return { statement, signature: this.sign(statement) };
  }

  /** A whole message of a member in the newest epoch. */
  seal<K extends MessageKind>(sender: number, draft: DraftOf<K>): Signed<ContentOf<K>> {
    const sign = (statement: Statement): Uint8Array => this.sign(statement);
    const { epoch: of } = this.committee;
    const sealer = { hash: portableHash, epoch: of, sender: memberIndex(sender), sign, nextNumber: () => 1n };
    return seal(sealer, draft) as Signed<ContentOf<K>>;
  }

  /** Prepared by all members, in the newest epoch. */
  prepared(at: { readonly view: number; readonly sequence: number; readonly says: string }): PreparedCertificate {
    const leader = this.committee.leaderOf(view(at.view));
    const others = this.committee.indexesInOrder.filter((member) => member !== leader);
    const place = { ...at, epoch: this.committee.epoch };
    return {
      view: view(at.view),
      sequence: sequence(at.sequence),
      digest: digestOf(at.says),
      leaderSignature: this.say('prePrepare', leader, place).signature,
      signatures: others.map((sender) => ({ sender, signature: this.say('prepare', sender, place).signature })),
    };
  }

  /** The signature of a statement's sender, by the table of its epoch. */
  sign(statement: Statement): Uint8Array {
    const committee = this.epochs.of(statement.epoch) ?? this.committee;
    const publicKey = committee.member(statement.sender)?.publicKey ?? new Uint8Array(0);
    return toySignature(publicKey, statementBytes({ swarmId: this.id, tableHash: committee.hash }, statement));
  }
}
