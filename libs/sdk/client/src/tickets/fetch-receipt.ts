import type { Ticket } from '@concordat/shared-state';
import { callLimitsOf } from '../state/channel';
import { hasCode } from '../state/state-error';
import type { CallOptions } from '../state/types';
import { asStateError } from '../state/unsigned-channel';
import { UnprovenError } from '../swarm/errors';
import { call, UNVERIFIED } from '../swarm/links/link';
import { unlessAborted } from '../swarm/waiting';
import { readTicket, type TicketParts } from './ticket-parts';
import { type TicketReceipt, verifyReceipt } from './ticket-receipt';

/** Verifies a receipt. A Byzantine member could return an old receipt, or the receipt of another ticket. */
async function check(
  parts: TicketParts,
  receipt: TicketReceipt | null,
  { id, revision }: Pick<Ticket, 'id' | 'revision'>,
): Promise<void> {
  if (parts.checks === undefined) return;
  const { trust, proofs } = parts.checks;
  await proofs.reach(receipt?.epoch);
  const verdict = verifyReceipt(receipt, trust.genesis, trust.primitives, { epochs: proofs.epochs });
  if (!verdict.holds) throw new UnprovenError(`the receipt of ticket ${id} is invalid: ${verdict.reason}`);
  if (verdict.epoch !== proofs.epochs.newest.epoch || verdict.ticket.id !== id || verdict.ticket.revision < revision)
    throw new UnprovenError(`the receipt is outdated, or is not for ticket ${id}`);
}

/** Fetches a receipt of at least this revision, and asks another member if one returns an invalid receipt. */
export async function fetchReceipt(
  parts: TicketParts,
  { id, revision }: Pick<Ticket, 'id' | 'revision'>,
  options: CallOptions,
): Promise<TicketReceipt> {
  const { members } = parts.channel;
  try {
    return await members.withFailover({ ...callLimitsOf(options, parts.channel), race: UNVERIFIED }, async (asking) => {
      const limits = callLimitsOf(asking);
      const receipt = (await call(
        members.link,
        'get_receipt',
        { ticket: id, at_least: revision },
        asking,
      )) as TicketReceipt;
      await parts.channel.confirmEpoch?.(limits);
      await unlessAborted(check(parts, receipt, { id, revision }), asking.signal);
      return receipt;
    });
  } catch (thrown) {
    const refusal = asStateError(thrown);
    if (parts.checks === undefined) throw refusal;
    // Only one member has reported that the ticket is unknown. Confirm that with a read through the log, because the
    // client throws a StateError only if f + 1 members have signed it.
    if (hasCode(refusal, 'UNKNOWN_TICKET')) await readTicket(parts, id, options);
    throw thrown;
  }
}
