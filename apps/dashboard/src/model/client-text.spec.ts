import type { Client, QuotaReport } from './answers';
import { expiryText, fullestOf, standingOf } from './client-text';

const DAY_MS = 86_400_000;
const clientWith = (fields: Partial<Client>): Client =>
  ({ party: 'acme', state: 'admitted', expires_at: null, ...fields }) as Client;

describe("the live page's text about a client", () => {
  it.each<[Partial<Client>, string, string]>([
    [{}, 'active', 'good'],
    [{ expires_at: 9 * DAY_MS }, 'active', 'good'],
    [{ expires_at: 8 * DAY_MS }, 'active, expires soon', 'care'],
    [{ expires_at: DAY_MS }, 'expired', 'bad'],
    [{ state: 'revoked', expires_at: DAY_MS }, 'revoked', 'bad'],
    [{ state: 'freed' }, 'revoked and freed', 'bad'],
    [{ party: 'gone' }, 'departed: its party is not a member', 'bad'],
  ])('has the status of %j', (fields, text, tone) => {
    expect(standingOf(clientWith(fields), ['acme'], DAY_MS)).toEqual({ text, tone });
  });

  it('calls no client departed while the members are unknown', () => {
    expect(standingOf(clientWith({}), undefined, 0).text).toBe('active');
  });

  it.each([
    [null, 'never'],
    [Date.UTC(2030, 1, 3, 4, 5, 59), '2030-02-03 04:05 UTC'],
    [Number.MAX_SAFE_INTEGER, '9007199254740991 ms after 1970'],
  ])('has the expiry %j', (at, text) => expect(expiryText(clientWith({ expires_at: at }))).toBe(text));

  it.each<[QuotaReport['max'], string, string]>([
    [{}, 'Size: 1 KiB', 'good'],
    [{ bytes: 4096, keys: 100 }, 'Size: 1 KiB of 4 KiB', 'good'],
    [{ bytes: 4096, keys: 10 }, 'Keys: 9 of 10, nearly full', 'care'],
    [{ keys: 10, leases: 0 }, 'Leases: 0 of 0, full', 'bad'],
  ])('names the fullest of the quotas %j', (max, text, tone) => {
    const used = { bytes: 1024, keys: 9, leases: 0, tickets: 0, clients: 0 };
    expect(fullestOf({ holder: 'acme/a', max, used })).toEqual({ text, tone });
  });
});
