import { ApiError } from '@concordat/api';
import { signatureSuite } from '@concordat/crypto';
import { ACCESS_PROOF_MS, accessBytes, type AccessProof, dropOldest, fromBase64Url } from '@concordat/protocol';
import { createJob } from '../load/member-load';
import { type LoadPort, type MembershipPort, type TimePort } from '../member/member-port';

/** The number of valid proofs that a member remembers. */
const VERIFIED_MAX = 16_384;
/** All unverified callers together get one party's share of a busy member. */
export const UNVERIFIED = '~unverified';

/** Returns the error for a proof. It never quotes the proof, which is a credential. */
const invalidProof = (reason: string): ApiError => new ApiError(401, 'INVALID_PROOF', `the proof of the key ${reason}`);

/** Verifies access proofs (Spec §17.6). All methods throw ApiErrors. */
export class ProofVerifier {
  private readonly verified = new Map<string, true>();

  constructor(private readonly member: MembershipPort & TimePort & LoadPort) {}

  /** Checks that the proof is for this member and for the present time. */
  checkClaim({ nodeId, expiresAt }: AccessProof): void {
    const { member } = this;
    if (nodeId !== member.nodeId)
      throw invalidProof(`is for ${nodeId}, but this member is ${member.nodeId}: correct the client's list of members`);
    const leftMs = expiresAt - member.clock();
    if (leftMs > 0 && leftMs <= ACCESS_PROOF_MS.aheadMax) return;
    const seconds = Math.round(Math.abs(leftMs) / 1_000);
    const reason = leftMs > 0 ? `expires too late, in ${seconds} s` : `expired ${seconds} s ago`;
    throw invalidProof(`${reason}: check the clocks of the client and of ${member.nodeId}`);
  }

  /** Anybody can send invalid signatures, so a new proof waits for its address's share of the main thread. */
  async checkSignature(bearer: string, proof: AccessProof, key: string, address: string): Promise<void> {
    if (this.verified.has(bearer)) return;
    const { committee, load, swarmId } = this.member;
    await load.thread.enter(createJob('verify_proof', 'normal', { party: UNVERIFIED, client: address, instance: '' }));
    if (this.verified.has(bearer)) return;
    const suite = signatureSuite(committee.table.signatureScheme);
    if (!suite.verify(fromBase64Url(key), accessBytes(swarmId, proof), proof.signature))
      throw invalidProof("has an invalid signature: check that the client has this swarm's genesis");
    this.verified.set(bearer, true);
    dropOldest(this.verified, VERIFIED_MAX);
  }
}
