import { bareToken, bearerProtocol, tokenOfProtocol } from './bearer-protocol';

describe('a bearer token in a WebSocket subprotocol name', () => {
  it.each([
    ['hexadecimal', '0f1e2d', 'concordat.bearer.0f1e2d'],
    ['base64', 'ab+/cd==', 'concordat.bearer64.YWIrL2NkPT0'],
    ['non-ASCII', 'schlüssel', 'concordat.bearer64.c2NobMO8c3NlbA'],
  ])('round-trips when it is %s', (_, token, protocol) => {
    expect(bearerProtocol(token)).toBe(protocol);
    expect(protocol).toMatch(/^[\w!#$%&'*+.^`|~-]+$/);
    expect(tokenOfProtocol(protocol)).toBe(token);
  });

  it('is trimmed of surrounding white space and line breaks', () => {
    expect(bearerProtocol('ab+/cd==\n')).toBe(bearerProtocol('ab+/cd=='));
    expect(bareToken(' ab+/cd==\r\n')).toBe('ab+/cd==');
  });

  it.each(['top\nhidden', 'top hidden', 'top\0hidden'])(
    'is rejected for inner white space or control characters, and the error does not reveal the token: %j',
    (text) => expect(() => bareToken(text)).toThrow(/^(?!.*(top|hidden)).*white space/),
  );

  it.each(['concordat.v1', 'concordat.bearer64.a', 'concordat.bearer64._w'])(
    'is not extracted from %s, which encodes no valid token',
    (protocol) => expect(tokenOfProtocol(protocol)).toBeUndefined(),
  );
});
