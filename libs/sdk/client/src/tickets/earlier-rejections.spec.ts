import type { Ticket } from '@concordat/shared-state';
import { linkOfProtocol } from '../testing/state-link';
import { TicketScene } from '../testing/ticket-scene';

/** Returns a scene in which the payer has rejected a withdrawn ticket, and the ticket that replaced it. */
async function afterRejection(protocol: number): Promise<{ scene: TicketScene; first: Ticket; second: Ticket }> {
  const scene = new TicketScene(linkOfProtocol(protocol, 6));
  const approvers = [scene.payer, scene.link.client()].map(({ tickets }) => ({ id: tickets.id! }));
  scene.policy({ rule: 1, approvers });
  const first = await scene.ask();
  await scene.payer.tickets.vote(first, false, { reason: 'fraud' });
  await scene.agent.tickets.revoke(first.id);
  return { scene, first, second: await scene.ask({ again: first.id }) };
}

describe('tickets.rejections', () => {
  it('finds the rejection of an earlier ticket', async () => {
    const { scene, first, second } = await afterRejection(6);
    const vote = { ticket: first.id, state: 'revoked', action: 'same', voter: scene.payer.tickets.id, reason: 'fraud' };
    for (const subject of [second, second.id])
      expect(await scene.payer.tickets.rejections(subject)).toMatchObject({ votes: [vote], complete: true });
  });

  it('says that it is incomplete until the members have indexed the tickets of a migrated swarm', async () => {
    const { scene, first, second } = await afterRejection(5);
    scene.link.upgrade();
    expect(await scene.payer.tickets.rejections(second)).toEqual({ votes: [], omitted: 0, complete: false });
    scene.link.operate({ op: 'put', key: 'first-write', value: '' });
    expect(await scene.payer.tickets.rejections(second)).toMatchObject({
      votes: [{ ticket: first.id }],
      complete: true,
    });
  });

  it('fails for a ticket that the client may not read', async () => {
    const { scene } = await afterRejection(6);
    const { tickets } = scene.link.admit('other', 'restricted');
    const hidden = await tickets.find('pay', 'invoice-17');
    await expect(tickets.rejections(hidden!)).rejects.toMatchObject({ code: 'UNKNOWN_TICKET' });
  });
});
