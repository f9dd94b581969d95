import { CliError, type DocumentedCode, EXIT } from '@concordat/tooling';
import { Output } from './output';
import { startSpinner } from './spinner';

jest.mock('./spinner');

function printed(code: DocumentedCode, interactive: boolean, json = false): string {
  let text = '';
  const write = (more: string): void => void (text += more);
  new Output({ env: {}, interactive, out: write, err: write }, json).failure(new CliError(EXIT.no, code, 'it failed.'));
  return text;
}

describe('the code of an error', () => {
  it('follows the message in a terminal', () => {
    expect(printed('NO_SWARM', true)).toMatch(/^concordat: it failed\.\n {4}error code: NO_SWARM \(see .*\)\n$/);
  });

  it('does not change the output that scripts read', () => {
    expect(printed('NO_SWARM', false)).toBe('concordat: it failed.\n');
    expect(JSON.parse(printed('NO_SWARM', true, true))).toEqual({ error: { code: 'NO_SWARM', message: 'it failed.' } });
  });

  it('is left out if it is USAGE, or if a server has put control characters into it', () => {
    expect(printed('USAGE', true)).toBe('concordat: it failed.\n');
    // @ts-expect-error a code that is not in the table does not compile
    expect(printed('\u001b[2J', true)).toBe('concordat: it failed.\n');
  });
});

it.each([
  [0, 0, 'waiting\n'],
  [80, 1, ''],
])('progress in a terminal of %i columns starts %i spinners', (columns, spinners, lines) => {
  const before = process.stderr.columns;
  let text = '';
  const write = (more: string): void => void (text += more);
  jest.mocked(startSpinner).mockClear();
  process.stderr.columns = columns;
  new Output({ env: {}, interactive: true, out: write, err: write }, false).progress('waiting');
  process.stderr.columns = before;
  expect([jest.mocked(startSpinner).mock.calls.length, text]).toEqual([spinners, lines]);
});
