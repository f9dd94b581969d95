import { actionDigest } from '@concordat/client/browser-client';
import { askedTicket } from '../testing/tickets';
import { fetchArguments } from './large-arguments';
import type { ask } from './requests';

const action = { kind: 'write', resource: '', arguments: 'abcd' };
const ticket = askedTicket({ ...action, arguments: null, arguments_bytes: 6, digest: actionDigest(action) });
const serving = (...parts: readonly string[]) =>
  ((_: string, { part }: { part: number }) =>
    Promise.resolve({ text: parts[part], more: part + 1 < parts.length })) as unknown as typeof ask;

describe('large ticket arguments fetched in parts', () => {
  it('are joined from their parts', async () => {
    expect(await fetchArguments(serving('"a', 'bc', 'd"'), ticket)).toBe('"abcd"');
  });

  it('are rejected if a part is changed or missing', async () => {
    for (const server of [serving('"a', 'bX', 'd"'), serving('"a', 'd"'), serving('"a')])
      await expect(fetchArguments(server, ticket)).rejects.toThrow("does not match the ticket's digest");
  });
});
