import { signatureSuite } from '@concordat/crypto';
import { RefusedRequest } from '../ask-members';
import { UnprovenError, UnreachableError } from '../swarm/errors';
import { HttpLink } from '../swarm/links/http-link';
import { type Asked, type MemberBehavior, envelopeIn, requestsIn, StateLink } from '../testing/state-link';
import type { SwarmClient } from '../swarm/swarm-client';
import { settled } from '../testing/fake-time';
import type { SwarmState } from './swarm-state';

describe('a key-value client that signs requests and verifies responses', () => {
  let link: StateLink;
  let client: SwarmClient;
  let state: SwarmState;
  beforeEach(() => {
    jest.useFakeTimers();
    link = new StateLink();
    client = link.client();
    ({ state } = client);
  });
  afterEach(() => jest.useRealTimers());

  const FORGED = [{ revision: 99 }];
  const about = ({ question }: Asked): { envelope: string } => ({ envelope: envelopeIn(question).id });
  const signedBy =
    (members: number[]): MemberBehavior =>
    (asked) =>
      Promise.resolve({ results: FORGED, epoch: 0, attestations: link.attest(about(asked), FORGED, members) });
  const refusing =
    (status: number, code: string): MemberBehavior =>
    () =>
      Promise.reject(new RefusedRequest(status, code, code));
  const after =
    (conduct: MemberBehavior): MemberBehavior =>
    (asked) =>
      asked.honest().then(() => conduct(asked));

  it('batches the calls of one event loop turn into one signed message, without a timer', async () => {
    jest.useFakeTimers({ doNotFake: ['setImmediate'] });
    const answers = await Promise.all([state.put('a', '1'), state.get('a'), state.create('b', '2')]);
    expect(answers).toMatchObject([1, { revision: 1, entry: { value: '1' } }, 2]);
    await Promise.all([state.get('a'), state.list(''), state.holders('a')]);
    expect(link.asked.map(({ verb }) => verb)).toEqual(['state.submit', 'state.read']);
  });

  it('uses distinct nonces for a concurrent proposal and write', async () => {
    const nonces = new Set<bigint>();
    link.all(({ verb, question, honest }) => {
      const { envelope } = question;
      nonces.add(
        envelopeIn(
          envelope instanceof Uint8Array ? { envelope: Buffer.from(envelope).toString('base64url') } : question,
        ).firstNonce,
      );
      return verb === 'submit' ? Promise.resolve({ status: 'active' }) : honest();
    });
    await settled(Promise.all([client.propose(1), state.put('a', '1')]));
    expect(nonces.size).toBe(2);
    expect(link.asked.flatMap(({ verb, question }) => (verb === 'submit' ? [] : requestsIn(question)))).toEqual([
      { op: 'put', key: 'a', value: '1' },
    ]);
  });

  it('signs with its own delegated key, so that two instances configured with the same identity can write concurrently', async () => {
    const { privateKey } = signatureSuite('ed25519').generate();
    const [one, other] = [link.client(privateKey).state, link.client(privateKey).state];
    const own = `~${one.id ?? ''}/a`;
    expect(await settled(Promise.all([one.put(own, '1'), other.put(own, '2')]))).toEqual([1, 2]);
    expect(new Set(link.executed.map(({ signerKey }) => signerKey)).size).toBe(2);
    await expect(settled(state.put(own, '3'))).rejects.toMatchObject({ code: 'NOT_PERMITTED' });
  });

  it('includes the current entry in a CONFLICT error, and the limit in a STATE_FULL error', async () => {
    await settled(state.put('a', '1'));
    await expect(settled(state.update('a', '2', 7))).rejects.toMatchObject({
      name: 'StateError',
      code: 'CONFLICT',
      entry: { value: '1' },
    });
    await expect(settled(state.delete('b', { ifRevision: 1 }))).rejects.toMatchObject({
      code: 'CONFLICT',
      entry: null,
    });
    const lease = await settled(state.lease(10_000));
    const puts = Array.from({ length: 257 }, (_, n) => state.put(`l/${n}`, '', { lease }));
    await expect(settled(Promise.all(puts))).rejects.toMatchObject({ code: 'STATE_FULL', limit: 'attached', max: 256 });
  });

  it('deletes a prefix that has more keys than one request can delete', async () => {
    await settled(Promise.all(Array.from({ length: 1_001 }, (_, n) => state.put(`p/${n}`, ''))));
    expect(await settled(state.deletePrefix('p/'))).toEqual({ revision: 1_003, deleted: 1_001 });
  });

  it.each<[string, () => Promise<unknown>]>([
    ['key: must not be empty', () => state.put('', '')],
    ['value: must be text', () => state.put('a', {} as string)],
    ["an unpaired surrogate at 'value'", () => state.put('a', '\ud800')],
    ['request: has', () => state.put('a', '\0'.repeat(60_000))],
    ['revision: must be', () => state.update('a', '', undefined as unknown as number)],
    ['lease: must be', () => state.put('a', '', { lease: {} as number })],
    ['iff: is not known', () => state.txn({ iff: [] } as object)],
    ['read: must be', () => state.list('', { read: 'proven' as 'any' })],
    ['atLeast: must be', () => state.get('a', { atLeast: -1 })],
    ['ttl_ms: must be', () => state.lease(1)],
    ['permits: must be', () => state.semaphore('a', 0)],
    ['waitMs: must be', () => state.lock('a', { waitMs: NaN })],
  ])('rejects invalid input before sending, with an error that contains "%s"', async (message, act) => {
    await expect(settled(act())).rejects.toMatchObject({
      code: 'INVALID_FIELD',
      message: expect.stringContaining(message) as string,
    });
    expect(link.asked).toEqual([]);
  });

  it("caps the request deadline at the members' limit, even with a very long timeout", async () => {
    await settled(state.put('a', '', { timeoutMs: 3_600_000 }));
    expect(link.executed[0]?.requests[0]?.expiresAt).toBeLessThan(Date.now() + 110_000);
  });

  describe.each<[string, MemberBehavior]>([
    ['forged results', async ({ honest }) => ({ ...(await honest()), results: FORGED })],
    ['too few signatures', signedBy([0])],
    ['one signer twice', signedBy([0, 0])],
    [
      "another request's results",
      () =>
        Promise.resolve({ results: FORGED, epoch: 0, attestations: link.attest({ envelope: 'e'.repeat(64) }, FORGED) }),
    ],
    [
      'an unsigned ENVELOPE_FULL error',
      after(() => Promise.resolve({ results: [{ revision: 0, error: 'ENVELOPE_FULL', message: '' }] })),
    ],
    ['null', after(() => Promise.resolve(null))],
    ['NONCE_USED after executing it', after(refusing(409, 'NONCE_USED'))],
    ['UNAUTHENTICATED after executing it', after(refusing(401, 'UNAUTHENTICATED'))],
    ['an unsigned CONFLICT error', after(refusing(409, 'CONFLICT'))],
    ['silence', after(({ silence }) => silence())],
  ])('when a member responds to a write with %s', (_, conduct) => {
    it('sends the same signed request to the next member', async () => {
      link.conduct[0] = conduct;
      expect(await settled(state.put('a', '1'))).toBe(1);
      expect(link.asked.map(({ member }) => member)).toEqual([0, 1]);
      expect(link.executed).toHaveLength(1);
    });

    it('fails with UNKNOWN_OUTCOME if all members respond this way', async () => {
      link.all(conduct);
      await expect(settled(state.put('a', '1', { timeoutMs: 5_000 }))).rejects.toMatchObject({
        code: 'UNKNOWN_OUTCOME',
      });
      expect(new Set(link.asked.map(({ question }) => question['envelope'])).size).toBe(1);
    });
  });

  it('fails over once, not once per batch, when one member returns invalid responses to several concurrent batches', async () => {
    link.conduct[0] = signedBy([0]);
    await settled(Promise.all(Array.from({ length: 400 }, (_, n) => state.put(`k${n}`, ''))));
    expect(link.asked.map(({ member }) => member)).toEqual([0, 0, 0, 0, 1, 1, 1, 1]);
  });

  it("rejects results signed with an old epoch's keys after it learns a newer epoch", async () => {
    link.epoch = 3;
    expect(await settled(state.put('a', '1'))).toBe(1);
    // Forge a result that n0, n1 and n3 sign with their keys of epoch 0. Since then, n1 has rotated its key and n3 has
    // been isolated.
    link.conduct[0] = (asked) =>
      Promise.resolve({ results: FORGED, epoch: 0, attestations: link.attest(about(asked), FORGED, [0, 1, 3], 0) });
    expect(await settled(state.put('a', '2'))).toBe(2);
  });

  it("fails a write with UNKNOWN_OUTCOME, quoting the members' reason, if all members reject it with unsigned (unverifiable) errors", async () => {
    link.conduct[0] = refusing(403, 'FORBIDDEN');
    expect(await settled(state.put('a', '1'))).toBe(1);
    link.all(refusing(403, 'FORBIDDEN'));
    await expect(settled(state.put('a', '2'))).rejects.toMatchObject({
      code: 'UNKNOWN_OUTCOME',
      message: expect.stringContaining('FORBIDDEN') as string,
      cause: { status: 403 },
    });
  });

  it('fails with UNKNOWN_OUTCOME if one member rejects a write that another may have executed', async () => {
    const refusal = (status: number, code: string) =>
      Promise.resolve({ ok: false, status, text: () => Promise.resolve(JSON.stringify({ error: { code } })) });
    const http = new HttpLink(['http://honest.test', 'http://liar.test'], jest.fn(), undefined, (url) =>
      url.includes('liar') ? refusal(403, 'FORBIDDEN') : refusal(503, 'NOT_ATTESTED'),
    );
    jest.spyOn(link, 'ask').mockImplementation((...asked) => http.ask(...asked));
    jest.spyOn(link, 'leaver').mockImplementation(() => http.leaver());
    await expect(settled(state.put('a', '1'))).rejects.toMatchObject({ code: 'UNKNOWN_OUTCOME' });
  });

  it('resends the requests of a batch that members skipped because the response had reached its size limit', async () => {
    await settled(state.put('large', 'x'.repeat(65_536)));
    const reads = Array.from({ length: 5 }, () => state.get('large'));
    expect((await settled(Promise.all([...reads, state.put('large', 'y'.repeat(65_536))]))).at(-1)).toBe(2);
    expect(link.executed.map(({ requests }) => requests.length)).toEqual([1, 6, 3, 1]);
  });

  it('retries a read whose result is missing from the signed response, but fails such a write with UNKNOWN_OUTCOME', async () => {
    link.conduct[0] = (asked) => {
      link.conduct[0] = undefined;
      return Promise.resolve({
        results: [null, null],
        epoch: 0,
        attestations: link.attest(about(asked), [null, null]),
      });
    };
    expect(await settled(Promise.allSettled([state.put('a', '1'), state.get('a')]))).toMatchObject([
      { reason: { code: 'UNKNOWN_OUTCOME' } },
      { value: { entry: null } },
    ]);
  });

  it('fails an aborted call with the abort reason, and an unanswered read with UnreachableError', async () => {
    link.all(({ silence }) => silence());
    const stop = new AbortController();
    setTimeout(() => stop.abort(new Error('enough')), 100);
    await expect(settled(state.put('a', '1', { signal: stop.signal }))).rejects.toThrow('enough');
    await expect(settled(state.get('a', { timeoutMs: 1_000 }))).rejects.toThrow(UnreachableError);
    expect(jest.getTimerCount()).toBe(0);
  });

  it('ignores a response that is older than the requested minimum revision', async () => {
    await settled(state.put('a', '1'));
    link.conduct[0] = () => Promise.resolve({ revision: 0, entry: null });
    expect(await settled(state.get('a', { read: 'any', atLeast: 1 }))).toMatchObject({
      revision: 1,
      entry: { value: '1' },
    });
  });

  describe('read with a Merkle proof', () => {
    let old: unknown;
    beforeEach(() => {
      link.run({ op: 'put', key: 'a', value: 'old' });
      old = link.prove('a');
      link.run({ op: 'put', key: 'a', value: 'new' });
    });
    const read = (): Promise<unknown> => settled(state.get('a', { read: 'proven', atLeast: 2 }));
    const TRUTH = { revision: 2, entry: { value: 'new' }, proof: { key: 'a' } };

    it.each<[string, () => unknown]>([
      ['a forged value', () => ({ ...link.prove('a'), pages: (old as { pages: unknown }).pages })],
      ['a forged absence', () => ({ ...link.prove('a'), pages: [] })],
      ['a proof for another key', () => link.prove('b')],
      ['a proof older than the requested revision', () => old],
      ['no proof', () => undefined],
    ])('rejects a response with %s', async (_, proof) => {
      const lie = (): Promise<unknown> => Promise.resolve({ revision: 2, entry: null, proof: proof() });
      link.conduct[0] = lie;
      expect(await read()).toMatchObject(TRUTH);
      link.all(lie);
      await expect(read()).rejects.toThrow(UnprovenError);
    });

    it('returns the entry from the proof and ignores unproven fields, also in a later epoch', async () => {
      link.epoch = 2;
      link.conduct[0] = async ({ verb, honest }) => ({
        ...(await honest()),
        ...(verb === 'state.get' && { revision: 9, entry: null }),
      });
      expect(await read()).toMatchObject(TRUTH);
    });
  });
});
