// The entry point of the live page's checks of audit log entries.
export { verifyReceipt } from '../tickets/ticket-receipt';
export { evidenceAsJson, verifyEvidenceBytes } from './verify-evidence';
export { verifyEntry } from './verify-log';
export { evidenceId } from '@concordat/evidence';
