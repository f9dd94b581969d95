import { Output } from '../output/output';
import { CapturedSurroundings } from '../testing/captured';
import { printCode } from './code-text';

function printed(code: string, outIsTerminal: boolean): { readonly out: string; readonly err: string } {
  const surroundings = Object.assign(new CapturedSurroundings(), { outIsTerminal });
  printCode(code, new Output(surroundings, false));
  return { out: surroundings.outText, err: surroundings.errText };
}

describe('printed code', () => {
  it.each([
    ['an escape sequence', '/*\u001b[8m*/ pay()', '/*\\u001b[8m*/ pay()'],
    ['a direction control', '/*\u202e*/ pay()', '/*\\u202e*/ pay()'],
    ['an invisible identifier', 'pay(\u3164)', 'pay(\\u3164)'],
    ['a carriage return that ends a comment', '// \rpay()', '// \\r\npay()'],
    ['a line separator that ends a comment', '// \u2028pay()', '// \\u2028\npay()'],
  ])('shows %s on a terminal, and keeps it for a pipe', (_, line, shown) => {
    const err = expect.stringMatching(/^warning: .*first in line 2/) as string;
    expect(printed(`a;\n${line}`, true)).toEqual({ out: `a;\n${shown}\n`, err });
    expect(printed(`a;\n${line}`, false)).toEqual({ out: `a;\n${line}`, err });
  });

  it('causes no warning for a file from Windows', () => {
    const code = '\uFEFFä;\r\n\tb;\r\n';
    expect(printed(code, true)).toEqual({ out: 'ä;\n\tb;\n', err: '' });
    expect(printed(code, false)).toEqual({ out: code, err: '' });
  });
});
