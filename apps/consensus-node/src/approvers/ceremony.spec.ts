import { createLabel } from './ceremony';

describe("a passkey's label", () => {
  it('has the name, the time and the swarm', () => {
    expect(createLabel('acme/alice', 'prod', 0)).toMatch(/^acme\/alice, 1970-01-01 00:00 UTC, \w{6} \(prod\)$/);
  });

  it('differs in its first 64 bytes from that of another passkey with the same long name', () => {
    const start = (): string => createLabel(`${'p'.repeat(32)}/${'n'.repeat(40)}`, 'prod', 0).slice(0, 64);
    expect(start()).not.toBe(start());
  });
});
