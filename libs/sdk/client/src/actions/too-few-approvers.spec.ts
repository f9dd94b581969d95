import type { PolicyTerms, Ticket } from '@concordat/shared-state';
import type { SwarmClient } from '../swarm/swarm-client';
import { settled } from '../testing/fake-time';
import { TicketScene } from '../testing/ticket-scene';
import { KEY_CHECK_MS } from '../tickets/key-lookup';
import { outlookOf } from './replaced-approvers';

let scene: TicketScene;
let agent: SwarmClient;
let ann: SwarmClient;
let bob: SwarmClient;
let ticket: Ticket;

const idOf = ({ tickets }: SwarmClient): string => tickets.id!;
const revoke = (client: SwarmClient): unknown => scene.link.operate({ op: 'revoke_client', id: idOf(client) });
const setPolicy = (terms: Partial<PolicyTerms> = {}): void =>
  scene.policy({ rule: 2, approvers: [{ id: idOf(ann) }, { id: idOf(bob) }], ...terms });
const ACTION = { kind: 'pay', key: 'k', arguments: {}, costMax: 0 };
const call = (waitMs = 0): Promise<unknown> =>
  agent.tickets.awaitApproval(ACTION, { waitMs }).catch((thrown: unknown) => thrown);

beforeEach(async () => {
  jest.useFakeTimers();
  scene = new TicketScene();
  agent = scene.link.admit('agent', 'restricted');
  ann = scene.link.admit('ann', 'restricted');
  bob = scene.link.admit('bob', 'restricted');
  setPolicy();
  ticket = await settled(agent.tickets.request(ACTION));
});
afterEach(() => jest.useRealTimers());

describe('a call whose approver is revoked', () => {
  it('stops waiting, and continues with the same ticket when she has a new key', async () => {
    const waiting = call(3 * KEY_CHECK_MS);
    await jest.advanceTimersByTimeAsync(1_000);
    revoke(ann);
    expect(await settled(waiting)).toMatchObject({ code: 'TOO_FEW_APPROVERS' });
    setPolicy({ approvers: [{ id: idOf(ann), keys: [idOf(ann), idOf(scene.agent)] }, { id: idOf(bob) }] });
    expect(await settled(call())).toMatchObject({ code: 'STILL_WAITING', ticket: { id: ticket.id } });
  });

  it('keeps waiting if she has already approved', async () => {
    await settled(ann.tickets.vote(ticket, true));
    revoke(ann);
    expect(await settled(call())).toMatchObject({ code: 'STILL_WAITING' });
    expect(await settled(outlookOf(agent.tickets, ticket, {}))).toBe('open');
  });

  it('requests a new ticket only under a policy that can be satisfied', async () => {
    revoke(ann);
    setPolicy({ halt_after: 3 });
    expect(await settled(call())).toMatchObject({ code: 'TOO_FEW_APPROVERS', ticket: { id: ticket.id } });
    setPolicy({ rule: 1 });
    expect(await settled(call())).toMatchObject({ code: 'STILL_WAITING' });
    expect(scene.now(ticket)?.state).toBe('revoked');
  });

  it("does not discard another approver's rejection", async () => {
    revoke(ann);
    setPolicy({ rule: 1 });
    ({ ticket } = (await settled(call())) as { ticket: Ticket });
    await settled(bob.tickets.vote(ticket, false));
    expect(await settled(call())).toMatchObject({ code: 'TOO_FEW_APPROVERS', ticket: { id: ticket.id } });
  });
});
