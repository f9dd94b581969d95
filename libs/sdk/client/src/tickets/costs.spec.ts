import { StateLink } from '../testing/state-link';
import type { SwarmTickets } from './swarm-tickets';

it.each<[string, (tickets: SwarmTickets) => Promise<unknown>]>([
  ['cost_max', (tickets) => tickets.request({ kind: 'pay', key: 'k', arguments: {}, costMax: 19.99 })],
  ['cost', (tickets) => tickets.finish(7, { outcome: 'done', cost: 19.99 })],
  ['limit', (tickets) => tickets.setBudget('daily', 19.99)],
])('the ticket API rejects a fractional %s, and suggests counting in cents', async (field, call) => {
  await expect(call(new StateLink().client().tickets)).rejects.toThrow(new RegExp(`^${field}: .* in cents`));
});
