import type { BlockReference } from '../log/block';
import type { Digest, MemberIndex, Sequence, View } from '../ids';
import type { QuorumSignatures } from './quorum-signatures';

/** A quorum of votes for one HotStuff block (Spec §4.2). */
export interface QuorumCertificate {
  readonly view: View;
  readonly sequence: Sequence;
  /** The digest of the block. */
  readonly digest: Digest;
  readonly signatures: QuorumSignatures;
}

/** One member's signed TIMEOUT within a timeout certificate. */
export interface TimeoutSignature {
  readonly sender: MemberIndex;
  /** The newest certified block that the member knew when it timed out. */
  readonly highest: BlockReference;
  readonly signature: Uint8Array;
}

/**
 * The proof that a quorum timed out in `view` (Spec §4.2). The timeouts are sorted by sender. The certificate must be
 * accompanied by a quorum certificate that is at least as new as the `highest` block of each timeout.
 */
export interface TimeoutCertificate {
  readonly view: View;
  readonly timeouts: readonly TimeoutSignature[];
}

/**
 * The proof that a HotStuff view has started (Spec §4.2): either a quorum certificate for the previous view, or a
 * timeout certificate.
 */
export interface ViewProof {
  /**
   * The certificate of the newest certified block that the sender knows. Undefined if that block is the epoch's root.
   */
  readonly justify: QuorumCertificate | undefined;
  /**
   * The timeout certificate that starts the view. Undefined in view 1. Also undefined if `justify` certifies a block
   * from the previous view.
   */
  readonly timeouts: TimeoutCertificate | undefined;
}
