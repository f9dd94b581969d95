import { type AnswerOf, ApiError, type InputOf } from '@concordat/api';
import { nativeHash } from '@concordat/crypto';
import { accusedStatement, encodeEvidence, type Evidence, evidenceId } from '@concordat/evidence';
import { type Digest, type Epochs, toBase64Url } from '@concordat/protocol';
import { type Handlers } from './handlers';

/** A service's store of evidence. */
export interface EvidenceSource {
  readonly swarmId: Digest;
  /** The known epochs, which include the epochs of all stored evidence. */
  readonly epochs: Epochs;
  evidence(): readonly Evidence[];
}

interface Kept {
  readonly entry: AnswerOf<'list_evidence'>['evidence'][number];
  readonly proof: Uint8Array;
}

/** Serves the stored evidence of misbehaviour (Spec §8). */
class ProofsOnRecord {
  /** A cache of encoded evidence. Evidence never changes, and can be large. */
  private readonly known = new WeakMap<Evidence, Kept>();

  constructor(private readonly source: EvidenceSource) {}

  /** Returns up to `limit` pieces of evidence, sorted by id. */
  list({ after, limit, node_id: accused }: InputOf<'list_evidence'>): AnswerOf<'list_evidence'> {
    const found = this.all()
      .map(({ entry }) => entry)
      .filter(({ id, node_id: node }) => (after === undefined || id > after) && (accused ?? node) === node)
      .sort((a, b) => (a.id < b.id ? -1 : 1));
    const page = found.slice(0, limit);
    return { evidence: page, next: found.length > limit ? (page.at(-1)?.id ?? null) : null };
  }

  /** Returns one piece of evidence. Throws an ApiError if the id is unknown. */
  get(id: string): AnswerOf<'get_evidence'> {
    const kept = this.all().find(({ entry }) => entry.id === id);
    if (kept === undefined)
      throw new ApiError(404, 'UNKNOWN_EVIDENCE', `this service has no evidence with the id ${id}`, [
        { field: 'id', message: 'is unknown to this service' },
      ]);
    return { ...kept.entry, swarm_id: this.source.swarmId, proof: toBase64Url(kept.proof) };
  }

  private all(): Kept[] {
    return this.source
      .evidence()
      .map((evidence) => this.known.getOrInsertComputed(evidence, () => this.read(evidence)));
  }

  private read(evidence: Evidence): Kept {
    const proof = encodeEvidence(evidence);
    const { kind: message, epoch, view, sequence } = accusedStatement(evidence);
    const accused = this.source.epochs.of(epoch)?.member(evidence.accused);
    const id = evidenceId(nativeHash, proof);
    const node = accused?.nodeId ?? '';
    return {
      entry: { id, node_id: node, kind: evidence.kind, message, epoch, view, sequence, bytes: proof.length },
      proof,
    };
  }
}

/** Returns the handlers that serve the evidence in `source`. */
export function evidenceHandlers(source: EvidenceSource): Handlers<'list_evidence' | 'get_evidence'> {
  const proofs = new ProofsOnRecord(source);
  return { list_evidence: (request) => proofs.list(request), get_evidence: ({ id }) => proofs.get(id) };
}
