import type { Ticket } from './answers';
import { visible } from './state-text';

/**
 * The ticket data that a vote covers. The page computes the signed digest from the same data that it displays, so the
 * server cannot make a person approve something other than what they saw.
 */
export interface ShownAction {
  readonly id: number;
  readonly kind: string;
  readonly resource: string;
  /** The parsed arguments. Undefined if the page does not have them. */
  readonly arguments: unknown;
  readonly salt: string | undefined;
  readonly costMax: number;
}

/** The arguments and salt that a person pasted for a ticket with private arguments. */
export interface Pasted {
  readonly text: string;
  readonly salt: string;
}

export const NOTHING_PASTED: Pasted = { text: '', salt: '' };

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

export function shownAction(ticket: Ticket, pasted = NOTHING_PASTED): ShownAction {
  const { id, kind, resource, cost_max: costMax } = ticket;
  const { text, salt } = ticket.arguments === null ? pasted : { text: ticket.arguments, salt: '' };
  return { id, kind, resource, costMax, arguments: parsed(text), salt: salt === '' ? undefined : salt };
}

/**
 * Arguments with more lines than this are shown on one line, so that they do not push the ticket's other fields off the
 * screen.
 */
const LINES_MAX = 30;

/**
 * Formats the complete arguments as JSON. Line breaks inside strings are shown as escapes, so a requester cannot use
 * them to fake additional fields.
 */
export function argumentsText(value: unknown, linesMax = LINES_MAX): string {
  const lines = JSON.stringify(value, null, 2).split('\n');
  return (lines.length > linesMax ? [JSON.stringify(value)] : lines).map(visible).join('\n');
}
