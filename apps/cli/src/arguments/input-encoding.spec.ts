import { checkArgumentBytes, checkVariableBytes } from './input-encoding';

describe('the replacement character U+FFFD', () => {
  it('is rejected in an argument, which the error does not repeat', () => {
    expect(() => checkArgumentBytes(['put', 'café'])).not.toThrow();
    expect(() => checkArgumentBytes(['put', 'caf\uFFFD'])).toThrow(/^argument 2 is not valid UTF-8(?!.*caf)/);
  });

  it('is rejected in the selected environment variables', () => {
    const env = { PLACE: 'caf\uFFFD', NAME: 'café' };
    expect(() => checkVariableBytes(env)).toThrow('the environment variable PLACE is not valid UTF-8');
    expect(() => checkVariableBytes(env, /^NAME$/)).not.toThrow();
  });
});
