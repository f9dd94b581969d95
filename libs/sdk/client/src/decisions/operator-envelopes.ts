import {
  decodeEnvelope,
  digestBytes,
  fromBase64Url,
  fromHex,
  operatorThresholdOf,
  toBase64Url,
  verifyMerklePath,
  wireLimits,
  type Digest,
} from '@concordat/protocol';
import { type Basis, Callers, isFailure, operationNames, readStateRequest } from '@concordat/shared-state';
import { must } from '../verdict';
import { batchTree, type PlainBatch, type PlainEnvelope } from './batch-tree';

/** The operators' requests that leave no trace in the history of the shared state before protocol 5. */
export const UNWATCHED_OPERATIONS: readonly string[] = operationNames(
  ({ audited, permission }) => audited === 'request' && permission === 'operator',
);

/** An envelope in base64url, with its index and Merkle path in its batch (Spec §9.11). */
export interface OperatorEnvelope {
  readonly index: number;
  readonly envelope: string;
  readonly path: string[];
}

/** A request of UNWATCHED_OPERATIONS, and the client id of the operator that sent it. */
export interface DirectRequest {
  readonly operator: string;
  readonly request: Record<string, unknown>;
}

/** Finds and verifies the requests with which one operator sets limits or a namespace, in the batches of one epoch. */
export class OperatorEnvelopes {
  private readonly callers: Callers;

  constructor(private readonly basis: Basis) {
    this.callers = new Callers(basis);
  }

  /** Returns a batch's envelopes with such requests. Only those that pass the cheap test `mayMatch` are parsed. */
  find(batch: PlainBatch, mayMatch: (bytes: Uint8Array) => boolean): OperatorEnvelope[] {
    const found = [...batch.envelopes.entries()].filter(
      ([, envelope]) => mayMatch(envelope.bytes) && this.requestsIn(envelope).length > 0,
    );
    if (found.length === 0) return [];
    const tree = batchTree(this.basis.hash, batch);
    return found.map(([index, { bytes }]) => ({
      index,
      envelope: toBase64Url(bytes),
      path: tree.path(index + 1).map((each) => each.toHex()),
    }));
  }

  /** Returns the requests of these envelopes. Throws unless each is in the batch with this digest and `count` envelopes. */
  verify(envelopes: readonly OperatorEnvelope[], batch: Digest, count: number): DirectRequest[] {
    const { hash, committee } = this.basis;
    return envelopes.flatMap(({ index, envelope: encoded, path }, at) => {
      must(index > (envelopes[at - 1]?.index ?? -1), 'operator_envelopes: an envelope is repeated or out of order');
      const envelope = decodeEnvelope(hash, fromBase64Url(encoded), wireLimits(committee.table));
      const leaf = digestBytes(envelope.id);
      const isInBatch = verifyMerklePath(hash, leaf, index + 1, count + 1, path.map(fromHex), digestBytes(batch));
      must(isInBatch, 'operator_envelopes: an envelope is not part of its batch');
      return this.requestsIn(envelope);
    });
  }

  private requestsIn(envelope: PlainEnvelope): DirectRequest[] {
    const { table } = this.basis.committee;
    // Under a higher threshold these requests fail, and the history has the approved change instead.
    if (operatorThresholdOf(table) > 1) return [];
    return envelope.requests.flatMap(({ category, value }) => {
      const read = category === 'state' ? readStateRequest(value) : undefined;
      if (read === undefined || isFailure(read) || !UNWATCHED_OPERATIONS.includes(read.op)) return [];
      const { as, ...request } = read;
      const caller = this.callers.of(envelope, as);
      return !isFailure(caller) && caller.isOperator ? [{ operator: caller.id, request }] : [];
    });
  }
}
