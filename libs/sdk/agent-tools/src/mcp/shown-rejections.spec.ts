import { LoneMember } from '@concordat/tooling/testing';
import { type Answer } from './answer';
import { ANSWER_BYTES_MAX, sizeOf } from './answer-size';
import { servedTools } from './served-tools';

/** Lets ann reject an action `count` times. Returns the results with which ben's tools show its next ticket. */
async function shownAfter(count: number, reason: string, text = ''): Promise<{ waited: Answer; listed: Answer }> {
  const member = new LoneMember();
  const [ann, ben] = [await member.restricted('ann'), await member.restricted('ben')];
  const { tickets } = member.operator;
  const approvers = [ann, ben].map((each) => ({ id: each.tickets.id! }));
  await tickets.setPolicy({ name: 'pay', kinds: ['pay'], requesters: 'anybody', executors: [], rule: 1, approvers });
  const request = { kind: 'pay', key: 'invoice', arguments: { text }, purpose: '\u0001'.repeat(512) };
  let ticket = await tickets.request(request);
  for (let left = count; left > 0; left--) {
    await ann.tickets.vote(ticket, false, { reason });
    await tickets.revoke(ticket.id);
    ticket = await tickets.request({ ...request, again: ticket.id });
  }
  const call = async (name: string, input: object): Promise<Answer> => {
    const tool = servedTools({ use: (work) => work(ben) }, 60_000).find((each) => each.name === name)!;
    return (await tool.call(input, new AbortController().signal)).structuredContent;
  };
  return {
    waited: await call('ticket_wait', { ticket: ticket.id, wait_ms: 0 }),
    listed: await call('ticket_list', {}),
  };
}

it('the MCP tools show who rejected an action before, when and why', async () => {
  const { waited, listed } = await shownAfter(1, 'fraud');
  const ticket = {
    warnings: [expect.stringContaining('An approver rejected this action')],
    rejections: { votes: [{ action: 'same', reason: 'fraud', at: '1970-01-01T00:00:00.000Z' }], complete: true },
  };
  expect([waited, listed]).toMatchObject([{ ticket }, { tickets: [ticket] }]);
  expect(Object.values(waited['names'] as object)).toContain('n0/ann');
});

it.each([0, 16_000, 100_000])(
  'the MCP tools stay within their size with the largest reasons and arguments of %i bytes',
  async (bytes) => {
    const { waited, listed } = await shownAfter(11, '\u0001'.repeat(512), 'x'.repeat(bytes));
    expect(Math.max(sizeOf(waited), sizeOf(listed))).toBeLessThanOrEqual(ANSWER_BYTES_MAX);
    const { votes, omitted } = (waited['ticket'] as { rejections: { votes: Answer[]; omitted: number } }).rejections;
    expect([votes.length + omitted, votes.at(-1)]).toEqual([
      11,
      expect.objectContaining({ reason_too_large: expect.any(String) as string }),
    ]);
  },
);
