import type { Ticket } from '@concordat/shared-state';
import { NotSentError } from '../swarm/errors';
import { ApprovalScene } from '../testing/approval-scene';
import { settled } from '../testing/fake-time';
import { PAYMENT } from '../testing/ticket-scene';
import { ticketLink } from './ticket-id';
import type { AwaitApprovalOptions, TicketRequest } from './types';

let scene: ApprovalScene;
let asked: Ticket[];

beforeEach(() => {
  jest.useFakeTimers();
  scene = new ApprovalScene();
  asked = [];
});
afterEach(() => jest.useRealTimers());

const approval = (options: AwaitApprovalOptions = {}, fields: Partial<TicketRequest> = {}) =>
  scene.payer.tickets.awaitApproval(
    { kind: 'pay', key: 'invoice-17', arguments: PAYMENT, costMax: 90, ...fields },
    { onWaiting: (ticket) => asked.push(ticket), ...options },
  );
const pass = (ms: number) => jest.advanceTimersByTimeAsync(ms);
const newest = () => asked.at(-1) as Ticket;
const CORRECTED = { arguments: { ...PAYMENT, amount: 9 } };

describe('requesting a ticket and waiting for its approval (awaitApproval)', () => {
  it('returns the granted ticket if the approver voted before the client began to watch it', async () => {
    expect(await settled(approval({ onWaiting: scene.approve }))).toMatchObject({ state: 'granted' });
  });

  it.each([0, 5_000])(
    'fails with STILL_WAITING after a wait limit of %d ms, and the next call resumes with the same ticket',
    async (waitMs) => {
      await expect(settled(approval({ waitMs }))).rejects.toMatchObject({ code: 'STILL_WAITING' });
      await settled(scene.approve(newest()));
      expect(await settled(approval({ waitMs }))).toMatchObject({ id: asked[0]?.id, state: 'granted' });
    },
  );

  it('replaces each ticket that expires with a new one for the original arguments, even with a wait limit of 100 days', async () => {
    const payment = { ...PAYMENT };
    const waiting = approval({ waitMs: 100 * 86_400_000 }, { arguments: payment });
    payment.amount = 1;
    for (const count of [1, 2]) {
      await pass(100);
      expect(asked).toHaveLength(count);
      scene.link.expireTicket(newest().id);
    }
    await pass(100);
    await settled(scene.approve(newest()));
    expect(await settled(waiting)).toMatchObject({ id: asked[2]?.id, digest: asked[0]?.digest });
  });

  it('reports a rejection with its reason, and does not ask again for the same action', async () => {
    await expect(settled(approval({ onWaiting: scene.reject }))).rejects.toThrow('rejected by finance: "too much"');
    await expect(settled(approval({ waitMs: 0 }))).rejects.toMatchObject({ code: 'REJECTED' });
  });

  it('fails with the reason for the revocation if the ticket is revoked during the wait', async () => {
    const onWaiting = ({ id }: Ticket) => scene.payer.tickets.revoke(id, { reason: 'cancelled' });
    await expect(settled(approval({ onWaiting }))).rejects.toThrow('was revoked: "cancelled"');
  });

  it.each([
    ['a corrected action', () => CORRECTED],
    ['the option `again`', (again: number) => ({ again })],
  ])('requests a new ticket after the approvers rejected the previous one, if called with %s', async (_, fields) => {
    const { id } = await settled(
      scene.reject(
        await settled(scene.payer.tickets.request({ kind: 'pay', key: 'invoice-17', arguments: PAYMENT, costMax: 90 })),
      ),
    );
    expect((await settled(approval({ onWaiting: scene.approve }, fields(id)))).id).toBeGreaterThan(id);
  });

  it('fails with KEY_REUSED if an unfinished ticket has the same idempotency key but different arguments', async () => {
    await settled(approval({ onWaiting: scene.approve }));
    await expect(settled(approval({}, CORRECTED))).rejects.toMatchObject({ code: 'KEY_REUSED' });
  });

  it('requests a new ticket if the earlier one was rejected only for exceeding the budget', async () => {
    const limit = (limit: number) => scene.link.operate({ op: 'set_budget', name: 'money', limit });
    const onWaiting = (ticket: Ticket) => {
      limit(1);
      return scene.approve(ticket);
    };
    await expect(settled(approval({ onWaiting }))).rejects.toThrow(/was refused: .*money/);
    limit(1000);
    expect(await settled(approval({ onWaiting: scene.approve }))).toMatchObject({ state: 'granted' });
  });

  it('survives a cluster outage that begins during the wait, but fails if the cluster is unreachable from the start', async () => {
    const waiting = approval();
    await pass(100);
    scene.link.all(() => Promise.reject(new NotSentError('refused')));
    scene.link.expireTicket(newest().id);
    await expect(settled(approval())).rejects.toThrow('refused');
    await pass(60_000);
    scene.link.all(undefined);
    await pass(5_000);
    await settled(scene.approve(newest()));
    expect(await settled(waiting)).toMatchObject({ id: asked[1]?.id });
  });

  it('returns the granted ticket even if the cluster keeps no history of changes for watches', async () => {
    scene.link.operate({ op: 'set_limits', history_bytes: 0 });
    const waiting = approval();
    await pass(100);
    await settled(scene.approve(newest()));
    expect(await settled(waiting)).toMatchObject({ state: 'granted' });
  });

  it('shares its watches among 100 calls, gives each its own ticket, and then ends the watches', async () => {
    const keys = Array.from({ length: 100 }, (_, index) => `k${index}`);
    const waiting = Promise.all(keys.map((key) => approval({}, { key, costMax: 0 })));
    const requestsIn = async (ms: number) => {
      const before = scene.link.asked.length;
      await pass(ms);
      return scene.link.asked.length - before;
    };
    await pass(1_000);
    expect(await requestsIn(10_000)).toBeLessThan(30);
    await settled(Promise.all(asked.map(scene.approve)));
    expect((await settled(waiting)).map(({ key }) => key)).toEqual(keys);
    expect(await requestsIn(10_000)).toBe(0);
  });

  it("is aborted by its own abort signal or by closing the client, but not by another call's abort signal", async () => {
    const caller = new AbortController();
    const first = approval({ signal: caller.signal });
    const second = approval().catch(String);
    await pass(100);
    caller.abort(new Error('enough'));
    await expect(settled(first)).rejects.toThrow('enough');
    await settled(scene.payer.close());
    expect(await settled(second)).toContain('closed');
  });
});

it('the ticket API accepts a ticket id as a string only in decimal notation', async () => {
  const { tickets } = scene.payer;
  const { id } = await settled(approval({ onWaiting: scene.approve }));
  expect(await settled(tickets.wait(`${id}`))).toMatchObject({ id });
  expect(await settled(tickets.receipt(`${id}\n`))).toMatchObject({ ticket: { id } });
  expect(ticketLink('https://swarm.example/page/', `${id}`)).toBe(`https://swarm.example/page/#ticket=${id}`);
  for (const text of ['', '1e1', '0x4', 'invoice-17']) await expect(tickets.get(text)).rejects.toThrow('such as 17');
});
