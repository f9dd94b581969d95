import type { QuorumCertificate, TimeoutCertificate } from '../certificates/linear-certificates';
import { asciiBytes, concatBytes, equalBytes } from '../bytes';
import { blockDigest, type BlockReference } from '../log/block';
import {
  chainHeaders,
  checkpointDigest,
  type CheckpointCertificate,
  type CheckpointContent,
  type CommitCertificate,
  type PreparedCertificate,
} from '../certificates/certificates';
import type { WireLimits } from '../messages/wire-limits';
import { Committee } from '../epochs/committee';
import { BLS_SIGNATURE_BYTES, needsBlsKeys, type BlsKey, type EngineName } from '../epochs/epoch-table';
import { Epochs } from '../epochs/epochs';
import { createEpochTable, swarmId, type Genesis, type TableOptions } from '../epochs/genesis';
import { portableHash } from '../portable-hash';
import { digestOfBytes, NULL_DIGEST, ZERO_DIGEST } from '../hash';
import { epoch, memberIndex, millis, nodeId, OBSERVER, sequence, view, type Digest, type MemberIndex } from '../ids';
import { wireLimits } from '../limits';
import type { MessageKind, Signed, Statement } from '../messages/messages';
import { rootOf, timeoutDigest } from '../certificates/quorum-certificates';
import { encodeEnvelopeBody, envelopeBodyHash, assembleEnvelope, type Envelope, type Signer } from '../log/envelope';
import { type Request } from '../log/request';
import { signMessage, type Draft } from '../messages/sign-message';
import type {
  AggregateSignature,
  QuorumSignatures,
  SharedStatement,
  VoteSignature,
} from '../certificates/quorum-signatures';
import { envelopeSigningBytes, sharedStatementBytes, statementBytes, type SigningDomain } from '../messages/statement';
import type { ValidityContext } from '../messages/validity';

/** A set of keys, identified by their owners' names. */
export interface KeyRing {
  publicKey(name: string): Uint8Array;
  sign(name: string, bytes: Uint8Array): Uint8Array;
  verify(publicKey: Uint8Array, bytes: Uint8Array, signature: Uint8Array): boolean;
}

const toySignature = (publicKey: Uint8Array, bytes: Uint8Array): Uint8Array =>
  concatBytes(portableHash(concatBytes(publicKey, bytes)), portableHash(concatBytes(bytes, publicKey)));

/**
 * Fast fake keys with the sizes of Ed25519. A "signature" is a hash of the public key and the bytes, so it is not
 * secure.
 */
export const toyKeys: KeyRing = {
  publicKey: (name) => portableHash(asciiBytes(`key of ${name}`)),
  sign: (name, bytes) => toySignature(toyKeys.publicKey(name), bytes),
  verify: (publicKey, bytes, signature) => equalBytes(toySignature(publicKey, bytes), signature),
};

/** Returns a fake 96-byte signature share: a hash of the public key and the bytes. */
export const toyShare = (publicKey: Uint8Array, bytes: Uint8Array): Uint8Array =>
  concatBytes(...[1, 2, 3].map((part) => portableHash(Uint8Array.of(part), publicKey, bytes)));

/** Aggregates fake shares with XOR, so that their order does not matter. */
export const toySum = (shares: readonly Uint8Array[]): Uint8Array =>
  shares.reduce((sum, share) => sum.map((byte, at) => byte ^ (share[at] ?? 0)), new Uint8Array(BLS_SIGNATURE_BYTES));

/** Returns a fake BLS key derived from a name. */
const toyBlsKey = (name: string): BlsKey => ({
  publicKey: concatBytes(portableHash(asciiBytes(`bls key of ${name}`)), new Uint8Array(16)),
  possession: new Uint8Array(BLS_SIGNATURE_BYTES).fill(1),
});

/** A set of BLS keys, identified by their owners' names. */
export interface BlsRing {
  key(name: string): BlsKey;
  sign(name: string, bytes: Uint8Array): Uint8Array;
  sum(signatures: readonly Uint8Array[]): Uint8Array;
}

/** Fake BLS keys, which are as insecure as `toyKeys`. */
const toyBls: BlsRing = {
  key: toyBlsKey,
  sign: (name, bytes) => toyShare(toyBlsKey(name).publicKey, bytes),
  sum: toySum,
};

/** Returns a digest derived from the text. */
export const someDigest = (text: string): Digest => digestOfBytes(portableHash(asciiBytes(text)));

/** Returns a request whose value is the text as JSON. */
export const someRequest = (text: string, change: Partial<Request> = {}): Request => ({
  value: asciiBytes(JSON.stringify(text)),
  category: 'general',
  priority: 'normal',
  proposer: '',
  metadata: new Uint8Array(0),
  expiresAt: millis(1_800_000_060_000),
  ...change,
});

/** The fields of a statement other than its kind and sender. */
export interface Slot {
  readonly view: number;
  readonly sequence: number;
  readonly digest: Digest;
}

/** A reference to a block by its view and digest. */
export interface Named {
  readonly view: number;
  readonly digest: Digest;
}

/** Returns the names of the members in a swarm of n. */
export const memberNames = (n: number): string[] => Array.from({ length: n }, (_, index) => `n${String(index)}`);

/** A swarm whose private keys are all available to the test. */
export interface TestSwarm {
  readonly genesis: Genesis;
  readonly committee: Committee;
  readonly id: Digest;
  readonly domain: SigningDomain;
  readonly limits: WireLimits;
  readonly context: ValidityContext;
  statement(kind: MessageKind, sender: number, slot: Slot): Statement;
  /** Signs a statement with its sender's key. */
  sign(statement: Statement): Uint8Array;
  /** Returns a member's share of an aggregate signature. */
  share(sender: number, statement: SharedStatement): Uint8Array;
  signMessage(sender: number, draft: Draft): Signed;
  /** Returns an envelope signed by the member's gateway. */
  gatewayEnvelope(member: number, firstNonce: bigint, requests: readonly Request[]): Envelope;
  /** Returns an envelope signed by the named client. */
  clientEnvelope(name: string, firstNonce: bigint, requests: readonly Request[]): Envelope;
  votes(kind: MessageKind, slot: Slot, senders: readonly number[]): VoteSignature[];
  aggregate(kind: MessageKind, slot: Slot, senders: readonly number[]): AggregateSignature;
  commitCertificate(slot: Slot, senders: readonly number[]): CommitCertificate;
  /** Returns a prepared certificate with PREPAREs from `senders` and the leader's PRE-PREPARE. */
  preparedCertificate(slot: Slot, senders: readonly number[]): PreparedCertificate;
  checkpointCertificate(at: number, content: CheckpointContent, senders: readonly number[]): CheckpointCertificate;
  /** The parent of the epoch's first block. */
  readonly root: BlockReference;
  /** Returns a quorum certificate with the senders' votes for the block. */
  quorumCertificate(block: Slot, senders: readonly number[]): QuorumCertificate;
  /**
   * Returns a timeout certificate. `named` pairs each sender with the highest certified block that the sender reports.
   */
  timeoutCertificate(inView: number, named: readonly (readonly [sender: number, highest: Named])[]): TimeoutCertificate;
  /**
   * Returns a HotStuff commit certificate for the block in `slot`. The certificate contains a chain of later blocks,
   * and votes for the last block of that chain. By default the chain has two blocks, both with the null batch.
   */
  chainCertificate(slot: Slot, senders: readonly number[], chain?: ChainOptions): CommitCertificate;
}

/** The options for the chain of a commit certificate. */
interface ChainOptions {
  readonly parent?: Named;
  readonly above?: readonly { readonly view: number; readonly batch: Digest }[];
}

/** Returns checkpoint content for a swarm without a pending epoch change. */
export const someContent = (text: string): CheckpointContent => ({
  stateDigest: someDigest(text),
  boundary: sequence(0),
  nextTableHash: ZERO_DIGEST,
});

/** The options for a test swarm. */
export interface TestSwarmOptions {
  /** The consensus engine. Default: PBFT. */
  readonly engine?: EngineName;
  readonly keys?: KeyRing;
  readonly bls?: BlsRing;
  readonly n?: number;
  readonly name?: string;
  readonly random?: Digest;
  /** One weight per member. If set, voting is weighted. */
  readonly weights?: readonly number[];
  readonly table?: Partial<Omit<TableOptions, 'members'>>;
  readonly epoch?: number;
  readonly baseSequence?: number;
  /** The indexes of the isolated members. */
  readonly isolated?: readonly number[];
}

/** Creates a swarm of members n0, n1, ... Defaults: 4 members, checkpoint interval 8, and window size 16. */
export function createSwarm(options: TestSwarmOptions = {}): TestSwarm {
  const { keys = toyKeys, bls = toyBls, weights, n = weights?.length ?? 4 } = options;
  const names = memberNames(n);
  const withBlsKeys = needsBlsKeys({ certificateForm: 'signature-list', thresholdKey: false, ...options.table });
  const first = createEpochTable({
    protocol: 1,
    checkpointInterval: 8,
    windowSize: 16,
    weightedVoting: weights !== undefined,
    members: names.map((name, index) => ({
      nodeId: nodeId(name),
      publicKey: keys.publicKey(name),
      weight: weights?.[index] ?? 1,
      ...(withBlsKeys ? { bls: bls.key(name) } : {}),
    })),
    ...(options.engine === undefined ? {} : { engine: options.engine }),
    ...options.table,
  });
  const table = {
    ...first,
    epoch: epoch(options.epoch ?? 0),
    baseSequence: sequence(options.baseSequence ?? 0),
    members: first.members.map((member, index) => ({
      ...member,
      isolated: options.isolated?.includes(index) ?? false,
    })),
  };
  const genesis: Genesis = { swarm: options.name ?? 'test', random: options.random ?? someDigest('random'), table };
  const committee = new Committee(table, portableHash);
  const id = swarmId(portableHash, genesis);
  const domain: SigningDomain = { swarmId: id, tableHash: committee.hash };
  const nameOf = (sender: MemberIndex): string => `n${String(sender)}`;

  const sign = (statement: Statement): Uint8Array =>
    keys.sign(nameOf(statement.sender), statementBytes(domain, statement));
  const statement = (kind: MessageKind, sender: number, slot: Slot): Statement => ({
    kind,
    epoch: table.epoch,
    view: view(slot.view),
    sequence: sequence(slot.sequence),
    digest: slot.digest,
    sender: memberIndex(sender),
  });
  const votes = (kind: MessageKind, slot: Slot, senders: readonly number[]): VoteSignature[] =>
    senders.map((sender) => ({ sender: memberIndex(sender), signature: sign(statement(kind, sender, slot)) }));
  const share = (sender: number, statement: SharedStatement): Uint8Array =>
    bls.sign(nameOf(memberIndex(sender)), sharedStatementBytes(domain, statement));
  const aggregate = (kind: MessageKind, slot: Slot, senders: readonly number[]): AggregateSignature => {
    const { sender: _, ...said } = statement(kind, 0, slot);
    return { signers: senders.map(memberIndex), signature: bls.sum(senders.map((sender) => share(sender, said))) };
  };
  const quorum = (kind: MessageKind, slot: Slot, senders: readonly number[]): QuorumSignatures =>
    table.certificateForm === 'bls-aggregate' ? aggregate(kind, slot, senders) : votes(kind, slot, senders);
  const envelope = (signer: Signer, name: string, firstNonce: bigint, requests: readonly Request[]): Envelope => {
    const body = { signer, firstNonce, requests };
    const bytes = encodeEnvelopeBody(body);
    const signature = keys.sign(name, envelopeSigningBytes(id, envelopeBodyHash(portableHash, bytes)));
    return assembleEnvelope(portableHash, body, bytes, signature);
  };
  const branded = (slot: Slot): Pick<Statement, 'view' | 'sequence' | 'digest'> => ({
    view: view(slot.view),
    sequence: sequence(slot.sequence),
    digest: slot.digest,
  });

  return {
    genesis,
    committee,
    id,
    domain,
    limits: wireLimits(table),
    context: {
      committee,
      epochs: new Epochs(portableHash, table),
      hash: portableHash,
      verifyStatement(statement, signature) {
        const member = committee.member(statement.sender);
        return member !== undefined && keys.verify(member.publicKey, statementBytes(domain, statement), signature);
      },
      verifyAggregate: (statement, { signers, signature }) =>
        statement.epoch === table.epoch &&
        equalBytes(signature, bls.sum(signers.map((signer) => share(signer, statement)))),
      verifyEnvelope({ signer, bodyHash, signature }) {
        const publicKey =
          signer.kind === 'client'
            ? signer.publicKey
            : table.members.find((member) => member.nodeId === signer.nodeId)?.publicKey;
        return publicKey !== undefined && keys.verify(publicKey, envelopeSigningBytes(id, bodyHash), signature);
      },
    },
    statement,
    sign,
    share,
    signMessage(sender, draft) {
      const signer = {
        hash: portableHash,
        epoch: table.epoch,
        sender: memberIndex(sender),
        sign,
        nextNumber: () => (sender === OBSERVER ? 0n : 7n),
      };
      const aggregated = table.certificateForm === 'bls-aggregate';
      return signMessage(aggregated ? { ...signer, share: (statement) => share(sender, statement) } : signer, draft);
    },
    gatewayEnvelope: (member, firstNonce, requests) =>
      envelope(
        { kind: 'gateway', nodeId: nodeId(`n${String(member)}`), acceptedView: view(0) },
        `n${String(member)}`,
        firstNonce,
        requests,
      ),
    clientEnvelope: (name, firstNonce, requests) =>
      envelope({ kind: 'client', publicKey: keys.publicKey(name) }, name, firstNonce, requests),
    votes,
    aggregate,
    commitCertificate: (slot, senders) => ({ ...branded(slot), signatures: quorum('commit', slot, senders) }),
    preparedCertificate: (slot, senders) => ({
      ...branded(slot),
      leaderSignature: sign(statement('prePrepare', committee.leaderOf(view(slot.view)), slot)),
      signatures: votes('prepare', slot, senders),
    }),
    checkpointCertificate(at, content, senders) {
      const digest = checkpointDigest(portableHash, sequence(at), content);
      return {
        sequence: sequence(at),
        content,
        signatures: quorum('checkpoint', { view: 0, sequence: at, digest }, senders),
      };
    },
    root: { view: rootOf(portableHash, committee).view, digest: rootOf(portableHash, committee).digest },
    quorumCertificate: (block, senders) => ({ ...branded(block), signatures: quorum('vote', block, senders) }),
    timeoutCertificate: (inView, named) => ({
      view: view(inView),
      timeouts: named.map(([sender, { view: highestView, digest }]) => {
        const highest = { view: view(highestView), digest };
        const said = { view: inView, sequence: 0, digest: timeoutDigest(portableHash, highest) };
        return { sender: memberIndex(sender), highest, signature: sign(statement('timeout', sender, said)) };
      }),
    }),
    chainCertificate(slot, senders, options = {}) {
      const { parent = { view: slot.view - 1, digest: someDigest('parent') } } = options;
      const { above = [1, 2].map((more) => ({ view: slot.view + more, batch: NULL_DIGEST })) } = options;
      const chain = {
        parent: { view: view(parent.view), digest: parent.digest },
        above: above.map(({ view: inView, batch }) => ({ view: view(inView), batch })),
      };
      const decided = { ...branded(slot), signatures: [], chain };
      const last = chainHeaders(portableHash, decided, chain).at(-1);
      if (last === undefined) throw new RangeError('a chain has blocks');
      const voted = { view: last.view, sequence: last.sequence, digest: blockDigest(portableHash, last) };
      return { ...decided, signatures: quorum('vote', voted, senders) };
    },
  };
}
