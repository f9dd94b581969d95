import { NO_DIGEST, type Ticket } from '@concordat/shared-state';
import { requestsIn } from '../testing/state-link';
import { PAYMENT, TicketScene } from '../testing/ticket-scene';
import { actionDigest } from './action-digest';
import type { TicketRequest } from './types';

const ACTION = { kind: 'pay', resource: 'bank', arguments: PAYMENT };

let scene: TicketScene;
beforeEach(() => void (scene = new TicketScene()));

async function started(key: string, fields: Partial<TicketRequest> = {}): Promise<Ticket> {
  const { id } = await scene.ask({ ...ACTION, key, costMax: 0, ...fields });
  const { kind, resource, arguments: args, salt } = { ...ACTION, ...fields };
  return scene.payer.tickets.start(id, { kind, resource, arguments: args, salt, store: 'disk' });
}

const done = async (key: string) => scene.payer.tickets.finish((await started(key)).id, { outcome: 'done' });
const equalIds = async (...question: Parameters<typeof scene.agent.tickets.equal>) =>
  (await scene.agent.tickets.equal(...question)).tickets.map(({ id }) => id);

describe('tickets.find', () => {
  it('says whether a ticket that has shrunk is for the given action', async () => {
    const { id } = await done('key');
    scene.shrink();
    const find = (action?: typeof ACTION) => scene.agent.tickets.find('pay', 'key', { action });
    expect(await find(ACTION)).toMatchObject({ id, partial: 'shrunk', digest: actionDigest(ACTION), resource: 'bank' });
    for (const other of [undefined, { ...ACTION, resource: 'other' }])
      expect(await find(other)).toMatchObject({ id, state: 'done', digest: NO_DIGEST });
  });

  it('returns a whole ticket unchanged for its action', async () => {
    const ticket = await done('key');
    expect(await scene.agent.tickets.find('pay', 'key', { action: ACTION })).toEqual(ticket);
  });
});

describe('tickets.equal', () => {
  it('returns the other tickets of a ticket, and all tickets of an action', async () => {
    const first = await done('first');
    const second = await started('second');
    expect(await equalIds(second)).toEqual([first.id]);
    expect(await equalIds(ACTION)).toEqual([second.id, first.id]);
  });

  it('compares the arguments of started tickets without the ignored values, or by position', async () => {
    const { id } = await started('first');
    const changed = { ...ACTION, arguments: { ...PAYMENT, amount: 1 } };
    const longer = { ...ACTION, arguments: [PAYMENT, 'note'] };
    expect([await equalIds(changed), await equalIds(longer)]).toEqual([[], []]);
    expect(await equalIds(changed, { ignore: ['/amount'] })).toEqual([id]);
    expect(await equalIds(longer, { byPosition: true })).toEqual([id]);
  });

  it('reads all pages', async () => {
    const large = { arguments: 'x'.repeat(16_000) };
    for (let index = 0; index < 12; index++) await started(`key-${index}`, large);
    expect(await equalIds({ ...ACTION, ...large })).toHaveLength(12);
  });

  it('splits concurrent searches with long arguments into questions that members accept', async () => {
    scene.link.answersUnordered = true;
    await Promise.all(Array.from({ length: 8 }, () => equalIds({ ...ACTION, arguments: 'x'.repeat(16_000) })));
    expect(scene.link.asked.map(({ question }) => requestsIn(question).length)).toEqual([6, 2]);
  });

  it('does not send private arguments', async () => {
    await equalIds({ ...ACTION, salt: 's'.repeat(16) });
    const sent = scene.link.executed.flatMap(({ requests }) => requests.map(({ value }) => Buffer.from(value)));
    expect(sent.join()).toContain('equal_tickets');
    expect(sent.join()).not.toContain('invoice');
  });
});

it('tickets.wait fails for a hidden ticket, whose changes it cannot see', async () => {
  await scene.ask();
  const { tickets } = scene.link.admit('other', 'restricted');
  const hidden = await tickets.find('pay', 'invoice-17');
  expect(hidden).toMatchObject({ partial: 'hidden', state: 'granted' });
  await expect(tickets.wait(hidden!, { until: ['done'], waitMs: 1000 })).rejects.toMatchObject({
    code: 'UNKNOWN_TICKET',
  });
});
