import {
  createBatch,
  NULL_DIGEST,
  PAGES_CHUNK,
  signMessage,
  SLOT_FLAGS,
  type Batch,
  type DecidedSupply,
  type Digest,
  type EpochProof,
  type Millis,
  type Sequence,
  type Signed,
  type SnapshotChunk,
  type SnapshotOffer,
  type Status,
  type View,
} from '@concordat/protocol';
import type { Adversary, AdversaryTools } from './adversary';
import { withoutFirst } from './shares';

/**
 * Sends bad data to lagging members. It reports a high sequence and then a low one, serves the wrong batches, and
 * serves decisions, snapshots and epoch changes with invalid certificates.
 */
export class BadSupplier implements Adversary {
  private claimsAhead = false;
  private readonly statuses = new Map<Digest, Signed>();

  constructor(private readonly tools: AdversaryTools) {}

  divert(message: Signed): readonly Signed[] {
    const { signer, self } = this.tools;
    if (message.sender !== self) return [message];
    switch (message.kind) {
      case 'status':
        return [this.heightOf(message)];
      case 'batch':
        return [signMessage(signer, { ...message, batch: this.another(message.batch) })];
      case 'decided':
        return [this.falsify(message)];
      case 'epochChange':
        return [this.corruptEpochChange(message)];
      case 'snapshot':
        return [this.offer(message)];
      case 'chunk':
        return [signMessage(signer, { ...message, bytes: this.corruptChunk(message) })];
      default:
        return [message];
    }
  }

  /**
   * Flips one bit of a chunk. In a chunk that contains pages, the bit is in a random byte, so the damage may be in a
   * length field or in a page, and the earlier pages stay valid. In any other chunk, the bit is in the first byte.
   */
  private corruptChunk({ index, bytes }: SnapshotChunk): Uint8Array {
    const offset = index === PAGES_CHUNK ? this.tools.random.below(bytes.length) : 0;
    return bytes.map((byte, at) => (at === offset ? byte ^ 1 : byte));
  }

  /** Corrupts an epoch change: either its member table is altered, or its certificate lacks a signature. */
  private corruptEpochChange(message: Signed<EpochProof>): Signed {
    const { random, signer } = this.tools;
    const { certificate, table } = message.change;
    const lacking = { ...certificate, signatures: withoutFirst(certificate.signatures) };
    const other = { ...table, clientsMax: table.clientsMax - 1 };
    const change = random.chance(0.5) ? { certificate: lacking, table } : { certificate, table: other };
    return signMessage(signer, { ...message, change });
  }

  /** Removes a signature from the certificate of a snapshot offer. */
  private offer(message: Signed<SnapshotOffer>): Signed {
    const { certificate } = message;
    return signMessage(this.tools.signer, {
      ...message,
      certificate: { ...certificate, signatures: withoutFirst(certificate.signatures) },
    });
  }

  /**
   * Falsifies a STATUS, alternating between a sequence far ahead and sequence 0. All receivers get the same false
   * STATUS.
   */
  private heightOf(message: Signed<Status>): Signed {
    return this.statuses.getOrInsertComputed(message.digest, () => {
      this.claimsAhead = !this.claimsAhead;
      const sequence = (this.claimsAhead ? message.sequence + this.tools.random.between(1, 100) : 0) as Sequence;
      // Claim to have the batch and the decision of every listed slot.
      const flags = SLOT_FLAGS.batch | SLOT_FLAGS.decided;
      const slots = message.slots.filter((slot) => slot.sequence > sequence).map((slot) => ({ ...slot, flags }));
      return signMessage(this.tools.signer, { ...message, sequence, slots });
    });
  }

  private falsify(message: Signed<DecidedSupply>): Signed {
    const { random, signer } = this.tools;
    const { batch, certificate } = message;
    const other = batch === undefined ? undefined : this.another(batch);
    switch (random.below(4)) {
      case 0:
        return signMessage(signer, { ...message, batch: other });
      case 1:
        return signMessage(signer, {
          ...message,
          certificate: { ...certificate, digest: other?.digest ?? NULL_DIGEST },
          batch: other,
        });
      case 2:
        return signMessage(signer, {
          ...message,
          certificate: { ...certificate, signatures: withoutFirst(certificate.signatures) },
        });
      default: {
        const sequence = (certificate.sequence + 1) as Sequence;
        return signMessage(signer, { ...message, sequence, certificate: { ...certificate, sequence } });
      }
    }
  }

  private another(batch: Batch): Batch {
    return createBatch(this.tools.hash, (batch.time + 1) as Millis, batch.envelopes);
  }
}

/**
 * Withholds batches. It sends its proposals to every member except the next leader, sends no COMMIT, lists the
 * proposals in its VIEW-CHANGE, and ignores requests for the batches.
 */
export class Hoarder implements Adversary {
  constructor(private readonly tools: AdversaryTools) {}

  divert(message: Signed, to: number): readonly Signed[] {
    const { committee, self } = this.tools;
    switch (message.kind) {
      case 'batch':
      case 'decided':
      case 'commit':
        return [];
      case 'prePrepare':
        return message.sender === self && to === committee.leaderOf((message.view + 1) as View) ? [] : [message];
      default:
        return [message];
    }
  }
}
