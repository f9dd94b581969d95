import { askedTicket } from '../testing/tickets';
import { argumentsText, shownAction, withLineEnds } from './shown-action';

describe('the arguments that are shown', () => {
  it.each([
    ['a line break', 'a\nb', String.raw`"a\nb"`],
    ['a terminal escape', '\u001b[2J\u009b', String.raw`"\u001b[2J\u{9b}"`],
    ['text that is turned around', '\u202egnp.exe\u2066', String.raw`"\u{202e}gnp.exe\u{2066}"`],
    [
      'what has no shape',
      'a\u200b\ufe01\u3164\u{e0041}\u2028',
      String.raw`"a\u{200b}\u{fe01}\u{3164}\u{e0041}\u{2028}"`,
    ],
    ['what only looks like an escape', String.raw`\u{202e}`, String.raw`"\\u{202e}"`],
    ['a field', { 'a\u202e': null }, '{\n  "a\\u{202e}": null\n}'],
  ])('hide nothing: %s', (_, value, text) => {
    expect(argumentsText(value)).toBe(text);
  });

  it('mark real line breaks, and nothing else in the same way', () => {
    expect(withLineEnds('a↵b\nc')).toBe('a‹U+21B5›b↵\nc');
  });

  it('are whole, on fewer lines, where they are long', () => {
    const many = Array.from({ length: 2_000 }, (_, n) => n);
    expect(argumentsText(many)).toBe(JSON.stringify(many));
  });

  it("are a person's own only where the log has none", () => {
    const pasted = { text: 'null', salt: 's' };
    expect(shownAction(askedTicket(), pasted)).toMatchObject({ arguments: { amount: 90 }, salt: undefined });
    expect(shownAction(askedTicket({ arguments: null }), pasted)).toMatchObject({ arguments: null, salt: 's' });
    expect(shownAction(askedTicket({ arguments: null }))).toMatchObject({ arguments: undefined });
  });
});
