import { utf8Length } from '@concordat/protocol';
import { type Ticket, TICKET_BOUNDS } from '@concordat/shared-state';
import type { ActionCall } from './action-call';

// The remarks that a call appends to a ticket's purpose. The Python client writes and reads the same format.

const LABEL_BYTES_MAX = 128;
const CUT = '…';

function shortened(text: string, bytesMax: number): string {
  if (utf8Length(text) <= bytesMax) return text;
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(bytesMax - utf8Length(CUT)));
  return text.slice(0, read) + CUT;
}

/** Returns the call's purpose, followed by an equal action's ticket and by the caller. */
export function purposeOf({ request: { purpose = '' }, caller }: ActionCall, equal: Ticket | undefined): string {
  // The request fails with an error that names the limit.
  if (utf8Length(purpose) > TICKET_BOUNDS.reasonBytes) return purpose;
  const remarks =
    (equal === undefined ? '' : ` [equal action: ticket ${equal.id}, ${equal.state}]`) +
    (caller === undefined ? '' : ` [${shortened(caller.label, LABEL_BYTES_MAX)} #${caller.id}]`);
  if (purpose === '') return remarks.trimStart();
  return shortened(purpose, TICKET_BOUNDS.reasonBytes - utf8Length(remarks)) + remarks;
}
