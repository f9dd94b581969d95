import 'reflect-metadata';
import { FakeMember } from '../testing/fake-member';
import { AttestedLog } from './attested-log';
import { DecisionsApi } from './decisions-api';
import { NodeApi } from './node-api';

describe("a member's signature on a part of the log", () => {
  let member: FakeMember;
  let log: AttestedLog;
  beforeEach(async () => {
    member = new FakeMember();
    log = new AttestedLog(member, new DecisionsApi(member), new NodeApi(member));
    for (const value of ['a', 'b', 'c']) await propose(value);
  });

  async function propose(value: unknown): Promise<void> {
    const fields = { category: 'general', priority: 'normal', proposer: '', metadata: new Uint8Array(0) } as const;
    await member.gateway.propose({ ...fields, value: Buffer.from(JSON.stringify(value)), timeoutMs: 1_000 });
    await new Promise((resolved) => setImmediate(resolved));
  }

  /** Makes the store lack the second batch, as after a state transfer. */
  function loseSecondBatch(): void {
    const { decisions } = member;
    const read = decisions.read.bind(decisions);
    const recent = decisions.recent.bind(decisions);
    decisions.read = (from, through, bytesMax) =>
      from === 2 ? Promise.resolve([]) : read(from, from === 1 ? 1 : through, bytesMax);
    decisions.recent = (limit, before) => recent(limit, before === 3 ? 2 : before);
  }

  const history = { log: 'history', cursor: '3-9-0', oldest: 1, limit: 10, scope: 'all' } as const;

  it.each([{ log: 'batches', after: 0, through: 3 } as const, history])(
    'is refused if the member lacks one batch of the $log',
    async (question) => {
      await expect(log.attest(question)).resolves.toMatchObject({ node_id: member.nodeId });
      loseSecondBatch();
      await expect(log.attest(question)).rejects.toMatchObject({ code: 'BEHIND' });
    },
  );

  it('covers a history that ends after the missing batch', async () => {
    const whole = await log.attest({ ...history, oldest: 3 });
    loseSecondBatch();
    expect(await log.attest({ ...history, oldest: 3 })).toEqual(whole);
  });

  it('waits for the batch that the asking member has executed', async () => {
    const signing = log.attest({ log: 'bounds', nonce: '0'.repeat(64), after: 4 });
    await propose('d');
    expect(await signing).toMatchObject({ executed: 4, oldest: 1 });
  });

  it('is not part of the response to a plain request', async () => {
    const page = await log.follow({ after: 0, limit: 10, wait_ms: 0, attest: false });
    expect(Object.keys(page)).toEqual(['cursor', 'executed', 'batches']);
  });
});
