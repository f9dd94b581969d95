import { execFile } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connect, fileStore, type SwarmClient, type Ticket, withTicket } from '@concordat/client';
import { createClientSigner, nativeHash, signatureSuite } from '@concordat/crypto';
import { genesisFromJson, swarmId } from '@concordat/protocol';
import { envelopeOf } from './restricted/party-swarm';
import { ApproverDevice, overHttp, type StoredPasskey } from './testing/approver-device';
import { CLI } from './testing/command-line';
import type { LocalUp } from './testing/local-up';
import { json, recordingsWith, startRecording } from './testing/recordings';

/** What the removed approver's device stores, and the ticket that he approved for the client with the replaced key. */
interface EndedAccess extends StoredPasskey {
  readonly origin: string;
  readonly ticket: Ticket;
}

// key-record.mjs, ended-access.mjs and app-versions.mjs in releases/record describe the recorded data.
describe.each(recordingsWith('key-record.json'))('the data of release $release with $engine', (recording) => {
  const clients: SwarmClient[] = [];
  let up: LocalUp;
  let urls: readonly string[];
  let operator: SwarmClient;
  let courier: SwarmClient;
  let ended: EndedAccess;

  const file = (name: string): string => join(up.folder, name);

  async function connectWith(keyFile: string): Promise<SwarmClient> {
    const client = await connect({ servers: urls, genesis: json(file('genesis.json')), keyFile: file(keyFile) });
    clients.push(client);
    return client;
  }

  /** Executes a ticket with an empty store, so that only the members can know of an earlier run. */
  async function execute(executor: SwarmClient, { kind, id }: Ticket, args: object, effect: () => void) {
    const store = await fileStore(mkdtempSync(file('store-')));
    return withTicket(executor, { kind, store }, effect)(id, args);
  }

  /** Orders a passkey's vote without a session, as any unrestricted caller may. Returns the members' response. */
  async function relayApproval({ passkey }: ApproverDevice, ticket: Ticket): Promise<unknown> {
    const { id, revision, digest, cost_max } = ticket;
    const swarm = swarmId(nativeHash, genesisFromJson(json(file('genesis.json'))));
    const suite = signatureSuite('ed25519');
    const relay = createClientSigner({ suite, ...suite.generate(), hash: nativeHash, swarmId: swarm });
    const vote = passkey.vote(swarm, { ticket: id, revision, digest, cost_max, approve: true });
    return operator.call('submit_state', envelopeOf(relay, vote));
  }

  beforeAll(async () => {
    ({ up, urls } = await startRecording(recording, false));
    ended = json(file('ended-access.json')) as EndedAccess;
    operator = await connectWith('operator.json');
    courier = await connectWith('clients/courier-new/key.json');
    // Members delete what has expired before a write.
    await operator.state.put('started', '');
  });
  afterAll(async () => {
    await Promise.all(clients.map((client) => client.close()));
    await up.stop();
  });

  it('does not run an action again of which only a key record is left, and runs one with another key', async () => {
    const { tickets } = operator;
    const record = json(file('key-record.json')) as Ticket;
    const transfer = { kind: 'transfer', key: 'transfer-1', arguments: { cents: 100 } };
    const effect = jest.fn();
    expect(await tickets.find('transfer', 'transfer-1')).toMatchObject({ ...record, partial: 'shrunk' });
    expect(await tickets.request(transfer)).toMatchObject({ id: record.id, state: 'done', partial: 'shrunk' });
    await expect(tickets.request({ ...transfer, arguments: { cents: 1 } })).rejects.toMatchObject({
      code: 'KEY_REUSED',
    });
    await expect(execute(operator, record, transfer.arguments, effect)).rejects.toMatchObject({
      code: 'RESULT_UNAVAILABLE',
    });
    expect(effect).not.toHaveBeenCalled();
    await execute(operator, await tickets.request({ ...transfer, key: 'transfer-2' }), transfer.arguments, effect);
    expect(effect).toHaveBeenCalledTimes(1);
  });

  it('rejects a replaced key', async () => {
    const { state, tickets } = await connectWith('clients/courier/key.json');
    const replaced = { code: 'NOT_ADMITTED', reason: 'key_replaced' };
    await expect(state.put(`~${ended.ticket.requester}/route`, 'south')).rejects.toMatchObject(replaced);
    await expect(tickets.request({ kind: 'delivery', key: 'stolen', arguments: {} })).rejects.toMatchObject(replaced);
  });

  it("gives the new key the client's id, data, role and tickets", async () => {
    const { state, tickets } = courier;
    const route = `~${ended.ticket.requester}/route`;
    expect(tickets.id).toBe(ended.ticket.requester);
    expect((await state.get(route)).entry?.value).toBe('north');
    await state.put(route, 'west');
    await expect(state.put('config/model', '')).rejects.toMatchObject({ code: 'NOT_PERMITTED' });
    const repeated = await tickets.request({ kind: 'delivery', key: 'parcel-1', arguments: { parcel: 1 } });
    expect(repeated).toEqual({ ...ended.ticket, state: 'done' });
    const next = await tickets.request({ kind: 'delivery', key: 'parcel-2', arguments: { parcel: 2 } });
    await operator.tickets.vote(next, true);
    await execute(courier, next, { parcel: 2 }, jest.fn());
    expect(await tickets.get(next.id)).toMatchObject({ state: 'done', executor: ended.ticket.executor });
  });

  it('rejects the sign-in and the vote of a removed person whom the policy still lists', async () => {
    const bob = new ApproverDevice('node-0', ended.origin, overHttp(up.urlOf('node-0')), ended);
    const ticket = await courier.tickets.request({ kind: 'delivery', key: 'parcel-3', arguments: { parcel: 3 } });
    expect(ticket.waiting_for).toContain(bob.passkey.id);
    await expect(bob.signIn()).rejects.toThrow('ACCESS_ENDED');
    expect(await relayApproval(bob, ticket)).toMatchObject({
      results: [{ error: 'NOT_ADMITTED', reason: 'client_revoked' }],
    });
    expect(await operator.tickets.get(ticket.id)).toMatchObject({ state: 'asked', votes: [] });
  });

  it('names the removed person in his earlier vote', async () => {
    const show = [CLI, 'ticket', 'show', String(ended.ticket.id), '--swarm', up.folder];
    expect((await promisify(execFile)(process.execPath, show)).stdout).toContain('node-0/bob');
  });

  it("runs an application in sandbox 2, repeats its keyed call, and rolls it back to its previous version's code and sandbox", async () => {
    const counter = operator.app('counter');
    const repeated = await counter.call('add', { by: 2 }, { idempotencyKey: 'order-1' });
    expect(repeated).toEqual({ version: 2, total: 3, btoa: 'function' });
    expect(await counter.call('add', { by: 1 })).toEqual({ version: 2, total: 4, btoa: 'function' });
    expect(await operator.apps.rollback('counter')).toMatchObject({ version: 3 });
    expect(await counter.call('add', { by: 1 })).toEqual({ version: 1, total: 5, btoa: 'undefined' });
    await expect(operator.apps.rollback('counter')).rejects.toMatchObject({ code: 'CONFLICT' });
  });
});
