import { askedTicket } from '../testing/tickets';
import { argumentsText, shownAction, withLineEnds } from './shown-action';

describe("the dashboard's display of the arguments of an action that awaits approval", () => {
  it.each([
    ['a line break', 'a\nb', String.raw`"a\nb"`],
    ['a terminal escape', '\u001b[2J\u009b', String.raw`"\u001b[2J\u{9b}"`],
    ['bidi control characters', '\u202egnp.exe\u2066', String.raw`"\u{202e}gnp.exe\u{2066}"`],
    [
      'invisible characters',
      'a\u200b\ufe01\u3164\u{e0041}\u2028',
      String.raw`"a\u{200b}\u{fe01}\u{3164}\u{e0041}\u{2028}"`,
    ],
    ['text that looks like an escape sequence', String.raw`\u{202e}`, String.raw`"\\u{202e}"`],
    ['a control character in a field name', { 'a\u202e': null }, '{\n  "a\\u{202e}": null\n}'],
  ])('escapes %s', (_, value, text) => {
    expect(argumentsText(value)).toBe(text);
  });

  it('marks line breaks with a symbol, and escapes that symbol in the text', () => {
    expect(withLineEnds('a↵b\nc')).toBe('a‹U+21B5›b↵\nc');
  });

  it('shows long arguments in full as compact JSON', () => {
    const many = Array.from({ length: 2_000 }, (_, n) => n);
    expect(argumentsText(many)).toBe(JSON.stringify(many));
  });

  it('shows arguments that the user pasted only if the ticket itself stores no arguments', () => {
    const pasted = { text: 'null', salt: 's' };
    expect(shownAction(askedTicket(), pasted)).toMatchObject({ arguments: { amount: 90 }, salt: undefined });
    expect(shownAction(askedTicket({ arguments: null }), pasted)).toMatchObject({ arguments: null, salt: 's' });
    expect(shownAction(askedTicket({ arguments: null }))).toMatchObject({ arguments: undefined });
  });
});
