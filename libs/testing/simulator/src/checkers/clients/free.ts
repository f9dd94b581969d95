import { fromBase64Url, supports, utf8Text } from '@concordat/protocol';
import type { TicketState } from '@concordat/shared-state';
import type { ClientModel, Findings, Step } from './model';
import { isRejected } from './ticket-memory';

const RULE = 'client-free';
const MAY_HAVE_RUN: readonly TicketState[] = ['started', 'unsure', 'done', 'failed'];

/** Returns the key that a cursor names. No schedule has enough other items to end a step before the keys. */
const keyAt = (cursor: unknown): string | undefined =>
  typeof cursor === 'string' ? utf8Text(fromBase64Url(cursor).subarray(1)) : undefined;

/** Checks that a successful `free_client` removed exactly what Spec §17.5 lists, between its two cursors. */
export function checkFree(model: ClientModel, findings: Findings, step: Step<'free_client'>): void {
  const { request, result, before, after } = step;
  const { id } = request;
  const from = keyAt(request.after) ?? '';
  const next = keyAt('next' in result && result.next);
  const hasChoice = supports(model.table, 'keptSharedKeys');
  const heir = hasChoice ? `#${model.clients.get(id)?.party ?? ''}` : id;
  for (const [key, { account, lease }] of before.keys) {
    const isPrivate = key.startsWith(`~${id}/`);
    const isOwn = key >= from && (next === undefined || key < next) && (account === id || isPrivate);
    const mayDelete = isPrivate || !hasChoice || request.delete_shared === true;
    const isFreed =
      before.leases.get(lease)?.owner === id ||
      (isOwn && mayDelete && ['write', 'open'].includes(model.rightOf(id, key)));
    const kept = isOwn ? heir : account;
    findings.expect(RULE, `the account of the key ${key}`, after.keys.get(key)?.account ?? null, isFreed ? null : kept);
    if (isOwn) findings.reach(isFreed ? 'freed_key' : 'kept_key');
  }
  if (request.after === undefined) checkFirstStep(model, findings, step);
  else if (after.keys.size < before.keys.size) findings.reach('free_continued');
}

function checkFirstStep(
  model: ClientModel,
  findings: Findings,
  { request: { id }, before, after }: Step<'free_client'>,
): void {
  for (const [part, requester] of before.uploads) {
    findings.expect(RULE, `whether the part ${part} is kept`, after.uploads.has(part), requester !== id);
    findings.reach(requester === id ? 'freed_upload' : 'kept_upload');
  }
  for (const [lease, { owner }] of before.leases) {
    findings.expect(RULE, `whether lease ${lease} is kept`, after.leases.has(lease), owner !== id);
    if (owner === id) findings.reach('freed_lease');
  }
  for (const [ticket, stored] of before.tickets) {
    const { account, requester, state } = stored;
    const isRevoked = requester === id && (state === 'asked' || state === 'granted');
    const isFreed = account === id && !MAY_HAVE_RUN.includes(state) && !(model.keepsRejections && isRejected(stored));
    const kept = isRevoked ? 'revoked' : state;
    findings.expect(
      RULE,
      `ticket ${ticket}`,
      after.tickets.get(ticket)?.state ?? 'deleted',
      isFreed ? 'deleted' : kept,
    );
    if (account === id) findings.reach(isFreed ? 'freed_ticket' : 'kept_ticket');
  }
}
