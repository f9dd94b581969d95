import { CliError, EXIT, inSignedOrder, messageOf, renderFields, type ProposalState } from '@concordat/tooling';
import { type Output } from '../../output/output';
import { writeJsonOutput } from '../../output/output-file';

/** Shown with a response that only one member has reported. */
export const UNVERIFIED = 'no, because of --unverified';

/**
 * Formats a proposal's state. The certificate is not printed; `certificateFile` is the file to which it was written, if
 * any.
 */
export function describeProposal(
  state: ProposalState,
  certificateFile: string | undefined,
  isVerified: boolean,
): string {
  const unsaved = state.certificate === undefined ? undefined : 'save it with --cert FILE';
  const saved = state.status === 'decided' ? certificateFile : undefined;
  return renderFields([
    ['proposal', state.proposal_id],
    ['status', state.status],
    ['value', state.decided_value],
    ['view', state.view],
    ['votes', state.votes_received],
    ['duration', typeof state.duration_ms === 'number' ? `${state.duration_ms} ms` : undefined],
    ['phase', state.current_phase],
    ['votes by phase', state.votes_by_phase],
    ['proposer', state.proposer],
    ['reason', state.reason],
    ['approved in', state.approved_in],
    ['proven Byzantine', state.byzantine_detected],
    ['certificate', saved ?? unsaved],
    ['verified', isVerified ? undefined : UNVERIFIED],
  ]);
}

/**
 * Writes a decided proposal's certificate to a file. Does nothing if the proposal is not decided. Throws a CliError if
 * the certificate is missing or cannot be written. In the second case, the error contains the certificate.
 */
export function writeCertificate(file: string, state: ProposalState, output: Output): void {
  if (state.status !== 'decided') return;
  const { proposal_id: id, certificate } = state;
  if (certificate === undefined) {
    throw new CliError(EXIT.no, 'NO_CERTIFICATE', `${id} is decided, but the response contains no certificate.`);
  }
  try {
    writeJsonOutput(file, certificate, { output });
  } catch (thrown) {
    const message = `${id} is decided, but its certificate cannot be written: ${messageOf(thrown)} The certificate follows.`;
    const details = { fields: { proposal_id: id, certificate }, lines: [inSignedOrder(JSON.stringify(certificate))] };
    throw new CliError(EXIT.usage, 'CANNOT_WRITE', message, { cause: thrown, details });
  }
}
