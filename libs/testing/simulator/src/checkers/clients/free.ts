import type { TicketState } from '@concordat/shared-state';
import type { ClientModel, Findings, Step } from './model';

const RULE = 'client-free';
const MAY_HAVE_RUN: readonly TicketState[] = ['started', 'unsure', 'done', 'failed'];

/** Checks that a successful `free_client` removed exactly what Spec §17.5 lists. No schedule needs a second step. */
export function checkFree(
  model: ClientModel,
  findings: Findings,
  { request: { id }, before, after }: Step<'free_client'>,
): void {
  for (const [lease, { owner }] of before.leases) {
    findings.expect(RULE, `whether lease ${lease} is kept`, after.leases.has(lease), owner !== id);
    if (owner === id) findings.reach('freed_lease');
  }
  for (const [key, { account, lease }] of before.keys) {
    const isOwn = account === id || key.startsWith(`~${id}/`);
    const isFreed =
      before.leases.get(lease)?.owner === id || (isOwn && ['write', 'open'].includes(model.rightOf(id, key)));
    findings.expect(RULE, `whether the key ${key} is kept`, after.keys.has(key), !isFreed);
    if (isOwn) findings.reach(isFreed ? 'freed_key' : 'kept_key');
  }
  for (const [ticket, { account, requester, state }] of before.tickets) {
    const isRevoked = requester === id && (state === 'asked' || state === 'granted');
    const isFreed = account === id && !MAY_HAVE_RUN.includes(state);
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
