import { finishedTicketIn, type LogEntry } from '@concordat/audit-log';
import {
  evidenceAsJson,
  evidenceId,
  verifyEntry,
  verifyEvidenceBytes,
  verifyReceipt,
} from '@concordat/client/log-proofs';
import type { DecisionRefusal } from '@concordat/client/browser';
import { fromBase64Url, swarmId } from '@concordat/protocol';
import type { ask } from '../feed/requests';
import type { EntryProofAnswer } from '../model/answers';
import { type Trust, trustFor } from './trust';

/** The result of verifying an entry's proof. */
export type EntryVerdict =
  | DecisionRefusal
  | {
      readonly holds: true;
      readonly swarmId: string;
      readonly log: string;
      readonly size: number;
      readonly root: string;
      /** True if the root is the one that a member reports for this log. */
      readonly isWitnessed: boolean;
      /** True if the entry has a ticket that f + 1 members have signed. */
      readonly hasSignedTicket: boolean;
    };

/** The result of verifying evidence. */
export type EvidenceVerdict =
  DecisionRefusal | { readonly holds: true; readonly evidence: ReturnType<typeof evidenceAsJson> };

/** Any epoch may have appointed the logger. */
const ALL_EPOCHS = { epoch: 0 };

/** Throws if a refusal only shows that the browser lacks epochs, because the proof may be valid. */
function refused(refusal: DecisionRefusal): DecisionRefusal {
  if (refusal.missing !== undefined) throw new Error(refusal.reason);
  return refusal;
}

function verifyTicket(entry: LogEntry, trust: Trust): boolean | DecisionRefusal {
  const { note, ticket } = finishedTicketIn(entry) ?? {};
  const attestations = note?.receipt?.['attestations'];
  if (note?.receipt === undefined || (Array.isArray(attestations) && attestations.length === 0)) return false;
  if (ticket?.id !== note.id || ticket.revision !== note.revision)
    return { holds: false, reason: 'the entry has the receipt of another ticket' };
  const verdict = verifyReceipt(note.receipt, ...trust);
  return verdict.holds || refused({ ...verdict, reason: `the ticket's receipt: ${verdict.reason}` });
}

/** Verifies in the browser that the log has this entry at `index`, and that members have signed the entry's ticket. */
export async function verifyLogged(
  index: number,
  { proof, witnessed }: EntryProofAnswer,
  askServer: typeof ask,
): Promise<EntryVerdict> {
  const trust = await trustFor(ALL_EPOCHS, askServer);
  const [genesis, primitives, across] = trust;
  const verdict = verifyEntry(proof, genesis, primitives, witnessed === null ? [] : [witnessed], across);
  if (!verdict.holds) return refused(verdict);
  const { log, size, root, entry } = verdict;
  if (entry.index !== index) return { holds: false, reason: `it proves entry ${entry.index}` };
  const hasSignedTicket = verifyTicket(entry, trust);
  if (typeof hasSignedTicket !== 'boolean') return hasSignedTicket;
  const isWitnessed = witnessed?.root === root;
  return { holds: true, swarmId: swarmId(primitives.hash, genesis), log, size, root, isWitnessed, hasSignedTicket };
}

/** Fetches the evidence with this id from a member, and verifies its signatures in the browser. */
export async function verifyEvidence(id: string, askServer: typeof ask): Promise<EvidenceVerdict> {
  const stored = await askServer('get_page_evidence', { id });
  const trust = await trustFor(stored, askServer);
  const proof = fromBase64Url(stored.proof);
  if (evidenceId(trust[1].hash, proof) !== id) return { holds: false, reason: 'the server sent other evidence' };
  const verdict = verifyEvidenceBytes(proof, ...trust);
  return verdict.holds ? { holds: true, evidence: evidenceAsJson(proof, ...trust) } : refused(verdict);
}
