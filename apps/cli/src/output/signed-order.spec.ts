import { JsonText } from '@concordat/protocol';
import { cellText, renderTable } from '@concordat/tooling';
import { ticketOf } from '@concordat/tooling/testing';
import { Output } from './output';
import { CapturedSurroundings } from '../testing/captured';
import { ticketText } from '../ticket/text';

const HEBREW = 'pay \u05d0 9000 10 \u05d1';
const PLAIN = /^[ -~\n┌┐└┘├┤┬┴┼─│]*$/u;

describe("the CLI's output of signed text", () => {
  it.each([
    ['Hebrew letters', HEBREW],
    ['Arabic letters', '\u0627 9000 10 \u0628'],
    ['Arabic digits', '\u0669\u0660 \u0661\u0660'],
    ['presentation forms', '\ufb21 9000 10 \ufef5'],
    ['right-to-left letters beyond the first plane', '\u{1e900} 9000 10 \u{10900}'],
    ['Unicode bidi overrides, isolates and marks', '\u202e9000 \u206710\u2069 \u200f\u061c'],
    ['invisible characters', '9\u200b0\u3164\ufe0f\u{e0041}\u2028'],
  ])('is escaped on a terminal, to prevent visual reordering, if it contains %s', (_, text) => {
    const json = JSON.stringify({ text });
    const ticket = ticketOf({ arguments: json, purpose: text, resource: text, key: text, reason: text });
    expect(ticketText(ticket)).toMatch(PLAIN);
    expect(renderTable(['value'], [[text], [[text]], [{ text }], [new JsonText(json)]])).toMatch(PLAIN);
    expect(JSON.parse(cellText(new JsonText(json)))).toEqual({ text });
  });

  it('is not escaped if the text is in a left-to-right script', () => {
    expect(cellText('größe Привет 支払い 🙂')).toBe('größe Привет 支払い 🙂');
  });

  it('in JSON mode escapes right-to-left characters for a terminal but not for a pipe, and both forms parse to the same value', () => {
    const printed = (outIsTerminal: boolean): string => {
      const surroundings = Object.assign(new CapturedSurroundings(), { outIsTerminal });
      new Output(surroundings, true).result({ key: HEBREW, value: new JsonText(`"${HEBREW}\u009b"`) }, String);
      return surroundings.outText;
    };
    expect(printed(true)).toMatch(PLAIN);
    expect(printed(false)).toContain(HEBREW);
    expect(JSON.parse(printed(true))).toEqual(JSON.parse(printed(false)));
  });
});
