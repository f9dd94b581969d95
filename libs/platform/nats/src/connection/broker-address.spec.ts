import { brokerAddresses } from './broker-address';

describe('broker address parsing', () => {
  it.each([
    ['a single address', 'nats://127.0.0.1:4222', 'nats://127.0.0.1:4222'],
    ['an address without a scheme', 'broker:4222', 'nats://broker:4222'],
    ['an address with a password', 'nats://me:a%2Fb@broker', 'nats://me:a%2Fb@broker'],
    ['a comma-separated list', 'tls://a:4222, tls://b:4222,', 'tls://a:4222,tls://b:4222'],
    ['an upper-case scheme', 'TLS://a', 'tls://a'],
    ['tcp:// as an alias of nats://', 'tcp://me:pw@a:4222', 'nats://me:pw@a:4222'],
    ['an IPv6 address', 'nats://[::1]:4222', 'nats://[::1]:4222'],
  ])('accepts %s', (_, text, url) => expect(brokerAddresses(text)).toEqual({ url }));

  it.each([
    '',
    ',',
    'nats://',
    'nats://a:99999',
    'nats://a b',
    'http://127.0.0.1:8002',
    'nats://a nats://b',
    '"nats://a"',
  ])('rejects %j', (text) =>
    expect(brokerAddresses(text)).toMatchObject({ fault: expect.stringMatching(/^must be/) as string }),
  );

  it('explains that a password needs percent-encoding, without revealing the password', () => {
    const { fault } = brokerAddresses('nats://me:sec/ret@broker') as { readonly fault: string };
    expect(fault).toContain('%2F');
    expect(fault).not.toMatch(/sec|ret/);
  });
});
