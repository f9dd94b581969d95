import { portableHash as hash, toBase64Url, ZERO_DIGEST } from '@concordat/protocol';
import { voteChallenge } from './challenge';
import { enrolmentCode, isPasskeyOrigin, matchesEnrolmentCode, passkeyId, relyingPartyOf } from './identity';

describe("a passkey's origin", () => {
  it.each(['https://example.com', 'https://1.xn--p1ai:8443', 'http://localhost:8002', 'http://a.localhost'])(
    'can be %s',
    (origin) => {
      expect([isPasskeyOrigin(origin), relyingPartyOf(origin)]).toEqual([true, new URL(origin).hostname]);
    },
  );

  it.each([
    ...['http://example.com', 'http://notlocalhost', 'https://127.0.0.1', 'https://[::1]', 'https://a@example.com'],
    ...['https://example.com/', 'https://Example.com', 'https://example.com:443', 'http://localhost:80'],
    ...['https://example.com:65536', 'https://example.com\n', `https://${'a.'.repeat(124)}a`],
  ])('cannot be %j', (origin) => {
    expect(isPasskeyOrigin(origin)).toBe(false);
  });
});

describe('an enrolment code', () => {
  const id = toBase64Url(Uint8Array.from({ length: 32 }, (_, at) => 33 * at));

  it('has five bits from each of the first twelve bytes of the id', () => {
    expect(enrolmentCode(id)).toBe('0123-4567-89AB');
  });

  it.each([
    ['ol23 4567\u201389ab', true],
    ['0I23456789AB', true],
    ['0123-4567-89AC', false],
    ['0123', false],
    ['', false],
  ])('typed as %j matches: %s', (typed, matches) => {
    expect(matchesEnrolmentCode(id, typed)).toBe(matches);
  });
});

describe('the hashes of Spec §18', () => {
  it('have the specified inputs', () => {
    const passkey = { origin: 'https://a.example', algorithm: 'ES256' } as const;
    expect(passkeyId(hash, { party: 'n0', key: 'AA', passkey })).toBe(
      toBase64Url(hash(Buffer.from('concordat/1 passkey\n["n0","https://a.example","ES256","AA"]'))),
    );
    const vote = { voter: 'v', revision: 9, ticket: 7, digest: 'd', cost_max: 5, approve: true };
    expect(voteChallenge(hash, ZERO_DIGEST, vote).toHex()).toBe(
      hash(Buffer.from(`concordat/1 passkey-vote\n${'\0'.repeat(32)}["v",9,7,"d",5,true,""]`)).toHex(),
    );
  });
});
