import { tryParseJson } from '@concordat/protocol';
import { markOf, splitTextBlocks } from '@concordat/shared-state/text-blocks';
import type { Ticket } from './answers';
import { visibleJson } from './state-text';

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

export function shownAction(ticket: Ticket, pasted = NOTHING_PASTED): ShownAction {
  const { id, kind, resource, cost_max: costMax } = ticket;
  const { text, salt } = ticket.arguments === null ? pasted : { text: ticket.arguments, salt: '' };
  return { id, kind, resource, costMax, arguments: tryParseJson(text), salt: salt === '' ? undefined : salt };
}

/**
 * Arguments with more lines than this are shown on one line, so that they do not push the ticket's other fields off the
 * screen.
 */
const LINES_MAX = 30;

function jsonText(value: unknown, linesMax: number): string {
  const indented = JSON.stringify(value, null, 2);
  return indented.split('\n', linesMax + 1).length > linesMax ? JSON.stringify(value) : indented;
}

/**
 * Formats a complete value as JSON. Line breaks inside strings are shown as escapes, so they cannot fake additional
 * fields.
 */
export const argumentsText = (value: unknown, linesMax = LINES_MAX): string => visibleJson(jsonText(value, linesMax));

/** Formats the complete arguments as JSON and the multi-line texts to which the JSON refers. */
export function shownArguments(value: unknown): ReturnType<typeof splitTextBlocks> {
  const { json, blocks } = splitTextBlocks(jsonText(value, LINES_MAX));
  return { json: visibleJson(json), blocks };
}

/** Marks each line break. Otherwise a command on a new line could look like the wrapped end of a comment. */
export const withLineEnds = (text: string): string => text.replaceAll('↵', markOf).replaceAll('\n', '↵\n');

/** Returns true if the requester kept the arguments out of the log. */
export const isPrivate = (ticket: Ticket): boolean => ticket.arguments === null && ticket.arguments_bytes === undefined;
