import { JsonText, writeJson } from '@concordat/protocol';
import { RefusedRequest } from '../ask-members';
import { UnreachableError } from './errors';
import { UnsignedProposals } from './unsigned-proposals';

/** Proposes from four callers concurrently. Returns the requests that were sent and each caller's result. */
async function burst(many: () => Promise<unknown>) {
  const sent: string[] = [];
  const proposals = new UnsignedProposals({
    isHttp: true,
    close: jest.fn(),
    ask: (verb, { value, values }) => {
      sent.push(writeJson(value ?? values));
      return verb === 'propose' ? Promise.resolve({ status: 'decided' }) : many();
    },
  });
  const calls = ['0', '1', '2', '3'].map((text) =>
    proposals.propose(new JsonText(text), { wait: true }, undefined).catch((thrown: unknown) => thrown),
  );
  return { sent, got: (await Promise.all(calls)).slice(1) };
}

describe('concurrent unsigned proposals', () => {
  it('share one request, and each gets its own error or complete certificate', async () => {
    const results = [
      { certificate: { request_index: 0, envelope: 'e' } },
      { error: { status: 429, code: 'POOL_FULL', message: 'full' } },
      { certificate: { request_index: 1 } },
    ];
    expect(await burst(() => Promise.resolve({ results }))).toMatchObject({
      sent: ['0', '[1,2,3]'],
      got: [
        results[0],
        { name: 'RefusedRequest', code: 'POOL_FULL' },
        { certificate: { request_index: 1, envelope: 'e' } },
      ],
    });
  });

  it.each([400, 404, 413])('are resent individually after their shared request is rejected with %i', async (status) => {
    const { sent } = await burst(() => Promise.reject(new RefusedRequest(status, 'REFUSED', 'no')));
    expect(sent).toEqual(['0', '[1,2,3]', '1', '2', '3']);
  });

  it.each([
    new UnreachableError('lost'),
    new RefusedRequest(500, 'INTERNAL', 'no'),
    new RefusedRequest(408, '', 'by a proxy'),
  ])('are not resent after a failure that leaves their outcome unknown: %s', async (failure) => {
    expect(await burst(() => Promise.reject(failure))).toEqual({
      sent: ['0', '[1,2,3]'],
      got: [failure, failure, failure],
    });
  });
});
