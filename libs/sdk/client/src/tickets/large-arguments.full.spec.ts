import { UnprovenError } from '../swarm/errors';
import { requestsIn } from '../testing/state-link';
import { TicketScene } from '../testing/ticket-scene';

/** Arguments of three parts. */
const LARGE = Array.from({ length: 30_000 }, (_, index) => index).join();

describe('large arguments of an action that needs an approval ticket', () => {
  let scene: TicketScene;
  beforeEach(() => {
    scene = new TicketScene();
  });
  const uploads = (): number =>
    scene.link.asked.flatMap(({ question }) => requestsIn(question)).filter(({ op }) => op === 'upload_arguments')
      .length;

  it('are uploaded only once for a repeated ticket request, and never for a request that exceeds the budget', async () => {
    await expect(scene.ask({ arguments: LARGE, costMax: 9000 })).rejects.toMatchObject({ code: 'OVER_BUDGET' });
    expect(uploads()).toBe(0);
    const ticket = await scene.ask({ arguments: LARGE });
    expect([await scene.ask({ arguments: LARGE }), uploads()]).toEqual([ticket, 3]);
  });

  it('do not cause duplicate tickets when concurrent requests use the same idempotency key', async () => {
    const tickets = await Promise.all(['a', 'a', 'b'].map((key) => scene.ask({ key, arguments: LARGE })));
    expect(new Set(tickets.map(({ id }) => id)).size).toBe(2);
  });

  it('are uploaded again if the first upload expires before the cluster executes the ticket request', async () => {
    const { link } = scene;
    link.all(({ question, honest }) => {
      if (uploads() > 0 && requestsIn(question).some(({ op }) => op === 'ask')) link.aheadMs = 3_600_000;
      return honest();
    });
    expect([(await scene.ask({ arguments: LARGE })).state, uploads()]).toEqual(['granted', 6]);
  });

  it.each([16_384, 16_385])('are returned only if they match the digest in the ticket (%i bytes)', async (bytes) => {
    const { tickets } = scene.payer;
    const ticket = await scene.ask({ arguments: 'x'.repeat(bytes - 2) });
    expect(await tickets.argumentsOf(ticket)).toHaveLength(bytes);
    await expect(tickets.argumentsOf({ ...ticket, digest: '0'.repeat(64) })).rejects.toThrow(UnprovenError);
  });

  it('are not uploaded if they are private', async () => {
    const ticket = await scene.ask({ arguments: LARGE, salt: 's'.repeat(16) });
    expect([await scene.payer.tickets.argumentsOf(ticket), uploads()]).toEqual([null, 0]);
  });
});
