import { type LogHead, validateHead, parseLogName } from '@concordat/audit-log';
import { listedAppointment, type Signed, type SignedAppointment } from '@concordat/guards';
import { type Genesis, swarmId } from '@concordat/protocol';
import { type AcrossEpochs, provenEpochs } from '../epochs/epoch-chain';
import { must } from '../verdict';
import type { VerifierPrimitives } from '../verifier';

/** A log head with the data that its logger supplies to prove its appointment. */
interface PresentedHead {
  readonly head: Signed<LogHead>;
  readonly appointment: SignedAppointment;
  readonly epochs?: unknown;
}

/** Expiry is ignored: an old log remains valid after its logger's appointment has ended. */
const ANY_TIME = 0;

/**
 * Verifies that an appointed memory logger signed a head (Spec §12.6). Throws a CertificateError otherwise.
 *
 * The member table of any epoch may list the logger. A signed appointment must be valid in the newest epoch, because
 * it has no date: a former operator can sign one at any time. The caller's epochs replace those of the logger.
 */
export function checkHead(
  { head, appointment, epochs: ownChain }: PresentedHead,
  genesis: Genesis,
  primitives: VerifierPrimitives,
  across: AcrossEpochs,
): void {
  const { hash, verifySignature: verify } = primitives;
  const chain = across.chain ?? (across.trustedTable === undefined ? ownChain : undefined);
  const epochs = provenEpochs(genesis, primitives, { ...across, chain });
  const { logger } = parseLogName(head.value.log);
  const listing = epochs.all.find(({ table }) => listedAppointment(table, head.key, ANY_TIME)?.node_id === logger);
  const { table } = listing ?? epochs.newest;
  const basis = { ...table, hasRestoredLogs: true, hash, swarmId: swarmId(hash, genesis), verify };
  const error = validateHead(head, appointment, basis, ANY_TIME);
  must(error === undefined, `head: ${error ?? ''}`);
}
