import { withoutInput } from './execution-halt';

describe('an exception of execution in the log', () => {
  it.each([
    [new SyntaxError('Cannot convert secret to a BigInt'), 'SyntaxError: [omitted]'],
    [new TypeError('the key "a"\n    at secret" is bad'), 'TypeError: the key [omitted] is bad'],
    [Object.assign(new RangeError('too long'), { input: 'secret' }), 'RangeError: too long'],
    ['secret', 'Error: a string was thrown'],
  ])('has its type and location, but no input (%#)', (thrown, firstLine) => {
    const logged = withoutInput(thrown);
    expect(logged.stack?.split('\n').slice(0, 2)).toEqual([firstLine, expect.stringContaining('execution-halt')]);
    expect(JSON.stringify(logged, Object.getOwnPropertyNames(logged))).not.toContain('secret');
  });
});
