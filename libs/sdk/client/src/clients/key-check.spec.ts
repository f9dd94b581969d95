import { nativeHash, signatureSuite } from '@concordat/crypto';
import { clientId, toBase64Url } from '@concordat/protocol';
import { admissionBytes } from '@concordat/shared-state';
import type { SwarmClient } from '../swarm/swarm-client';
import { HISTORY, OPERATOR, requestsIn, StateLink } from '../testing/state-link';

const suite = signatureSuite('ed25519');
const OLD = suite.generate();
const NEW = suite.generate();
const ID = clientId(nativeHash, OLD.publicKey);
const INVOICE = { kind: 'pay', key: 'invoice-1', arguments: { cents: 90 } };

let link: StateLink;
let clients: SwarmClient[];

function connect(privateKey: Uint8Array, id?: string): SwarmClient {
  const client = link.client(privateKey, undefined, id);
  clients.push(client);
  return client;
}

const replace = (): Promise<unknown> =>
  connect(OPERATOR.privateKey).clients.replaceKey(ID, connect(NEW.privateKey, ID).clients.proveKey(ID));
const operationsAsked = (): string[][] => link.asked.map(({ question }) => requestsIn(question).map(({ op }) => op));

beforeEach(() => {
  link = new StateLink();
  link.answersUnordered = true;
  clients = [];
  const proof = toBase64Url(suite.sign(OLD.privateKey, admissionBytes(HISTORY.swarmId, 'n0', 'payer')));
  link.run({
    op: 'admit_client',
    party: 'n0',
    name: 'payer',
    role: 'proposer',
    key: toBase64Url(OLD.publicKey),
    proof,
  });
  link.operate({ op: 'set_policy', name: 'pay', kinds: ['pay'], requesters: 'anybody', executors: [ID], rule: 0 });
});
afterEach(() => Promise.all(clients.map((client) => client.close())));

describe("a client's new key", () => {
  it('continues the tickets and the own prefix of the old key, under the same id', async () => {
    const old = connect(OLD.privateKey);
    const { id } = await old.tickets.request(INVOICE);
    await old.state.put(`~${ID}/note`, 'first');
    await replace();
    const { tickets, state } = connect(NEW.privateKey, ID);
    expect([tickets.id, state.id]).toEqual([ID, ID]);
    expect(await tickets.request(INVOICE)).toMatchObject({ id, requester: ID });
    await state.put(`~${ID}/note`, 'second');
    await expect(old.state.put(`~${ID}/note`, 'third')).rejects.toMatchObject({ reason: 'key_replaced' });
  });

  it('sends no write before the change is applied, and works afterwards without a new connection', async () => {
    const { tickets, state } = connect(NEW.privateKey, ID);
    const early = { code: 'NOT_ADMITTED', message: expect.stringContaining('have not applied that change') as string };
    await expect(tickets.request(INVOICE)).rejects.toMatchObject(early);
    await expect(state.put('note', 'early')).rejects.toMatchObject(early);
    expect(link.executed).toEqual([]);
    await replace();
    expect(await tickets.request(INVOICE)).toMatchObject({ requester: ID });
  });

  it.each([
    ['no client id', undefined],
    ["another client's id", 'x'.repeat(43)],
  ])('begins no action with %s, and names the right one', async (_, id) => {
    const { id: ticket } = await connect(OLD.privateKey).tickets.request(INVOICE);
    await replace();
    const { tickets } = connect(NEW.privateKey, id);
    const advice = `belongs to the client n0/payer: set "client_id": "${ID}" in its key file`;
    await expect(tickets.find('pay', 'invoice-1')).rejects.toThrow(advice);
    await expect(tickets.request({ ...INVOICE, key: 'invoice-2' })).rejects.toThrow(advice);
    await expect(
      tickets.start(ticket, { kind: INVOICE.kind, arguments: INVOICE.arguments, store: 'a' }),
    ).rejects.toThrow(advice);
    expect([...link.state.tickets.registry.open.values()]).toMatchObject([{ id: ticket, state: 'granted' }]);
  });
});

describe('a key that was never replaced', () => {
  it('is looked up once, in the same request as the first reads of tickets', async () => {
    const { tickets, state } = connect(OLD.privateKey);
    await state.put('note', 'first');
    await Promise.all([tickets.find('pay', 'invoice-1'), tickets.find('pay', 'invoice-2')]);
    await tickets.request(INVOICE);
    expect(operationsAsked()).toEqual([['put'], ['get_clients', 'find_ticket', 'find_ticket'], ['ask']]);
  });
});
