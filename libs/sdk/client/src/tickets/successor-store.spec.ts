import { ZERO_DIGEST } from '@concordat/protocol';
import { MemoryTable, PAYMENT, TicketScene } from '../testing/ticket-scene';
import { transactionStore } from './transaction-store';
import { withTicket } from './with-ticket';

it('withTicket returns the stored result instead of repeating an approved action after the cluster id has changed', async () => {
  const scene = new TicketScene();
  const effect = jest.fn(() => 'paid');
  const pay = withTicket(scene.payer, { kind: 'pay', store: transactionStore(new MemoryTable()) }, effect);
  const ticket = await scene.ask();
  await pay(ticket, PAYMENT);
  Object.assign(scene.payer.tickets, { swarmId: ZERO_DIGEST });
  await expect(pay(ticket, PAYMENT)).resolves.toMatchObject({ result: 'paid', repeated: true });
  expect(effect).toHaveBeenCalledTimes(1);
});
