import { TicketScene } from '../testing/ticket-scene';
import { listShared } from './shared-reads';

it('concurrent lists share one read, but never a read that was sent before they began', async () => {
  const scene = new TicketScene();
  const { tickets } = scene.payer;
  const count = async () => (await listShared(tickets, { kind: 'pay' }, {})).length;
  let later: Promise<number[]> | undefined;
  const list = jest.spyOn(tickets, 'list').mockImplementationOnce(async (filter) => {
    const page = await scene.agent.tickets.list(filter);
    await scene.ask();
    later = Promise.all([count(), count()]);
    return page;
  });
  expect(await Promise.all([count(), count()])).toEqual([0, 0]);
  expect(await later).toEqual([1, 1]);
  expect(list).toHaveBeenCalledTimes(2);
});
