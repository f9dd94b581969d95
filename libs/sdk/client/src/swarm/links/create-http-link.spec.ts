import { EXPIRY_HEADER } from '@concordat/api/routes';
import { signatureSuite, verifierPrimitives } from '@concordat/crypto';
import { createEpochTable, DAY_MS, decodeAccessProof, type Genesis, nodeId, ZERO_DIGEST } from '@concordat/protocol';
import { isOutage } from '../../actions/approval-loop';
import { callLimitsOf } from '../../state/channel';
import { isTransient } from '../../state/lock-call';
import { Members } from '../../state/members';
import { unknownOutcome } from '../../state/state-error';
import { isTemporary, NotSentError, UnreachableError } from '../errors';
import { trustOf } from '../trust-of';
import { createHttpLink } from './create-http-link';
import { call, type SwarmLink } from './link';
import type { FetchText } from './quick-fetch';

const members = ['n0', 'n1', 'n2', 'n3'].map((name) => ({
  nodeId: nodeId(name),
  url: `http://${name}`,
  ca: `ca ${name}`,
}));
const table = createEpochTable({
  members: members.map((each) => ({ nodeId: each.nodeId, publicKey: signatureSuite('ed25519').generate().publicKey })),
});
const genesis: Genesis = { swarm: 'test', random: ZERO_DIGEST, table };
const trust = trustOf(genesis, verifierPrimitives('ed25519'), {});
const TOKEN = { servers: 'http://n0/', token: 'secret' };

const RESPONSES: Readonly<Record<string, readonly [status: number, code: string]>> = {
  ok: [200, ''],
  unknown: [401, 'UNAUTHENTICATED'],
  clock: [401, 'INVALID_PROOF'],
  revoked: [403, 'ACCESS_ENDED'],
  foreign: [403, 'OTHER_PARTY'],
  misnamed: [403, 'FOREIGN_HOST'],
  pending: [503, 'ACCESS_PENDING'],
  misreported: [403, 'ACCESS_PENDING'],
  compacted: [410, 'COMPACTED'],
  alone: [503, 'NO_QUORUM'],
  conflict: [409, 'CONFLICT'],
};

let sent: { readonly host: string; readonly ca: string | undefined; readonly bearer: string }[];
beforeEach(() => (sent = []));
afterEach(() => jest.restoreAllMocks());

/** `behaviours` has one word for each member: a key of RESPONSES, `down` or `untrusted`. */
function linkTo(behaviours: string, options: Parameters<typeof createHttpLink>[0] = {}): SwarmLink {
  const fetchWith =
    (ca: string | undefined): FetchText =>
    (url, { headers }) => {
      const { host } = new URL(url);
      sent.push({ host, ca, bearer: headers['authorization']?.slice('Bearer '.length) ?? '' });
      const behaviour = behaviours.split(' ')[Number(host.slice(1))] ?? '';
      const [status, code] = RESPONSES[behaviour] ?? [];
      if (status !== undefined)
        return Promise.resolve(Response.json({ error: { code, message: behaviour } }, { status }));
      const cause = { code: behaviour === 'down' ? 'ECONNREFUSED' : 'UNABLE_TO_VERIFY_LEAF_SIGNATURE' };
      return Promise.reject(new TypeError('fetch failed', { cause }));
    };
  return createHttpLink({ members, ...options }, trust, (ca) => ({ fetch: fetchWith(ca), openSocket: jest.fn() }));
}

const put = (link: SwarmLink): Promise<unknown> => call(link, 'put_key', { key: 'k', value: 'v' });
const failureOf = (link: SwarmLink): Promise<unknown> => put(link).catch((thrown: unknown) => thrown);

describe('a link that proves a key', () => {
  it('warns once a day while members report that the client expires soon, and ignores an invalid time', async () => {
    const warned = jest.spyOn(process, 'emitWarning').mockReturnValue();
    const now = jest.spyOn(performance, 'now').mockReturnValue(0);
    const putWith = (expiry: string): Promise<unknown> => {
      const fetch: FetchText = () => Promise.resolve(Response.json({}, { headers: { [EXPIRY_HEADER]: expiry } }));
      return put(createHttpLink({ members }, trust, () => ({ fetch, openSocket: jest.fn() })));
    };
    for (const expiry of ['soon', '9'.repeat(20), '1800000000000', '1800000000000']) await putWith(expiry);
    expect(warned.mock.calls).toEqual([[expect.stringContaining('expires at 2027-01-15T08:00'), 'ConcordatWarning']]);
    now.mockReturnValue(DAY_MS);
    await putWith('1800000000000');
    expect(warned).toHaveBeenCalledTimes(2);
  });

  it('sends the token only to its server, and each other member its own proof under its own authority', async () => {
    await put(linkTo('down unknown revoked ok', { ...TOKEN, ca: 'own' }));
    expect(sent.map(({ host, ca, bearer }) => [host, ca, decodeAccessProof(bearer)?.nodeId ?? bearer])).toEqual([
      ['n0', 'own', 'secret'],
      ['n1', 'ca n1', 'n1'],
      ['n2', 'ca n2', 'n2'],
      ['n3', 'ca n3', 'n3'],
    ]);
  });

  it('renews its proof after a minute, and when the clock is set back', async () => {
    const link = linkTo('ok');
    for (const now of [100_000, 159_999, 160_000, 0]) {
      jest.spyOn(Date, 'now').mockReturnValue(now);
      await put(link);
    }
    expect(sent.map(({ bearer }) => decodeAccessProof(bearer)?.expiresAt)).toEqual([
      400_000, 400_000, 460_000, 300_000,
    ]);
  });

  it('reaches the only member that knows the client, while other calls switch members', async () => {
    const link = linkTo('unknown misnamed unknown ok');
    await call(link, 'list_epochs', {}, { onSend: () => [link.next?.(), link.next?.()] });
    expect(sent.map(({ host }) => host).sort()).toEqual(['n0', 'n1', 'n2', 'n3']);
  });

  it.each([
    ['revoked revoked down down', 'ACCESS_ENDED'],
    ['revoked foreign foreign foreign', 'ACCESS_ENDED'],
    ['revoked clock clock down', 'INVALID_PROOF'],
    ['pending unknown unknown unknown', 'ACCESS_PENDING'],
    ['pending revoked revoked unknown', 'ACCESS_ENDED'],
    ['revoked pending pending pending', 'ACCESS_PENDING'],
    ['unknown unknown unknown down', 'UNAUTHENTICATED'],
    ['unknown unknown conflict ok', 'CONFLICT'],
    ['alone foreign foreign foreign', 'NO_QUORUM'],
  ])('reports the responses "%s" as %s', async (behaviours, code) => {
    expect(await failureOf(linkTo(behaviours))).toMatchObject({ code });
  });

  it('retries if one member refuses it, or if only members that do not know its token do', async () => {
    for (const link of [
      linkTo('down down down revoked'),
      linkTo('down foreign foreign foreign'),
      linkTo('down unknown unknown unknown', TOKEN),
    ])
      expect(isTemporary(await failureOf(link))).toBe(true);
  });

  it.each([
    ['untrusted untrusted untrusted untrusted', /certificate authority: check `ca`/, 4],
    ['revoked revoked revoked ok', /revoked/, 3],
  ])('fails without a retry after the responses "%s"', async (behaviours, cause, requests) => {
    const link = linkTo(behaviours);
    const failover = new Members(link, new AbortController().signal);
    await expect(failover.withFailover(callLimitsOf({}), () => put(link))).rejects.toThrow(cause);
    expect(sent).toHaveLength(requests);
  });

  it('ends the retries of locks and approvals after f + 1 members report a revocation, but not after one', async () => {
    const confirmed = unknownOutcome(await failureOf(linkTo('revoked revoked down down')));
    const claimed = unknownOutcome(await failureOf(linkTo('revoked down down down')));
    for (const isRetried of [isTransient, isOutage]) expect([confirmed, claimed].map(isRetried)).toEqual([false, true]);
  });

  it('keeps retrying locks and approvals if only one of the refusing members reports a revocation', async () => {
    for (const link of [
      linkTo('revoked unknown down down'),
      linkTo('revoked clock down down'),
      linkTo('revoked down down down', TOKEN),
    ]) {
      const claimed = unknownOutcome(await failureOf(link));
      expect([isTransient(claimed), isOutage(claimed)]).toEqual([true, true]);
    }
  });

  it('retries while members catch up, even if one of them reports that as a permanent refusal', async () => {
    expect(isTemporary(await failureOf(linkTo('misreported pending pending pending')))).toBe(true);
  });

  it('retries while its admission waits, even if one member claims that it was revoked', async () => {
    expect(isTemporary(await failureOf(linkTo('pending unknown unknown revoked')))).toBe(true);
  });

  it('retries after one refusal if it has the addresses of only three members', async () => {
    expect(isTemporary(await failureOf(linkTo('revoked down down', { members: members.slice(0, 3) })))).toBe(true);
  });

  /** Reads with failover. The seventh attempt finds that the members have recovered. */
  function readUntilRecovery(link: SwarmLink): Promise<unknown> {
    let attempts = 0;
    const failover = new Members(link, new AbortController().signal, () => ({ n: 4, f: 1, table }));
    return failover.withFailover<unknown>(callLimitsOf({}), (options) =>
      ++attempts < 7 ? call(link, 'list_epochs', {}, options) : Promise.resolve('recovered'),
    );
  }

  it("counts one member's repeated rejection once while the others are unavailable", async () => {
    await expect(readUntilRecovery(linkTo('down alone pending compacted'))).resolves.toBe('recovered');
  });

  it('accepts a rejection from f + 1 members, or from the only member that knows the client', async () => {
    for (const link of [linkTo('down compacted down compacted'), linkTo('compacted unknown unknown unknown', TOKEN)])
      await expect(readUntilRecovery(link)).rejects.toMatchObject({ code: 'COMPACTED' });
  });

  it('uses TLS for a member that has an authority and an address without a scheme', async () => {
    await expect(put(linkTo('down', { members: [{ nodeId: 'n0', url: 'n0:8002', ca: 'ca' }] }))).rejects.toThrow(
      'https://n0:8002',
    );
  });

  it('names an earlier cause if the last attempt only ran out of time', async () => {
    const clock = jest.spyOn(performance, 'now').mockReturnValue(0);
    const attempt = jest
      .fn()
      .mockRejectedValueOnce(new NotSentError('wrong authority'))
      .mockImplementation(() => {
        clock.mockReturnValue(1_000);
        return Promise.reject(new UnreachableError('no response within 1 ms'));
      });
    const failover = new Members(linkTo(''), new AbortController().signal);
    const failing = failover.withFailover(callLimitsOf({ timeoutMs: 1_000 }), attempt);
    await expect(failing).rejects.toThrow(/^wrong authority/);
    await expect(failing).rejects.not.toBeInstanceOf(NotSentError);
  });

  it.each([
    { nodeId: 'n0', url: 'http://other' },
    { nodeId: 'other', url: 'N0/' },
  ])('rejects a second entry %j for a member', (again) => {
    expect(() => linkTo('', { members: [...members, again] })).toThrow(/is listed twice/);
  });
});
