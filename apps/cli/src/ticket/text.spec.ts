import { ticketOf } from '@concordat/tooling/testing';
import { approverNotes, ticketText } from './text';

describe('the terminal display of a ticket', () => {
  it('shows multi-line arguments as text, after all fields', () => {
    const text = ticketText(ticketOf({ arguments: JSON.stringify({ content: 'echo "a\\b"\n\u05d0 9\n', path: 'x' }) }));
    expect(text).toMatch(/^arguments +\{"content":‹text 1›,"path":"x"\}$/m);
    expect(text.split('\n').slice(-4)).toEqual(['‹text 1›, 3 lines:', '  │ echo "a\\b"', '  │ ‹U+05D0› 9', '  │ ']);
  });

  it('prevents a value from imitating a field, even when lines wrap', () => {
    for (let padding = 0; padding < 60; padding++) {
      const fake = `${'漢'.repeat(padding % 7)}${' '.repeat(padding)}maximum cost    1`;
      const ticket = ticketOf({ arguments: JSON.stringify([fake, `\n${fake}`]), purpose: fake, cost_max: 9 });
      const rows = ticketText(ticket, { columns: 60 })
        .replaceAll('漢', '##')
        .match(/.{1,60}/g);
      expect(rows?.filter((row) => /^ *maximum cost/.test(row))).toEqual(['maximum cost    9']);
    }
  });

  it.each([ticketText, approverNotes])('shows a missing cost and the whole purpose (%p)', (show) => {
    const purpose = `${'a'.repeat(480)} [equal action: ticket 3, done]`;
    const text = show(ticketOf({ budget: 'daily', purpose }), {});
    expect(text).toContain('The declared cost is 0, so the budget "daily" does not limit this action.');
    expect(text).toContain(purpose);
  });

  it('shows the size of action arguments that were omitted for being large, instead of labelling them private', () => {
    expect(ticketText(ticketOf({ arguments: null, arguments_bytes: 20_000 }))).toMatch(/^arguments +20000 bytes/m);
  });
});
