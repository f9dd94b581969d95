import type { TicketReceipt } from '@concordat/client/verify';
import { verifierPrimitives } from '@concordat/crypto';
import { type Digest, type Epoch, type Epochs } from '@concordat/protocol';
import { attestedBytes, attesterOf } from '@concordat/shared-state';

/**
 * Returns a valid receipt without anything that its member has added to the valid signatures. A Byzantine member could
 * otherwise make the entry too long for the log.
 */
export function minimalReceipt(receipt: TicketReceipt, epochs: Pick<Epochs, 'of'>): TicketReceipt {
  const { ticket, attestations } = receipt;
  const committee = epochs.of(receipt.epoch as Epoch);
  if (committee === undefined) throw new Error(`the member table of epoch ${receipt.epoch} is not known yet`);
  const { hash, verifySignature: verify } = verifierPrimitives(committee.table.signatureScheme);
  const question = { ticket: ticket.id, revision: ticket.revision };
  const isValid = (attestation: unknown): boolean =>
    attesterOf(
      { committee, verify },
      attestedBytes(hash, receipt.swarm_id as Digest, question, ticket),
      attestation,
    ) !== undefined;
  // The receipt has f + 1 valid signatures, so only a longer list can contain invalid ones.
  const valid = attestations.length > committee.f + 1 ? attestations.filter(isValid) : attestations;
  return { ...receipt, attestations: valid.map(({ node_id, signature }) => ({ node_id, signature })) };
}
