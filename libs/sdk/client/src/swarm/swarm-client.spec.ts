import { createClientSigner, nativeHash, signatureSuite, verifierPrimitives } from '@concordat/crypto';
import { JsonText, swarmId, writeJson } from '@concordat/protocol';
import { RefusedRequest } from '../ask-members';
import { DecidingLink, type LinkFault } from '../testing/deciding-link';
import { verifyDecision } from '../decisions/verify-decision';
import { NotDecidedError, UnprovenError } from './errors';
import { SwarmClient } from './swarm-client';

const suite = signatureSuite('ed25519');

function scene(...mishaps: readonly (LinkFault | undefined)[]): {
  readonly link: DecidingLink;
  readonly client: SwarmClient;
} {
  const link = new DecidingLink();
  link.faults.push(...mishaps);
  const { genesis } = DecidingLink;
  const { privateKey } = suite.generate();
  const signer = createClientSigner({ suite, privateKey, hash: nativeHash, swarmId: swarmId(nativeHash, genesis) });
  return {
    link,
    client: new SwarmClient({ link, trust: { genesis, primitives: verifierPrimitives('ed25519'), signer } }),
  };
}
const busy = new RefusedRequest(429, 'POOL_FULL', 'full');

describe('the consensus client', () => {
  it('submits a value and returns the verified decision', async () => {
    const { client, link } = scene();
    const decision = await client.decide({ action: 'x' }, { category: 'strategy_change' });
    expect(decision).toMatchObject({ value: { action: 'x' }, sequence: 1, committedBy: ['n0', 'n1', 'n2'] });
    expect(link.asked).toEqual(['submit']);
    await client.close();
    expect(link.isClosed).toBe(true);
  });

  it.each<{ readonly name: string; readonly mishaps: readonly LinkFault[] }>([
    { name: 'the request is lost', mishaps: ['lost'] },
    { name: 'the response is lost', mishaps: ['answer lost', 'answer lost'] },
    { name: "a member's request pool is full", mishaps: [busy] },
    { name: 'a member stops before it is decided', mishaps: [new NotDecidedError('x', 'active')] },
  ])('resubmits the same signed request, which is decided only once, when $name', async ({ mishaps }) => {
    const { client, link } = scene(...mishaps);
    await client.decide(1);
    expect(link.batches).toHaveLength(1);
    expect(link.asked.filter((verb) => verb === 'submit')).toHaveLength(mishaps.length + 1);
  });

  it('signs raw JsonText in a value and its metadata unchanged, and rejects invalid JsonText', async () => {
    const { client, link } = scene();
    const long = new JsonText('1234567890123456789');
    const { certificate, valueText } = await client.decide({ id: long }, { metadata: { of: [long] } });
    expect(valueText).toBe('{"id":1234567890123456789}');
    const envelope = Buffer.from(certificate.envelope, 'base64url').toString('latin1');
    expect(envelope).toContain('{"of":[1234567890123456789]}');
    await expect(client.propose({ id: new JsonText('1},{"a":1') })).rejects.toThrow(TypeError);
    expect(link.batches).toHaveLength(1);
  });

  describe('when a member rejects the deadline of a request', () => {
    const refusal = new RefusedRequest(400, 'INVALID_FIELD', 'submit: deadline 9 must be in (1, 2]');
    const HOUR_MS = 3_600_000;
    /**
     * Starts a proposal that the member rejects. The agent's clock is `behindMs` milliseconds slow when the agent signs
     * the proposal.
     */
    const refused = async (
      behindMs: number,
    ): Promise<{ client: SwarmClient; link: DecidingLink; call: Promise<string> }> => {
      const { client, link } = scene();
      const nowMs = Date.now();
      link.time = nowMs;
      link.timeDecidedIn = await client.propose('proves the time');
      link.asked.length = 0;
      link.faults.push(refusal);
      jest.spyOn(Date, 'now').mockReturnValue(nowMs - behindMs);
      return { client, link, call: client.propose(1) };
    };
    afterEach(() => jest.restoreAllMocks());

    it('signs the request again with a new deadline if a certified timestamp proves that the old deadline has passed', async () => {
      const { client, link, call } = await refused(HOUR_MS);
      const id = await call;
      expect(link.asked).toEqual(['submit', 'health', 'consensus', 'submit']);
      expect((await client.decision(id)).value).toBe(1);
      expect(link.deadlines.at(-1)).toBeGreaterThan(link.time);
      expect(link.deadlines.at(-1)).toBeLessThanOrEqual(link.time + 30_000);
    });

    it('does not sign a replacement request while the original request could still be executed', async () => {
      const { link, call } = await refused(10_000);
      await expect(call).rejects.toThrow(/clock is 10 s behind the members': correct it/);
      expect(link.asked).toEqual(['submit', 'health', 'consensus']);
    });

    it('does not sign a replacement request after a suspension in which members may have forgotten the original', async () => {
      const { client, link } = scene();
      link.time = Date.now() + HOUR_MS;
      const clock = jest.spyOn(Date, 'now').mockReturnValue(link.time);
      link.timeDecidedIn = await client.propose('proves the time');
      clock.mockReturnValue(link.time - HOUR_MS);
      const ask = jest.spyOn(link, 'ask').mockImplementationOnce(() => {
        clock.mockReturnValue(link.time - 100);
        return Promise.reject(refusal);
      });
      await expect(client.propose(1)).rejects.toThrow('deadline');
      expect(ask).toHaveBeenCalledTimes(1);
    });

    it('reports that the local clock is ahead, but does not adopt the unverified time of one member', async () => {
      const { client, link, call } = await refused(-HOUR_MS);
      await expect(call).rejects.toThrow(/clock is 3600 s ahead of the members': correct it/);
      expect(link.asked).toEqual(['submit', 'health']);
      await client.propose(2);
      expect(link.deadlines.at(-1)).toBe(link.time + HOUR_MS + 30_000);
    });
  });

  it('rejects a request with an invalid timeout, and remains usable', async () => {
    const { client } = scene();
    await expect(client.propose(1, { timeoutMs: Number.NaN })).rejects.toThrow();
    expect((await client.decide(2)).value).toBe(2);
  });

  it('retries fetching a certificate from a lagging member', async () => {
    const active = new NotDecidedError('x', 'active');
    const { client, link } = scene(undefined, new RefusedRequest(404, 'UNKNOWN_PROPOSAL', 'not here'), active, busy);
    link.certify = () => ({});
    expect((await client.decide(1)).value).toBe(1);
    expect(link.asked).toEqual(['submit', 'consensus', 'consensus', 'consensus', 'consensus']);
  });

  it('groups concurrent proposals into signed batches of up to 100 requests', async () => {
    const { client, link } = scene();
    const ids = await Promise.all(Array.from({ length: 250 }, (_, n) => client.propose(n)));
    expect(new Set(ids).size).toBe(250);
    expect(link.batches.map(({ decisions }) => decisions.length)).toEqual([100, 100, 50]);
    expect((await client.decision(ids[120] ?? '')).value).toBe(120);
  });

  it("derives each request's certificate from the response to its batch, without further requests", async () => {
    const { client, link } = scene();
    const decisions = await Promise.all(Array.from({ length: 150 }, (_, n) => client.decide({ n })));
    expect(link.asked).toEqual(['submit', 'submit']);
    expect(decisions.map(({ value }) => value)).toEqual(Array.from({ length: 150 }, (_, n) => ({ n })));
    for (const decision of decisions) expect(decision).toEqual(await client.decision(decision.proposalId));
  });

  it.each<[string, (honest: object, other: object) => object]>([
    ['was tampered with', (honest) => ({ ...honest, sequence: 9 })],
    ['belongs to another request', (_, other) => other],
    ['is malformed', () => []],
  ])('fetches the certificate again if the one in the submit response %s', async (_, forge) => {
    const { client, link } = scene();
    const other = await client.decide('other');
    link.certify = (honest) => ({ ...honest, certificate: forge(honest.certificate, other.certificate) });
    expect(await client.decide('mine')).toMatchObject({ value: 'mine', sequence: 2 });
    expect(link.asked).toEqual(['submit', 'submit', 'consensus']);
  });

  it("gives each request of a batch a certificate that proves its own value, not another request's", async () => {
    const { client, link } = scene();
    link.certify = (honest) => ({ ...honest, certificate: { ...honest.certificate, decided_value: 1 } });
    const [, { certificate }] = await Promise.all([client.decide(1), client.decide(2)]);
    expect(verifyDecision(certificate, DecidingLink.genesis, verifierPrimitives('ed25519'))).toMatchObject({
      holds: true,
      decided_value: 2,
    });
  });

  it('reports an expired request as expired, although another request in the same signed batch was decided', async () => {
    const { client, link } = scene(undefined, new NotDecidedError('x', 'expired'));
    link.certify = (honest) => ({ ...honest, status: 'partial', certified: [1] });
    expect(await Promise.allSettled([client.decide(0), client.decide(1)])).toMatchObject([
      { reason: { status: 'expired' } },
      { value: { value: 1 } },
    ]);
  });

  it('reports a request ordered after its deadline as expired, even if a member says it was decided', async () => {
    const { client, link } = scene(undefined, new NotDecidedError('x', 'expired'));
    link.time = Date.now() + 3_600_000;
    await expect(client.decide(1)).rejects.toMatchObject({ status: 'expired' });
  });

  it('retries a decision lookup after an UNKNOWN_PROPOSAL error only if it submitted that proposal itself', async () => {
    const unknown = new RefusedRequest(404, 'UNKNOWN_PROPOSAL', 'not here');
    const { client } = scene(undefined, unknown, undefined, unknown);
    const { proposalId } = await client.decide(1);
    expect((await client.decision(proposalId)).value).toBe(1);
    await expect(client.decision('n0:0:1')).rejects.toBe(unknown);
  });

  it('fails an invalid request immediately, without a retry', async () => {
    const { client, link } = scene(new RefusedRequest(400, 'INVALID_FIELD', 'metadata'));
    const refused = client.decide(1, { metadata: [] as never });
    await expect(refused).rejects.toMatchObject({ name: 'RefusedRequest', code: 'INVALID_FIELD' });
    await expect(client.decide(1, { timeoutMs: 1e9 })).rejects.toMatchObject({ code: 'INVALID_FIELD' });
    expect(link.asked).toEqual(['submit']);
    await expect(client.propose(undefined)).rejects.toThrow(TypeError);
  });

  it('rejects a response with a tampered certificate, that of another proposal, or none', async () => {
    const { client, link } = scene();
    const [one, other] = [await client.propose('one'), await client.propose('other')];
    const [ofOne, ofOther] = [link.answers.get(one), link.answers.get(other)];
    link.answers.set(one, { ...ofOne, certificate: ofOther?.['certificate'] });
    await expect(client.decision(one)).rejects.toThrow(UnprovenError);
    // A valid response, but for another proposal.
    link.answers.set(one, { ...ofOther });
    await expect(client.decision(one)).rejects.toThrow(`the response is about ${other}`);
    link.answers.set(one, { ...ofOne, certificate: { ...(ofOne?.['certificate'] as object), sequence: 9 } });
    await expect(client.decision(one)).rejects.toThrow(UnprovenError);
    link.answers.set(one, { proposal_id: one, status: 'expired' });
    await expect(client.decision(one)).rejects.toThrow(NotDecidedError);
  });

  it("delivers every decided batch after a watch's start position exactly once, even if responses are lost", async () => {
    const { client, link } = scene();
    for (let n = 0; n < 5; n++) await client.propose(n);
    link.faults.push('answer lost', undefined, 'lost');
    const ended = new AbortController();
    const seen: number[] = [];
    for await (const { cursor } of client.watch({ after: 1, signal: ended.signal })) {
      seen.push(cursor);
      if (cursor === 5) void client.propose('more');
      if (cursor === 6) ended.abort();
    }
    expect(seen).toEqual([2, 3, 4, 5, 6]);
  });

  it('moves an unverified watch to the next member if one skips batches or no longer stores them', async () => {
    const gone = new RefusedRequest(410, 'DECISIONS_GONE', 'ask another');
    const { client, link } = scene();
    for (let n = 0; n < 4; n++) await client.propose(n);
    const honest = link.batches.splice(0);
    const skipping = { cursor: 9e15, sequence: 9e15, view: 0, digest: '', log_time: 0, decisions: [] };
    const watcher = new SwarmClient({ link });
    link.batches.push(...honest.slice(0, 2), skipping, ...honest.slice(3));
    let moved = 0;
    Object.assign(link, {
      next: () => {
        moved++;
        link.batches.splice(0, link.batches.length, ...honest);
      },
    });
    link.faults.push(gone);
    const seen: number[] = [];
    for await (const { cursor } of watcher.watch({ after: 0 })) {
      seen.push(cursor);
      if (cursor === 2) link.batches.splice(2, 1, skipping);
      if (cursor === 4) break;
    }
    expect(seen).toEqual([1, 2, 3, 4]);
    expect(moved).toBe(2);
    link.faults.push(...Array.from({ length: 8 }, () => gone));
    await expect(watcher.watch({ after: 0 }).next()).rejects.toBe(gone);
  });

  it('stops retrying when the signal aborts', async () => {
    const { client, link } = scene('lost', 'lost', 'lost', 'lost');
    const reason = new Error('enough');
    const ended = new AbortController();
    const deciding = client.decide(1, { signal: ended.signal });
    while (link.asked.length === 0) await new Promise((resolve) => setTimeout(resolve, 1));
    ended.abort(reason);
    await expect(deciding).rejects.toBe(reason);
  });

  it("neither signs proposals nor verifies decisions if it has no genesis file with the members' public keys", async () => {
    const asked: unknown[] = [];
    const answer = {
      proposal_id: 'n0:0:1',
      status: 'decided',
      decided_value: 1,
      certificate: { sequence: 3, view: 0 },
    };
    const client = new SwarmClient({
      link: {
        ask: (verb, question) => {
          asked.push([verb, writeJson(question)]);
          return Promise.resolve(answer);
        },
        close: () => Promise.resolve(),
      },
    });
    expect(await client.decide(1)).toMatchObject({ proposalId: 'n0:0:1', sequence: 3, committedBy: undefined });
    expect(await client.propose(2)).toBe('n0:0:1');
    const long = new JsonText('1234567890123456789');
    await client.propose({ id: long }, { metadata: { of: [long] } });
    expect(asked).toEqual([
      ['propose', '{"value":1,"wait":true}'],
      ['propose', '{"value":2}'],
      ['propose', '{"value":{"id":1234567890123456789},"metadata":{"of":[1234567890123456789]}}'],
    ]);
    for (const text of ['1},"category":"safety_critical","metadata":{"a":1', 'not json', '']) {
      const nested = { id: new JsonText(text) };
      await expect(client.propose(nested)).rejects.toThrow(TypeError);
      await expect(client.decide(1, { metadata: nested })).rejects.toThrow(TypeError);
    }
    expect(asked).toHaveLength(3);
  });
});
