import { type AnswerOf, ApiError, type InputOf } from '@concordat/api';
import {
  buildDecisionCertificate,
  checkpointProof,
  type CheckpointProof,
  compactDecision,
  type CompactDecision,
  type SwarmKeyJson,
  swarmKeyToJson,
  type SwarmSharesJson,
  swarmSharesToJson,
} from '@concordat/client/internal';
import { nativeHash } from '@concordat/crypto';
import { type Sequence, toBase64Url } from '@concordat/protocol';
import { type KeysPort, type LoadPort, type LogPort, type MembershipPort } from '../member/member-port';
import { type SwarmSignature, type SwarmStatement } from '../swarm-key/swarm-keys';
import { prunedProposal, unknownProposal } from './refusals';

const unknownSequence = (message: string): ApiError => new ApiError(404, 'UNKNOWN_SEQUENCE', message);

/** The operations on the swarm key, of which each member holds a share (Spec §9.9). */
export class SwarmKeyApi {
  constructor(private readonly member: MembershipPort & LoadPort & LogPort & KeysPort) {}

  /** Returns this epoch's swarm key with its certificate. Throws an ApiError if there is no key yet. */
  key(): SwarmKeyJson {
    const { committee, swarmId } = this.member;
    const certificate = this.progress().certificate;
    if (certificate === undefined) throw this.notMade();
    return swarmKeyToJson(committee, swarmId, certificate);
  }

  /**
   * Returns the public shares that verify each member's partial signatures. Throws an ApiError if there is no key yet.
   */
  shares(): SwarmSharesJson {
    const { committee, swarmId, swarmKeys } = this.member;
    this.progress();
    if (swarmKeys.publicShares === undefined) throw this.notMade();
    return swarmSharesToJson(committee, swarmId, swarmKeys.publicShares);
  }

  /**
   * Returns the compact certificate of a decided proposal. Throws an ApiError if the proposal is not decided, or if too
   * few members sign.
   */
  async certificate(id: string): Promise<CompactDecision> {
    const { epochs, lookup, swarmId, swarmKeys } = this.member;
    this.progress();
    const found = await this.member.load.fromDisk(() => lookup.find(id));
    if (found === undefined) throw unknownProposal(id, this.member.decisions);
    if (found.status === 'pruned') throw prunedProposal(id, found.sequence);
    if (found.status !== 'decided' || found.block.batch === undefined)
      throw new ApiError(
        409,
        'NOT_DECIDED',
        `proposal ${id} has the status "${found.status}": only a decided proposal has a certificate`,
      );
    const { block, envelopeIndex, requestIndex } = found;
    const { batch, certificate } = { batch: found.block.batch, certificate: block.certificate };
    const statement = { what: 'decision', sequence: certificate.sequence, batchDigest: batch.digest } as const;
    const signed = await swarmKeys.sign(statement);
    if (signed === undefined || !('signature' in signed)) throw this.unsigned(signed);
    const committee = epochs.at(certificate.sequence);
    const parts = { hash: nativeHash, committee, swarmId, certificate, batch, envelopeIndex, requestIndex };
    return compactDecision(buildDecisionCertificate(parts), signed.epoch, signed.signature);
  }

  /** Returns the latest stable checkpoint that enough members sign. Throws an ApiError if there is none. */
  async checkpoint(): Promise<CheckpointProof> {
    const { committee, swarmId, swarmKeys } = this.member;
    this.progress();
    let signed: SwarmSignature | undefined;
    // Try the latest stable checkpoint first, then the previous one. Other members cannot sign the latest checkpoint
    // until they too know that it is stable.
    for (const checkpoint of swarmKeys.checkpoints.slice(-2).toReversed()) {
      signed = await swarmKeys.sign({ what: 'checkpoint', ...checkpoint });
      if (signed !== undefined && 'signature' in signed && signed.epoch === committee.epoch)
        return checkpointProof(committee, swarmId, checkpoint, signed.signature);
    }
    if (swarmKeys.checkpoints.length > 0) throw this.unsigned(signed);
    throw new ApiError(404, 'NO_CHECKPOINT', `this member has no stable checkpoint in epoch ${committee.epoch} yet`);
  }

  /**
   * Returns this member's partial signature on the decision or checkpoint at a sequence. The member looks up the signed
   * content itself, so a caller cannot make it sign a false statement.
   */
  async part({ epoch, sequence, what }: InputOf<'get_partial_signature'>): Promise<AnswerOf<'get_partial_signature'>> {
    const statement = what === 'decision' ? await this.decisionAt(sequence) : this.checkpointAt(sequence);
    const part = this.member.swarmKeys.partOf(epoch, statement);
    if (part === undefined) throw this.notMade();
    return { node_id: this.member.nodeId, signature: toBase64Url(part) };
  }

  private async decisionAt(sequence: number): Promise<SwarmStatement> {
    const batch = (await this.member.decisions.get(sequence))?.batch;
    if (batch === undefined) throw unknownSequence(`this member has no batch at sequence ${sequence}`);
    return { what: 'decision', sequence: sequence as Sequence, batchDigest: batch.digest };
  }

  private checkpointAt(sequence: number): SwarmStatement {
    const found = this.member.swarmKeys.checkpoints.find((checkpoint) => checkpoint.sequence === sequence);
    if (found === undefined) throw unknownSequence(`this member has no stable checkpoint at sequence ${sequence}`);
    return { what: 'checkpoint', ...found };
  }

  private unsigned(signed: SwarmSignature | undefined): ApiError {
    if (signed === undefined || 'signature' in signed) return this.notMade();
    const { have, need, from } = signed;
    const message = `${have} members signed, but ${need} are required: retry, or use the certificate that lists the members' signatures`;
    return new ApiError(503, 'TOO_FEW_PARTS', message, { have, need, signed_by: from });
  }

  private progress(): NonNullable<KeysPort['swarmKeys']['progress']> {
    const { progress } = this.member.swarmKeys;
    if (progress !== undefined) return progress;
    throw new ApiError(404, 'NO_SWARM_KEY', 'this swarm has no swarm key, because its genesis does not enable one');
  }

  private notMade(): ApiError {
    const { committee, swarmKeys } = this.member;
    const dealings = swarmKeys.progress?.dealings.length ?? 0;
    const message = `this member has no share of the swarm key of epoch ${committee.epoch} yet: the members are still generating the key`;
    return new ApiError(503, 'SWARM_KEY_NOT_MADE', message, {
      epoch: committee.epoch,
      dealings,
      need: committee.f + 1,
    });
  }
}
