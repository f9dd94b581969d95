import {
  blsKeyOf,
  createClientSigner,
  createShareAdder,
  createShareSigner,
  createSigner,
  fastestEd25519,
  nativeHash,
  signatureSuite,
  verifierPrimitives,
} from '@concordat/crypto';
import {
  blockDigest,
  chainHeaders,
  Committee,
  createBatch,
  createEpochTable,
  digest,
  epoch,
  memberIndex,
  millis,
  nodeId,
  NULL_DIGEST,
  sequence,
  swarmId,
  view,
  type AggregateSignature,
  type Batch,
  type Category,
  type CertificateForm,
  type CommitCertificate,
  type CommitChain,
  type Digest,
  type EngineName,
  type Envelope,
  type Genesis,
  type QuorumSignatures,
  type Request,
  type Sequence,
  type SharedStatement,
  type View,
  type VoteSignature,
} from '@concordat/protocol';
import { buildDecisionCertificate } from '../decisions/decision-certificate';
import type { DecisionCertificate } from '../decisions/decision-format';
import type { VerifierPrimitives } from '../verifier';

const utf8 = new TextEncoder();
const suite = signatureSuite('ed25519');

/**
 * A cache of signature verification results. It speeds up tests that verify many variants of one certificate, because
 * the variants share most of their signatures.
 */
const verdicts = new Map<string, boolean>();

/** The verification primitives, with cached signature checks. */
export const primitives: VerifierPrimitives = {
  ...verifierPrimitives('ed25519'),
  verifySignature: (key, message, signature) => {
    const asked = [key, message, signature].map((bytes) => bytes.toHex()).join(' ');
    return verdicts.getOrInsertComputed(asked, () => fastestEd25519().verify(key, message, signature));
  },
};

const request = (value: string, proposer = '', category: Category = 'strategy_change'): Request => ({
  value: utf8.encode(value),
  category,
  priority: 'high',
  proposer,
  metadata: proposer === '' ? new Uint8Array(0) : utf8.encode('{"why":"test"}'),
  expiresAt: millis(1_800_000_000_000),
});

/** The HotStuff blocks that extend the decided block. */
type Above = readonly { readonly view: number; readonly batch: Digest }[];

/** The options for building a decided batch. */
export interface DecidedOptions {
  readonly engine?: EngineName;
  /** The form of the certificate. Default: a list of signatures. */
  readonly certificateForm?: CertificateForm;
  /** For HotStuff, the blocks that extend the decided block. Default: two blocks with the null batch. */
  readonly above?: Above;
  readonly weights?: readonly number[];
  /** Indexes of the members whose COMMITs or votes are in the certificate. */
  readonly signers?: readonly number[];
  readonly seed?: string;
  /** The category of all requests. */
  readonly category?: Category;
  /** JSON text of the first request's value. */
  readonly value?: string;
  /** If set, the certificate is for the null batch, regardless of `batch`. */
  readonly isNull?: boolean;
}

interface Slot {
  readonly view: View;
  readonly sequence: Sequence;
  readonly digest: Digest;
}
/** A function that returns some members' signatures on a statement. */
type Signing = (statement: SharedStatement) => QuorumSignatures;

const committed = (slot: Slot, sign: Signing): CommitCertificate => ({
  ...slot,
  signatures: sign({ kind: 'commit', epoch: epoch(0), ...slot }),
});

const NOTHING_ABOVE: Above = [4, 5].map((own) => ({ view: own, batch: NULL_DIGEST }));

function chained(slot: Slot, sign: Signing, blocks: Above = NOTHING_ABOVE): CommitCertificate {
  const chain: CommitChain = {
    parent: { view: view(2), digest: digest('c'.repeat(64)) },
    above: blocks.map(({ view: own, batch }) => ({ view: view(own), batch })),
  };
  const last = chainHeaders(nativeHash, { ...slot, signatures: [] }, chain).at(-1);
  if (last === undefined) throw new Error('a chain has blocks');
  const voted = { view: last.view, sequence: last.sequence, digest: blockDigest(nativeHash, last) };
  return { ...slot, signatures: sign({ kind: 'vote', epoch: epoch(0), ...voted }), chain };
}

/**
 * A swarm with real keys that has decided one batch. The batch contains two requests from a gateway, one from a client,
 * and filler requests.
 */
export class Decided {
  readonly genesis: Genesis;
  readonly committee: Committee;
  readonly swarmId: Digest;
  readonly batch: Batch;
  readonly certificate: CommitCertificate;

  constructor(options: DecidedOptions = {}) {
    const { certificateForm = 'signature-list' } = options;
    const {
      engine = 'pbft',
      weights = [1, 1, 1, 1],
      signers = [0, 1, 3],
      seed = 'a',
      category,
      isNull = false,
      value = '{"action":"one"}',
    } = options;
    const keys = weights.map(() => suite.generate());
    const table = createEpochTable({
      protocol: 1,
      engine,
      certificateForm,
      members: keys.map(({ publicKey, privateKey }, i) => ({
        nodeId: nodeId(`n${String(i)}`),
        publicKey,
        weight: weights[i] ?? 1,
        ...(certificateForm === 'bls-aggregate' ? { bls: blsKeyOf(privateKey) } : {}),
      })),
      weightedVoting: weights.some((weight) => weight !== 1),
    });
    this.genesis = { swarm: 'test', random: digest(seed.repeat(64)), table };
    this.committee = new Committee(table, nativeHash);
    this.swarmId = swarmId(nativeHash, this.genesis);
    const domain = { swarmId: this.swarmId, tableHash: this.committee.hash };
    const pens = keys.map(({ privateKey }) => createSigner({ suite, privateKey, hash: nativeHash, domain }));
    const gateway = (firstNonce: bigint, ...values: readonly string[]): Envelope => {
      const signer = { kind: 'gateway', nodeId: nodeId('n2'), acceptedView: view(0) } as const;
      const requests = values.map((value) => request(value, 'planner', category));
      const envelope = pens[2]?.signEnvelope({ signer, firstNonce, requests });
      if (envelope === undefined) throw new Error('no such member');
      return envelope;
    };
    const { privateKey } = suite.generate();
    const client = createClientSigner({ suite, privateKey, hash: nativeHash, swarmId: this.swarmId });
    this.batch = createBatch(nativeHash, millis(1_700_000_000_000), [
      gateway(7n, value, '"two"'),
      client.signEnvelope({ firstNonce: 40n, requests: [request('[1,2.5,"three"]', '', category)] }),
      gateway(9n, '1'),
      gateway(10n, '2'),
      gateway(11n, '3'),
    ]);
    const slot = { view: view(3), sequence: sequence(12), digest: isNull ? NULL_DIGEST : this.batch.digest };
    const sign: Signing = (statement) => {
      const votes = signers.map((index): VoteSignature => {
        const [sender, signer, key] = [memberIndex(index), pens[index], keys[index]];
        if (signer === undefined || key === undefined) throw new Error('no such member');
        const isListed = certificateForm === 'signature-list';
        const signature = isListed
          ? signer.signStatement({ ...statement, sender })
          : createShareSigner(key.privateKey, domain)(statement);
        return { sender, signature };
      });
      if (certificateForm === 'signature-list') return votes;
      return createShareAdder(this.committee, domain)(statement, votes) as AggregateSignature;
    };
    this.certificate = engine === 'pbft' ? committed(slot, sign) : chained(slot, sign, options.above);
  }

  /** Returns the decision certificate of one request. */
  decision(envelopeIndex: number, requestIndex = 0): DecisionCertificate {
    const { committee, swarmId: id, batch, certificate } = this;
    return buildDecisionCertificate({
      hash: nativeHash,
      committee,
      swarmId: id,
      certificate,
      batch,
      envelopeIndex,
      requestIndex,
    });
  }
}
