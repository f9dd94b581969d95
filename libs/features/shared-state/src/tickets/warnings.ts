// The warnings that every view of a ticket shows to approvers. This file has no imports, so that the live page can load
// it without the rest of the library.

interface Costed {
  readonly budget: string | null;
  readonly cost_max: number;
  readonly cost_from?: string;
}

/** The remark that a client appends to a purpose (docs/actions.md). */
const EQUAL_ACTION = /\[equal action: (ticket \d{1,16}, (?:asked|granted|started|unsure|done|failed))\]/g;

/** Returns a warning if the ticket passes its budget whatever the action costs. */
export const costWarning = ({ budget, cost_max: costMax, cost_from: pointer }: Costed): string | undefined =>
  budget === null || costMax > 0 || pointer !== undefined
    ? undefined
    : `No cost was declared, so the budget "${budget}" does not limit this action.`;

/** Returns a ticket's warnings as sentences. They contain no free text from the requester. */
export function ticketWarnings(ticket: Costed & { readonly purpose: string }): string[] {
  const equal = Array.from(ticket.purpose.matchAll(EQUAL_ACTION)).at(-1)?.[1];
  const repeat = equal === undefined ? undefined : `This may repeat an equal action: ${equal}.`;
  return [costWarning(ticket), repeat].filter((warning) => warning !== undefined);
}
