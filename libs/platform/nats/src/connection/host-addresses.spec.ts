import { HostAddresses } from './host-addresses';

/** A fake DNS resolver whose lookups the test completes. */
class Names {
  readonly asked: { readonly host: string; tell(addresses: string[]): void; fail(): void }[] = [];
  readonly addresses = new HostAddresses(
    (host) =>
      new Promise((tell, reject) =>
        this.asked.push({ host, tell, fail: () => reject(new Error(`ENOTFOUND ${host}`)) }),
      ),
  );
}

describe("DNS resolution of a broker's host", () => {
  let names: Names;
  beforeEach(() => {
    names = new Names();
  });

  it('returns the latest DNS result, and skips the lookup for an IP address', async () => {
    for (const told of [['10.0.0.1'], ['10.0.0.2', '::1']]) {
      const found = names.addresses.of('broker');
      names.asked.at(-1)?.tell(told);
      expect(await found).toEqual(told);
    }
    expect(await names.addresses.of('10.0.0.9')).toEqual(['10.0.0.9']);
    expect(names.asked.map(({ host }) => host)).toEqual(['broker', 'broker']);
  });

  it('returns the last known addresses while DNS hangs or fails, with one lookup at a time', async () => {
    const first = names.addresses.of('broker');
    names.asked[0]?.tell(['10.0.0.1']);
    await first;
    for (let attempt = 0; attempt < 3; attempt++) expect(await names.addresses.of('broker')).toEqual(['10.0.0.1']);
    expect(names.asked).toHaveLength(2);
    // A DNS response that arrives late is used for the next connection attempt.
    names.asked[1]?.tell(['10.0.0.7']);
    await Promise.resolve();
    expect(await names.addresses.of('broker')).toEqual(['10.0.0.7']);
    names.asked[2]?.fail();
    await new Promise(setImmediate);
    const fourth = names.addresses.of('broker');
    names.asked[3]?.fail();
    expect(await fourth).toEqual(['10.0.0.7']);
  });

  it('fails on a DNS error or timeout if no earlier result is known', async () => {
    const found = names.addresses.of('nowhere');
    names.asked[0]?.fail();
    await expect(found).rejects.toThrow('ENOTFOUND nowhere');
    await expect(names.addresses.of('silent')).rejects.toThrow('the DNS lookup of silent timed out after 2000 ms');
  });
});
