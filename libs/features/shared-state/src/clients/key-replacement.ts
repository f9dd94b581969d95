import { clientId, toBase64Url } from '@concordat/protocol';
import { bytesOf } from '../callers';
import { fail, isFailure, type Failure } from '../results';
import { belongsTo } from '../tickets/approver-keys';
import type { TicketHandler } from '../tickets/ticket-handler';
import type { Policy, Ticket } from '../tickets/types';
import { unknownClient, VERIFY_STEPS } from './admissions';
import type { ClientParts } from './client-parts';
import { currentKeyId, fullName, replacementBytes } from './client-record';
import type { AdmittedClient, ClientOutcomes, ReplaceClientKey } from './types';

type Tickets = Pick<TicketHandler, 'policies' | 'registry' | 'halts'>;

const lists = ({ requesters, executors, approvers }: Policy, id: string): boolean =>
  (requesters !== 'anybody' && requesters.includes(id)) ||
  executors.includes(id) ||
  approvers.some((approver) => belongsTo(approver, id));

const involves = ({ requester, executor, votes }: Ticket, id: string): boolean =>
  requester === id || executor === id || votes.some(({ voter, key }) => voter === id || key === id);

/** A key that has acted under its own id could afterwards vote a second time, or on its own ticket, under the client's. */
function useRefusal({ policies, registry }: Tickets, keyId: string): Failure | undefined {
  const policy = policies.all.find((each) => lists(each, keyId));
  if (policy !== undefined) return fail('CONFLICT', 'key_in_policy', { policy: policy.name });
  const tickets = [...registry.open.values()].filter((each) => involves(each, keyId));
  const oldest = tickets.reduce((lowest, { id }) => Math.min(lowest, id), Infinity);
  return tickets.length === 0 ? undefined : fail('CONFLICT', 'key_in_ticket', { ticket: oldest });
}

function clientRefusal({ registry }: ClientParts, client: AdmittedClient): Failure | undefined {
  const name = fullName(client);
  if (client.passkey !== undefined) return fail('WRONG_STATE', 'passkey_not_replaceable', { client: name });
  if (client.state === 'freed' || client.freeing === true) return fail('WRONG_STATE', 'client_freed', { client: name });
  const named = registry.byName(name);
  const isTaken = named?.state === 'admitted' && named.id !== client.id;
  return isTaken ? fail('CONFLICT', 'name_taken', { client: name }) : undefined;
}

/** A valid replacement. It has no `next` if the client already has the key. */
interface Replacement {
  readonly client: AdmittedClient;
  readonly next?: { readonly key: string; readonly keyId: string };
}

/** Checks a replacement, and changes nothing. The client may already be revoked, as it should be at once after a theft. */
export function checkReplacement(
  parts: ClientParts,
  tickets: Tickets,
  { id, key, proof }: ReplaceClientKey,
): Replacement | Failure {
  const { registry, store, signers } = parts;
  const { hash, swarmId, verify } = parts.basis();
  const client = registry.byId(id);
  if (client === undefined) return unknownClient(id);
  const publicKey = bytesOf(key);
  if (publicKey === undefined) return fail('INVALID_FIELD', 'not_base64url', { field: 'key' });
  const keyId = clientId(hash, publicKey);
  if (signers().operatorIds.has(keyId) || signers().memberNames.has(keyId))
    return fail('INVALID_FIELD', 'key_in_member_table', { field: 'key' });
  const holder = registry.byKey(keyId);
  if (holder !== undefined) {
    const isAccepted = holder.state === 'admitted' && currentKeyId(holder) === keyId;
    if (isAccepted && holder.id === id && keyId !== id) return { client };
    return fail('CONFLICT', isAccepted ? 'key_admitted' : 'key_revoked', { client: fullName(holder) });
  }
  store.steps += VERIFY_STEPS + tickets.registry.open.size;
  const signature = bytesOf(proof);
  if (signature === undefined || !verify(publicKey, replacementBytes(swarmId, id), signature))
    return fail('INVALID_FIELD', 'invalid_replacement_proof', { field: 'proof' });
  const refusal = clientRefusal(parts, client) ?? useRefusal(tickets, keyId);
  return refusal ?? { client, next: { key: toBase64Url(publicKey), keyId } };
}

/** Replaces a client's key (Spec §17.10). */
export function replaceClientKey(
  parts: ClientParts,
  tickets: Tickets,
  request: ReplaceClientKey,
): ClientOutcomes['replace_client_key'] | Failure {
  const checked = checkReplacement(parts, tickets, request);
  if (isFailure(checked) || checked.next === undefined) return checked;
  const { key, keyId } = checked.next;
  const { id } = request;
  // From now on, no caller has the key's own id, and no request can name it.
  tickets.halts.move(keyId, id);
  return { client: parts.registry.replaceKey(checked.client, key, keyId) };
}
