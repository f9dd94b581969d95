import { fromBase64Url } from '@concordat/protocol';
import { isFailure, type StateOperation, type StateView } from '@concordat/shared-state';
import type { ClientKeys } from '../../clients/client-keys';
import type { ClientEvent } from '../../clients/reach';
import { isOpen } from '../tickets';
import type { ClientModel, Findings, Step } from './model';
import { actsUnder } from './terms';

const RULE = 'client-replacement';

/** Returns a request in which the ids of later keys are those of their clients, for the fields that workloads use so. */
export function withClientIds(model: ClientModel, request: StateOperation): StateOperation {
  if (model.laterKeys.size === 0) return request;
  const idOf = (keyId: string): string => model.clientWithKey(keyId)?.id ?? keyId;
  const all = (ids: readonly string[]): string[] => [...new Set(ids.map(idOf))];
  switch (request.op) {
    case 'set_policy':
      return {
        ...request,
        requesters: request.requesters === 'anybody' ? request.requesters : all(request.requesters),
        executors: all(request.executors),
        approvers: (request.approvers ?? []).map((approver) => ({ ...approver, id: idOf(approver.id) })),
      };
    case 'set_namespace':
      return { ...request, writers: all(request.writers ?? []), readers: all(request.readers ?? []) };
    case 'revoke_client':
    case 'free_client':
      return { ...request, id: idOf(request.id) };
    default:
      return request;
  }
}

/** Checks the replacement of a client's key (Spec §17.10), and applies it to the model. */
export function checkReplacement(
  model: ClientModel,
  findings: Findings,
  { actor, request, status, result, before }: Step<'replace_client_key'>,
  keys: ClientKeys,
): void {
  const { id, key } = request;
  const keyId = keys.idOf(fromBase64Url(key));
  const client = model.clients.get(id);
  const isNameTaken = [...model.clients.values()].some(
    (each) => each.id !== id && each.state === 'admitted' && each.party === client?.party && each.name === client.name,
  );
  const isInPolicy = model.currentPolicies.some(
    (policy) => actsUnder(keyId, policy) || (policy.requesters !== 'anybody' && policy.requesters.includes(keyId)),
  );
  const isInTicket = [...before.tickets.values()].some(
    ({ state, requester, executor, votes }) =>
      isOpen(state) && [requester, executor, ...votes.map(({ voter }) => voter)].includes(keyId),
  );
  const rows: readonly (readonly [boolean, string, ClientEvent])[] = [
    [!actor.hasOperatorRights, 'NOT_PERMITTED', 'replacement_without_rights'],
    [client === undefined, 'UNKNOWN_CLIENT', 'replacement_of_unknown_client'],
    [model.reserved.has(keyId), 'INVALID_FIELD', 'replacement_by_reserved_key'],
    [client?.key_id === keyId && client.state === 'admitted', 'ok', 'replacement_repeated'],
    [model.clientWithKey(keyId) !== undefined, 'CONFLICT', 'replacement_by_used_key'],
    [!keys.agreesToReplace(request), 'INVALID_FIELD', 'replacement_forged'],
    [client?.state === 'freed' || client?.freeing === true, 'WRONG_STATE', 'replacement_of_freed_client'],
    [isNameTaken, 'CONFLICT', 'replacement_under_taken_name'],
    [isInPolicy, 'CONFLICT', 'replacement_by_listed_key'],
    [isInTicket, 'CONFLICT', 'replacement_by_requesting_key'],
  ];
  const row = rows.find(([applies]) => applies);
  findings.expect(RULE, `the result (${row?.[2] ?? 'valid'})`, status, row?.[1] ?? 'ok');
  if (row !== undefined) findings.reach(row[2]);
  if (row !== undefined || client === undefined) return;
  const { revision } = result;
  model.laterKeys.set(keyId, id);
  model.clients.set(id, { ...client, key, key_id: keyId, replaced_at: revision, state: 'admitted', revision });
  findings.reach(client.state === 'revoked' ? 'revoked_key_replaced' : 'key_replaced');
  if (client.key_id !== undefined) findings.reach('key_replaced_again');
}

/**
 * Checks that all keys of a client are one voter and one requester, and share its halt. The checks of accounts, scopes
 * and owners also know a caller only by the id of its client. `view` is the state after the request.
 */
export function checkIdentity(findings: Findings, step: Step, view: StateView): void {
  const { actor, request, result, status, before, after } = step;
  const hasLaterKey = actor.id !== actor.keyId;
  if (hasLaterKey && status === 'HALTED') findings.reach('later_key_halted');
  if (request.op === 'ask' && !isFailure(result) && 'repeated' in result && !result.repeated) {
    const isHalted = view.tickets.halts.all.some(({ scope, name }) => scope === 'agent' && name === actor.id);
    findings.expect(RULE, 'whether the requester is halted', isHalted, false);
  }
  const ticket = request.op === 'vote' ? before.tickets.get(request.ticket) : undefined;
  if (ticket === undefined) return;
  const voters = ticket.votes.map(({ voter }) => voter);
  const mayCount = actor.id !== ticket.requester && !voters.includes(actor.id);
  const found = after.tickets.get(ticket.id)?.votes.map(({ voter }) => voter);
  findings.expect(RULE, 'the list of voters', found, mayCount && status === 'ok' ? [...voters, actor.id] : voters);
  if (!hasLaterKey) return;
  if (mayCount && status === 'ok') findings.reach('later_key_voted');
  if (!mayCount && ticket.id < (view.clients.get(actor.id)?.replaced_at ?? 0))
    findings.reach(actor.id === ticket.requester ? 'later_key_voted_on_own_ticket' : 'later_key_voted_again');
}
