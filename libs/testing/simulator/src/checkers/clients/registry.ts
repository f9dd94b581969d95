import { canonicalJson, fromBase64Url } from '@concordat/protocol';
import type { AdmittedClient } from '@concordat/shared-state';
import type { ClientKeys } from '../../clients/client-keys';
import type { ClientEvent } from '../../clients/reach';
import type { ClientModel, Findings, Step } from './model';

const RULE = 'client-admission';

/** Checks an admission against the table of Spec §17.1, and applies it to the model. */
export function checkAdmission(
  model: ClientModel,
  findings: Findings,
  step: Step<'admit_client'>,
  keys: ClientKeys,
): void {
  const { actor, request, status, result } = step;
  const { party, name, key, role, quota = {}, expires_at: expiresAt = null } = request;
  const keyId = keys.idOf(fromBase64Url(key));
  const old = model.clientWithKey(keyId);
  const id = old?.id ?? keyId;
  const revision = old?.revision ?? 0;
  const record: AdmittedClient = {
    id,
    party,
    name,
    key,
    role,
    quota,
    expires_at: expiresAt,
    ...(old?.replaced_at !== undefined && { key_id: keyId, replaced_at: old.replaced_at }),
    state: 'admitted',
    revision,
  };
  const namesakes = [...model.clients.values()].filter(
    (each) => each.id !== id && each.party === party && each.name === name,
  );
  const isNew = old?.party !== party;
  const rows: readonly (readonly [boolean, string, ClientEvent])[] = [
    [actor.party !== party, 'NOT_PERMITTED', 'admission_for_other_party'],
    [model.reserved.has(keyId), 'INVALID_FIELD', 'admission_of_reserved_key'],
    [model.refusalOf(keyId, true) === 'replaced', 'CONFLICT', 'admission_of_replaced_key'],
    [canonicalJson(old ?? null) === canonicalJson(record), 'ok', 'admission_repeated'],
    [old !== undefined && old.state !== 'admitted', 'CONFLICT', 'admission_of_revoked_key'],
    [
      old !== undefined && (isNew || old.name !== name) && model.parties.includes(old.party),
      'CONFLICT',
      'admission_of_taken_key',
    ],
    [namesakes.some(({ state }) => state === 'admitted'), 'CONFLICT', 'admission_of_taken_name'],
    [(request.if_revision ?? revision) !== revision, 'CONFLICT', 'admission_outdated'],
    [isNew && !keys.hasConsent(request), 'INVALID_FIELD', 'admission_forged'],
  ];
  const row = rows.find(([applies]) => applies);
  if (row !== undefined) {
    findings.expect(RULE, `the result (${row[2]})`, status, row[1]);
    findings.reach(row[2]);
    return;
  }
  // The check of quotas verifies this failure.
  if (isNew && status === 'STATE_FULL') return;
  findings.expect(RULE, 'the result', status, 'ok');
  const wasExpired = model.refusalOf(keyId, true) === 'expired';
  model.clients.set(id, { ...record, revision: result.revision });
  if (model.rules.default_shares === 'after_first_client') model.rules = { ...model.rules, default_shares: 'on' };
  findings.reach(actor.id === '' ? 'admitted_by_gateway' : 'admitted_by_member_key');
  if (old !== undefined) findings.reach(isNew ? 'adopted' : 'client_changed');
  if (id !== keyId) findings.reach('later_key_changed');
  if (wasExpired && model.refusalOf(keyId, true) === undefined) findings.reach('expiry_extended');
  if (isNew && namesakes.length > 0) findings.reach('name_reused');
}

/** Checks who revokes or frees a client, and applies the request to the model. */
export function checkRemoval(
  model: ClientModel,
  findings: Findings,
  step: Step<'revoke_client' | 'free_client'>,
): void {
  const { actor, request, status, result } = step;
  const client = model.clients.get(request.id);
  const expect = (expected: string): void => findings.expect('client-revocation', 'the result', status, expected);
  if (actor.isLoneOperator && request.op === 'free_client' && client?.state === 'revoked')
    findings.reach(actor.hasOperatorRights ? 'lone_free_continued' : 'lone_free_refused');
  if (actor.party === undefined && !actor.hasOperatorRights) expect('NOT_PERMITTED');
  else if (client === undefined) expect('UNKNOWN_CLIENT');
  else if (actor.party !== client.party && !actor.hasOperatorRights) {
    expect('NOT_PERMITTED');
    findings.reach('revocation_by_other_party');
  } else if (request.op === 'free_client' && client.state === 'admitted') {
    expect('WRONG_STATE');
    findings.reach('free_before_revocation');
  } else if ('next' in result && result.next !== null) {
    if (!actor.hasOperatorRights || model.continuesFreeing(request)) return;
    const shared = 'delete_shared' in request && request.delete_shared && { freeing_shared: true as const };
    model.clients.set(client.id, { ...client, freeing: true, ...shared, revision: result.revision });
    findings.reach('free_begun_by_operators');
  } else {
    expect('ok');
    const state = request.op === 'free_client' ? 'freed' : 'revoked';
    if (client.state === 'freed' || client.state === state) return;
    model.clients.set(client.id, { ...client, state, revision: result.revision });
    if (state === 'revoked') findings.reach(actor.hasOperatorRights ? 'revoked_by_operators' : 'revoked_by_party');
  }
}
