import { memberAddress } from './member-address';

describe("parsing of a member's HTTP address", () => {
  it.each([
    ['http://127.0.0.1:8002', 'http://127.0.0.1:8002'],
    ['http://127.0.0.1:8002/', 'http://127.0.0.1:8002'],
    ['127.0.0.1:8002', 'http://127.0.0.1:8002'],
    ['localhost:8002', 'http://localhost:8002'],
    ['HTTPS://Swarm.example.org', 'https://swarm.example.org'],
    [' https://example.org/swarm-1//\r\n', 'https://example.org/swarm-1'],
    ['http://[::1]:8002', 'http://[::1]:8002'],
    // A relative address, as used in a browser.
    ['/swarm-1/', '/swarm-1'],
  ])('accepts and normalizes %j', (text, address) => expect(memberAddress(text)).toBe(address));

  it.each(['nats://127.0.0.1:4222', 'http://a b', 'http://127.0.0.1:99999', 'http://'])('rejects %j', (text) =>
    expect(() => memberAddress(text)).toThrow(/^servers: .*is not an address/),
  );

  it('rejects an address with a password, without printing the password', () => {
    expect(() => memberAddress('http://me:secret@host')).toThrow(/^servers: the address of host contains a user name/);
    expect(() => memberAddress('http://me:sec ret@ho st')).toThrow(/^servers: one of the values is not an address/);
  });
});
