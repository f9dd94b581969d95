import { StateLink } from '../testing/state-link';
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

  it('cannot be set before protocol 4', async () => {
    const terms = { name: 'p', kinds: [], requesters: [], executors: [], rule: 0, cost_from: '/cents' };
    await expect(new StateLink(3).client().tickets.setPolicy(terms)).rejects.toThrow('requires protocol 4');
  });
});
