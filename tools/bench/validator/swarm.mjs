import { randomBytes } from 'node:crypto';
import { buildDecisionCertificate } from '@concordat/client/internal';
import { createClientSigner, createSigner, nativeHash, signatureSuite } from '@concordat/crypto';
import { Committee, createBatch, createEpochTable, encodeMessage, signMessage, swarmId } from '@concordat/protocol';

/** A fake swarm that consists only of keys. It signs any message or certificate that the benchmark needs. */
export class Swarm {
  constructor(n) {
    const suite = signatureSuite('ed25519');
    const keys = Array.from({ length: n }, () => suite.generate());
    const members = keys.map(({ publicKey }, index) => ({ nodeId: `node-${index}`, publicKey }));
    const table = createEpochTable({ members, engine: 'pbft', signatureScheme: 'ed25519' });
    this.genesis = { swarm: 'bench', random: randomBytes(32).toString('hex'), table };
    this.committee = new Committee(table, nativeHash);
    this.id = swarmId(nativeHash, this.genesis);
    const domain = { swarmId: this.id, tableHash: this.committee.hash };
    this.signers = keys.map(({ privateKey }) => createSigner({ suite, privateKey, hash: nativeHash, domain }));
    const { privateKey } = suite.generate();
    this.client = createClientSigner({ suite, privateKey, swarmId: this.id, hash: nativeHash });
    this.nonce = 0n;
  }

  /** Returns an encoded message signed by member `sender`. */
  say(sender, draft) {
    const sign = this.signers[sender].signStatement;
    return encodeMessage(signMessage({ hash: nativeHash, epoch: 0, sender, sign }, draft));
  }

  /** Returns a batch with the given number of client-signed requests. */
  batch(requests) {
    const envelopes = Array.from({ length: requests }, () => {
      const value = new Uint8Array(Buffer.from(JSON.stringify({ action: 'bench', nonce: String(++this.nonce) })));
      const request = { value, category: 'general', priority: 'normal', proposer: '', metadata: new Uint8Array(0) };
      return this.client.signEnvelope({ firstNonce: this.nonce, requests: [{ ...request, expiresAt: 2e12 }] });
    });
    return createBatch(nativeHash, Date.now(), envelopes);
  }

  /**
   * Returns a quorum of votes. If `without` is the leader's index, the result omits the leader and has one vote fewer,
   * because the leader's PRE-PREPARE counts as its vote.
   */
  votes(kind, place, without = -1) {
    const voters = this.signers.map((_, index) => index).filter((index) => index !== without);
    return voters.slice(0, this.committee.quorumWeight - (without < 0 ? 0 : 1)).map((sender) => ({
      sender,
      signature: this.signers[sender].signStatement({ kind, epoch: 0, ...place, sender }),
    }));
  }

  /** Returns the certificate for one request in a batch of ten. */
  decision(sequence) {
    const batch = this.batch(10);
    const place = { view: 0, sequence, digest: batch.digest };
    return buildDecisionCertificate({
      hash: nativeHash,
      committee: this.committee,
      swarmId: this.id,
      certificate: { ...place, signatures: this.votes('commit', place) },
      batch,
      envelopeIndex: 3,
      requestIndex: 0,
    });
  }

  /**
   * Returns a VIEW-CHANGE with a prepared certificate for every sequence in the window. This is the most expensive
   * message to verify.
   */
  viewChange(view) {
    const prepared = Array.from({ length: this.committee.table.windowSize }, (_, index) => {
      const place = { view: 0, sequence: index + 1, digest: randomBytes(32).toString('hex') };
      const leaderSignature = this.signers[0].signStatement({ kind: 'prePrepare', epoch: 0, ...place, sender: 0 });
      return { ...place, leaderSignature, signatures: this.votes('prepare', place, 0) };
    });
    return this.say(1, { kind: 'viewChange', view, sequence: 0, stable: undefined, prepared });
  }
}
