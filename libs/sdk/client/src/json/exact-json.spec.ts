import { parseExactly } from './exact-json';
import { CertificateError } from './json-fields';

describe('parseExactly', () => {
  it.each(['0.93999999999999995', '-2.50000000000000000001e-1', '1.0', '1E2', '9007199254740992'])(
    'accepts %s, which all JSON parsers read as the same number',
    (text) => expect(parseExactly(`{"a":[${text}]}`)).toEqual({ a: [Number(text)] }),
  );

  it.each(['9007199254740993', '1234567890123456789', '1.00000000000000000001', '1e-999', '1e999'])(
    'rejects %s, which JSON parsers may read as different numbers',
    (text) => {
      expect(() => parseExactly(`{"a":[${text}]}`)).toThrow(CertificateError);
      expect(() => parseExactly(`{"a":[${text}]}`)).toThrow(/^a\[0\] is a number that cannot be represented exactly/);
    },
  );
});
