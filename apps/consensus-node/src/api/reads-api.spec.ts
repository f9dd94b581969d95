import 'reflect-metadata';
import { nativeHash, verifierPrimitives } from '@concordat/crypto';
import { digest } from '@concordat/protocol';
import { READ_BOUNDS, verifyReadResponse } from '@concordat/shared-state';
import { refused, StateCalls } from '../testing/state-calls';

let calls: StateCalls;
beforeEach(async () => (calls = await StateCalls.open()));
afterEach(() => calls.close());

const nonce = digest('5f'.repeat(32));
const GET = { op: 'get', key: 'a' } as const;
const gets = (length: number) => Array.from({ length }, () => GET);
const read = (reads: unknown) => calls.ask(`state/read/${nonce}`, { reads });
const attest = (epoch: number, ...lists: unknown[]) =>
  calls.ask(`state/attest/${epoch}`, { questions: lists.map((reads) => ({ nonce, reads })) });

describe('quorum reads over REST', () => {
  it('return results that a client can verify, without a consensus round', async () => {
    const { swarmId, committee, decisions } = calls.member;
    await calls.ask('state/put', { key: 'a', value: 'v' });
    const reads = [GET, { op: 'get_ticket', ticket: 7 }] as const;
    const basis = { hash: nativeHash, swarmId, committee, verify: verifierPrimitives('ed25519').verifySignature };
    expect(verifyReadResponse(basis, { nonce, reads }, (await read(reads)).body)).toMatchObject([
      { revision: 1, entry: { value: 'v' } },
      { revision: 1, error: 'UNKNOWN_TICKET' },
    ]);
    expect(decisions.records).toHaveLength(1);
  });

  it('fail with NO_READ_QUORUM if too few members agree', async () => {
    calls.member.sharing.faults = { n2: 'lies', n3: 'refuses' };
    expect(await read([GET])).toMatchObject(refused(409, 'NO_READ_QUORUM'));
  });

  it('reject writes, time-dependent reads, invalid reads and too many reads', async () => {
    const wrong = [
      { op: 'put', key: 'a', value: '' },
      { op: 'list_budgets' },
      { ...GET, key: '\ud800' },
      { op: 'get' },
      1,
    ];
    for (const reads of [...wrong.map((each) => [each]), gets(READ_BOUNDS.reads + 1)]) {
      expect(await read(reads)).toMatchObject(refused(400, 'INVALID_FIELD'));
      expect(await attest(0, reads)).toMatchObject(refused(400, 'INVALID_FIELD'));
    }
    expect(await attest(0, gets(READ_BOUNDS.reads), [GET])).toMatchObject(refused(400, 'INVALID_FIELD'));
    expect(await read(gets(READ_BOUNDS.reads))).toMatchObject({ status: 200, body: { revision: 0 } });
  });

  it('are rate limited when a client sends them, but not when another member does', async () => {
    const { member } = calls;
    jest.spyOn(member.control.clients, 'take').mockImplementation((requests) => requests <= 2);
    expect(await read(gets(2))).toMatchObject({ status: 200 });
    expect(await read(gets(3))).toMatchObject(refused(429, 'RATE_LIMITED'));
    jest.spyOn(member.control.clients, 'take').mockReturnValue(false);
    expect(await calls.ask('state/key?key=a')).toMatchObject(refused(429, 'RATE_LIMITED'));
    expect(await attest(0, [GET])).toMatchObject({ status: 200 });
  });

  it("are signed only for the member's current epoch", async () => {
    expect(await attest(0, [GET])).toMatchObject({ status: 200, body: { node_id: calls.member.nodeId } });
    expect(await attest(1, [GET])).toMatchObject(refused(503, 'BEHIND'));
  });
});
