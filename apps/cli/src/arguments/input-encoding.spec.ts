import { checkArgumentBytes, checkVariableBytes } from './input-encoding';

const latin1 =
  (...entries: readonly string[]) =>
  (): Buffer[] =>
    entries.map((entry) => Buffer.from(entry, 'latin1'));
const unknown = (): undefined => undefined;
const REAL_REPLACEMENT = '\xef\xbf\xbd';

describe('a command-line argument with the replacement character U+FFFD', () => {
  const args = ['put', 'caf\uFFFD'];

  it('is rejected if the character replaces an invalid UTF-8 byte', () => {
    expect(() => checkArgumentBytes(args, {}, latin1('node', 'main', 'put', 'caf\xe9'))).toThrow(
      'argument 2 is not valid UTF-8',
    );
  });

  it('is accepted if the user typed that character', () => {
    expect(() => checkArgumentBytes(args, {}, latin1('node', 'main', 'put', `caf${REAL_REPLACEMENT}`))).not.toThrow();
  });

  it('is rejected if the original bytes are unavailable', () => {
    expect(() => checkArgumentBytes(args, {}, unknown)).toThrow('cannot be distinguished');
    const afterNpx = latin1('put', `caf${REAL_REPLACEMENT}`);
    expect(() => checkArgumentBytes(args, { npm_lifecycle_script: "'concordat'" }, afterNpx)).toThrow('distinguished');
  });
});

describe('UTF-8 validation of environment variables', () => {
  const environment = latin1(`REAL=${REAL_REPLACEMENT}`, 'SECRET=a=caf\xe9');

  it('rejects an invalid variable, and reports its name but not its value', () => {
    expect(() => checkVariableBytes({}, /^/, environment)).toThrow(
      /^the environment variable SECRET is not valid[^=]*$/,
    );
    expect(() => checkVariableBytes({ PLACE: 'caf\uFFFD' }, /^/, unknown)).toThrow('PLACE contains U+FFFD');
  });

  it('accepts a valid variable, and ignores an invalid one that is not used', () => {
    expect(() => checkVariableBytes({}, /^REAL$/, environment)).not.toThrow();
  });
});
