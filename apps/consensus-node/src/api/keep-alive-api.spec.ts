import 'reflect-metadata';
import { nativeHash, signatureSuite, verifierPrimitives } from '@concordat/crypto';
import { BOUNDS, isAcknowledged, type KeepAlive, ROUND_BOUNDS, signKeepAlive } from '@concordat/shared-state';
import { refused, StateCalls } from '../testing/state-calls';

let calls: StateCalls;
beforeEach(async () => (calls = await StateCalls.open()));
afterEach(() => calls.close());

const suite = signatureSuite('ed25519');
const { publicKey, privateKey } = suite.generate();
const basis = () => {
  const { swarmId, committee } = calls.member;
  return { hash: nativeHash, swarmId, committee, verify: verifierPrimitives('ed25519').verifySignature };
};
const signed = (leases = 1) =>
  signKeepAlive(
    basis(),
    { publicKey, sign: suite.prepareSigner(privateKey) },
    { counter: 1, leases: Array.from({ length: leases }, (_, at) => at + 1), expires_at: Date.now() + 60_000 },
  );
const renew = ({ counter, ...body }: KeepAlive) => calls.ask(`state/renew/${counter}`, body);
const attest = (keepAlives: KeepAlive[], table: string = calls.member.committee.hash) =>
  calls.ask(`state/attest/renewals/${table}`, { keep_alives: keepAlives });
const acceptAll = () => jest.spyOn(calls.member.shared, 'acceptKeepAlive').mockReturnValue(true);

describe("a member that receives a lease holder's keep-alive", () => {
  it.each(['silent', 'lies'] as const)(
    'returns a quorum of acknowledgements despite a faulty member (%s)',
    async (n2) => {
      acceptAll();
      calls.member.sharing.faults = { n2 };
      const keepAlive = signed();
      expect(isAcknowledged(basis(), keepAlive, (await renew(keepAlive)).body['acknowledgements'])).toBe(true);
      expect(calls.member.decisions.records).toEqual([]);
    },
  );

  it('returns NO_RENEWAL_QUORUM without waiting for a silent member once a quorum is impossible', async () => {
    calls.member.sharing.faults = { n2: 'silent', n3: 'refuses' };
    expect(await renew(signed())).toMatchObject(refused(409, 'NO_RENEWAL_QUORUM'));
  });

  it('rejects an invalid signature without asking other members', async () => {
    for (const wrong of [{ counter: 2 }, { key: 'AAAA' }, { signature: 'A' }]) {
      expect(await renew({ ...signed(), ...wrong })).toMatchObject(refused(400, 'INVALID_FIELD'));
      expect(await attest([{ ...signed(), ...wrong }])).toMatchObject(refused(400, 'INVALID_FIELD'));
    }
    expect(calls.member.readers.roundSizes).toEqual([]);
  });

  it.each([
    [1, ROUND_BOUNDS.keepAlives],
    [BOUNDS.leasesAtOnce, ROUND_BOUNDS.leases / BOUNDS.leasesAtOnce],
  ])('combines keep-alives of %i leases into rounds of at most %i', async (leases, most) => {
    const { keepAlives, readers } = calls.member;
    const all = Array.from({ length: most + 1 }, () => signed(leases));
    await Promise.all(all.map((each) => keepAlives.renew(keepAlives.verify(each)!)));
    expect([new Set(readers.roundSizes), readers.counted.ok]).toEqual([new Set([most, 1]), most + 1]);
    expect(await attest(all)).toMatchObject(refused(400, 'INVALID_FIELD'));
    expect(await attest(all.slice(1))).toMatchObject({ status: 200 });
  });

  it('does not acknowledge it if the lease does not exist', async () => {
    expect(await attest([signed()])).toMatchObject({ status: 200, body: { digests: [] } });
  });

  it('does not acknowledge it before executing the batches for which it has voted, or in another epoch', async () => {
    acceptAll();
    expect(await attest([signed()], '0'.repeat(64))).toMatchObject(refused(503, 'BEHIND'));
    calls.member.readers.barrier = 1;
    expect(await attest([signed()])).toMatchObject(refused(503, 'BEHIND'));
  });
});
