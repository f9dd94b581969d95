import { DAY_MS } from '@concordat/protocol';
import { linkOfProtocol, OPERATOR, StateLink } from '../testing/state-link';
import { MemoryTable, PAYMENT, TicketScene } from '../testing/ticket-scene';
import type { SwarmTickets } from './swarm-tickets';
import { transactionStore } from './transaction-store';
import { withTicket } from './with-ticket';

it.each<[string, (tickets: SwarmTickets) => Promise<unknown>]>([
  ['cost_max', (tickets) => tickets.request({ kind: 'pay', key: 'k', arguments: {}, costMax: 19.99 })],
  ['cost', (tickets) => tickets.finish(7, { outcome: 'done', cost: 19.99 })],
  ['limit', (tickets) => tickets.setBudget('daily', 19.99)],
])('the ticket API rejects a fractional %s, and suggests counting in cents', async (field, call) => {
  await expect(call(new StateLink().client().tickets)).rejects.toThrow(new RegExp(`^${field}: .* in cents`));
});

describe('a policy that takes the cost from the arguments', () => {
  async function pay(cost: number, effect: Parameters<typeof withTicket>[2]): Promise<unknown> {
    const scene = new TicketScene();
    scene.policy({ cost_from: '/amount' });
    const options = { kind: 'pay', store: transactionStore(new MemoryTable()), cost: () => cost };
    return withTicket(scene.payer, options, effect)(await scene.ask(), PAYMENT);
  }

  it('charges the amount whatever the effect reports', async () => {
    expect(await pay(90, (_, { charge }) => charge(0.5))).toMatchObject({ ticket: { cost: 90, reason: '' } });
  });

  it('runs no effect for which the executor computes a higher cost', async () => {
    const effect = jest.fn();
    await expect(pay(91, effect)).rejects.toMatchObject({ code: 'ARGUMENTS_DIFFER' });
    expect(effect).not.toHaveBeenCalled();
  });
});

describe.each([6, 7])('in protocol %i', (protocol) => {
  const sceneOf = (): TicketScene => new TicketScene(linkOfProtocol(protocol));
  const REFUSED = {
    code: 'INVALID_FIELD',
    reason: 'cost_required',
    message: expect.stringContaining('costMax') as unknown,
  };

  it.each([undefined, 'a secret of 16 characters'])('a budget requires a cost, with the salt %s', async (salt) => {
    const scene = sceneOf();
    await expect(scene.ask({ costMax: undefined, salt })).rejects.toMatchObject(REFUSED);
    expect(await scene.ask({ costMax: 0, salt })).toMatchObject({ state: 'granted', cost_max: 0 });
  });

  it('a request without a cost finds its ticket from before the budget, but cannot replace it', async () => {
    const scene = sceneOf();
    scene.policy({ budget: null });
    const { id } = await scene.ask({ costMax: undefined });
    scene.policy();
    expect(await scene.ask({ costMax: undefined })).toMatchObject({ id });
    await scene.agent.tickets.revoke(id);
    await expect(scene.ask({ costMax: undefined, again: id })).rejects.toMatchObject(REFUSED);
  });

  it('a policy with a short `keep_ms` remembers keys for 400 days', async () => {
    const terms = { name: 'p', kinds: [], requesters: [], executors: [], rule: 0, keep_ms: 1000 };
    expect(await sceneOf().link.client(OPERATOR.privateKey).tickets.setPolicy(terms)).toMatchObject({
      remember_ms: 400 * DAY_MS,
    });
  });
});
