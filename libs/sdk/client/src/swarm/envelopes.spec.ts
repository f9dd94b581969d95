import { createClientSigner, nativeHash, signatureSuite } from '@concordat/crypto';
import {
  type Envelope,
  type EpochTable,
  millis,
  type Request,
  swarmId,
  utf8Bytes,
  wireLimits,
} from '@concordat/protocol';
import { DecidingLink } from '../testing/deciding-link';
import { Envelopes, noncesFrom, type SubmitOptions } from './envelopes';

const { genesis } = DecidingLink;
const suite = signatureSuite('ed25519');
const signer = createClientSigner({
  suite,
  privateKey: suite.generate().privateKey,
  hash: nativeHash,
  swarmId: swarmId(nativeHash, genesis),
});
const PLAIN: Request = {
  value: utf8Bytes('1'),
  metadata: new Uint8Array(0),
  category: 'general',
  priority: 'normal',
  proposer: '',
  expiresAt: millis(9),
};
const TERMS: SubmitOptions = { wait: true, timeoutMs: 1_000, startMs: 0, signal: undefined };

function scene(table: Partial<EpochTable> = {}, meanwhile = (_terms: SubmitOptions): void => undefined) {
  const sent: Envelope[] = [];
  const envelopes = new Envelopes(signer, { ...genesis.table, ...table }, noncesFrom(1), (envelope, terms) => {
    meanwhile(terms);
    return Promise.resolve(sent.push(envelope));
  });
  const add = (request: Partial<Request> = {}, terms: Partial<SubmitOptions> = {}) =>
    envelopes.add({ ...PLAIN, ...request }, { ...TERMS, ...terms });
  return { sent, add, sizes: () => sent.map(({ requests }) => requests.length) };
}

describe('grouping of client requests into envelopes (batches under one signature)', () => {
  it.each<[string, Partial<Request>, Partial<SubmitOptions>]>([
    ['a value that is too long', { value: new Uint8Array(70_000) }, {}],
    ['a value that is too deep', { value: utf8Bytes('['.repeat(70) + ']'.repeat(70)) }, {}],
    ['metadata that is a list', { metadata: utf8Bytes('[]') }, {}],
    ['metadata that is too long', { metadata: utf8Bytes(`{${' '.repeat(9_000)}}`) }, {}],
    ['a category reserved for members', { category: 'log_head' }, {}],
    ['another timeout', {}, { timeoutMs: 1e9 }],
    ['a caller that does not wait', {}, { wait: false }],
  ])('uses a separate envelope for a request with %s', async (_, request, terms) => {
    const { add, sizes } = scene();
    await Promise.all([add(), add(request, terms), add()]);
    expect(sizes()).toEqual([2, 1]);
  });

  it('omits requests that cannot be signed or were aborted', async () => {
    const { add, sent } = scene();
    const calls = [add(), add({ priority: 'urgent' as never }), add({}, { signal: AbortSignal.abort() }), add()];
    expect((await Promise.allSettled(calls)).map(({ status }) => status)).toEqual([
      'fulfilled',
      'rejected',
      'rejected',
      'fulfilled',
    ]);
    expect(sent.map(({ firstNonce }) => firstNonce)).toEqual([1_000n, 1_001n]);
  });

  it("keeps envelopes within the swarm's batch size limits", async () => {
    const table = { ...genesis.table, batchBytesMax: 32 * 1024, batchRequestsMax: 40 };
    const { add, sent, sizes } = scene(table);
    await Promise.all(Array.from({ length: 80 }, (_, n) => add(n < 40 ? {} : { value: new Uint8Array(1_000) })));
    expect(sizes()).toEqual([40, 31, 9]);
    expect(sent[1]?.bytes.length).toBeLessThan(wireLimits(table).envelopeBytesMax);
  });

  it('aborts the submission of an envelope only when all its callers have aborted', async () => {
    const callers = [new AbortController(), new AbortController()];
    const abandoned: unknown[] = [];
    const { add } = scene({}, ({ signal }) => {
      for (const [index, caller] of callers.entries()) {
        caller.abort(index);
        abandoned.push(signal?.aborted);
      }
    });
    expect(await Promise.allSettled(callers.map(({ signal }) => add({}, { signal })))).toMatchObject([
      { reason: 0 },
      { reason: 1 },
    ]);
    expect(abandoned).toEqual([false, true]);
  });
});
