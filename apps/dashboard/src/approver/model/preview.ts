import type { Ticket } from '@concordat/shared-state';

const CHARACTERS_MAX = { value: 40, all: 160 };

const shortened = (text: string, max: number): string =>
  text.length <= max ? text : `${text.slice(0, max).replace(/\p{Cs}$/u, '')}…`;

const valueText = (value: unknown): string => shortened(JSON.stringify(value), CHARACTERS_MAX.value);

function argumentTexts({ arguments: json, cost_from: amountPointer }: Ticket): string[] {
  if (json === null) return [];
  const value: unknown = JSON.parse(json);
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return [json];
  return Object.entries(value)
    .filter(([name]) => `/${name}` !== amountPointer)
    .map(([name, each]) => `${name}: ${valueText(each)}`);
}

/** Returns the start of a ticket's resource and arguments for a list, which shows the amount separately. */
export const previewOf = (ticket: Ticket): string =>
  shortened([ticket.resource, ...argumentTexts(ticket)].filter((text) => text !== '').join(', '), CHARACTERS_MAX.all);
