import { mkdirSync, readdirSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { seededSigner, SoftwarePasskey } from '@concordat/shared-state/testing';
import { until } from '@concordat/until';
import { parseRules } from '../hook/rules';
import { DONE, ProxyScene } from '../testing/proxy-scene';
import { CallRecords } from './call-records';
import { RECORDS_MAX } from './directory-store';
import { CANCELLED, fieldsOf, PROGRESS } from './json-rpc';
import { CALLS_MAX } from './protected-calls';

let scene: ProxyScene;
beforeEach(() => void (scene = new ProxyScene()));
afterEach(() => scene.close());

const VOTED = { rule: 1 };
const CALL = 'tools/call';
const MODERN = { _meta: { 'io.modelcontextprotocol/protocolVersion': '2026-07-28' } };
const approve = async () => scene.approver.vote(await scene.ticket('asked'), true);

describe('a tool call that needs approval in the MCP proxy', () => {
  it('waits for approval, and sends progress notifications with increasing values', async () => {
    const proxy = await scene.proxy({}, VOTED);
    proxy.result = undefined;
    const id = proxy.start('on', { _meta: { progressToken: 'p' } });
    await proxy.host.received(PROGRESS);
    expect(proxy.calls).toHaveLength(0);
    await approve();
    const call = await proxy.server.received(CALL);
    proxy.server.send({
      method: PROGRESS,
      params: { ...fieldsOf(call.params['_meta']), progress: 0, message: 'tool' },
    });
    proxy.server.respond(call, DONE);
    expect((await proxy.response(id)).result).toEqual(DONE);
    const steps = proxy.host.all(PROGRESS).map(({ params }) => params);
    expect(steps).toMatchObject(steps.map((_, progress) => ({ progressToken: 'p', progress })));
    expect(steps.at(-1)).toMatchObject({ message: 'tool' });
  });

  it('reuses its ticket when retried, but needs a separate approval when sent to a different MCP server', async () => {
    const proxy = await scene.proxy({ waitMs: 0 }, VOTED);
    const other = await scene.proxy({ waitMs: 0, server: { shown: { name: 'lamp' }, identity: 'other' } }, VOTED);
    const { ticket } = await proxy.call();
    expect(await proxy.call()).toMatchObject({ status: 'waiting', ticket });
    expect(JSON.stringify(await approve())).not.toContain('hunter2');
    expect((await other.call()).status).toBe('waiting');
    expect((await proxy.call()).result).toEqual(DONE);
  });

  it('is executed a second time if the client sends the same call after it has received the first result', async () => {
    const proxy = await scene.proxy();
    for (const to of ['on', 'off', 'on']) await proxy.call(to);
    expect(proxy.calls).toEqual([{ to: 'on' }, { to: 'off' }, { to: 'on' }]);
    const second = await scene.proxy();
    expect((await second.call()).result).toEqual(DONE);
    await second.stop();
    expect(readdirSync(join(scene.folder, 'calls'))).toEqual([]);
  });

  it('returns its stored result when retried, if the client cancelled the first attempt just after the response was sent', async () => {
    const proxy = await scene.proxy();
    proxy.result = '{"content":[],"structuredContent":{"id":9007199254740993}}';
    const id = proxy.start();
    await proxy.response(id);
    await until('the release', () => readdirSync(join(scene.folder, 'calls')).length === 0);
    await proxy.cancel(id);
    await proxy.stop();
    const { text, result } = await (await scene.proxy()).call();
    expect(text).toMatch(/stored result.*"id":9007199254740993/);
    expect(result['isError']).toBeUndefined();
  });

  it('returns its stored result with a warning that it may be outdated, if another call ran before the retry', async () => {
    const proxy = await scene.proxy();
    await proxy.lose('on');
    await proxy.call('off');
    expect((await proxy.call('on')).text).toMatch(/may have undone.*"isError":true/);
    expect(proxy.calls).toHaveLength(2);
    await proxy.call('on');
    expect(proxy.calls.at(-1)).toEqual({ to: 'on' });
  });

  it('runs once for concurrent calls through two proxies', async () => {
    const proxies = [await scene.proxy({}, VOTED), await scene.proxy({}, VOTED)];
    const calls = [...proxies, ...proxies].map((proxy) => proxy.call());
    await until('four waits', () => proxies.flatMap(({ log }) => log).filter((line) => line.includes('waiting'))[3]);
    await approve();
    expect((await Promise.all(calls)).map(({ status }) => status).sort()).toEqual([
      'stored',
      'stored',
      'stored',
      undefined,
    ]);
    expect(proxies.flatMap((proxy) => proxy.calls)).toHaveLength(1);
  });

  it('does not start after its cancellation', async () => {
    const proxy = await scene.proxy({}, VOTED);
    const id = proxy.start();
    await scene.ticket('asked');
    await proxy.cancel(id);
    await approve();
    await Promise.all([proxy.call('off'), approve()]);
    expect(await scene.states()).toEqual(['granted', 'done']);
  });

  it('is not sent to the MCP server if it is cancelled while the proxy is marking its ticket as in use', async () => {
    const proxy = await scene.proxy();
    const { tickets } = scene.client;
    const start = tickets.start.bind(tickets);
    tickets.start = (...args) => proxy.cancel(id).then(() => start(...args));
    const id = proxy.start();
    await until('the end', async () => (await scene.states()).find((state) => /done|no_effect/.test(state)));
    expect(proxy.calls).toHaveLength(0);
  });

  it('keeps running after a cancellation and a client disconnect, and stores its result', async () => {
    const proxy = await scene.proxy();
    proxy.result = undefined;
    const id = proxy.start();
    const call = await proxy.server.received(CALL);
    await proxy.cancel(id);
    proxy.host.toProxy.end();
    const second = await scene.proxy({ waitMs: 0 });
    expect((await second.call()).status).toBe('running');
    proxy.server.respond(call, DONE);
    expect(await proxy.ended).toBe('host');
    expect((await second.call()).status).toBe('stored');
    expect(proxy.server.all(CANCELLED)).toEqual([]);
  });

  it('returns the status "running" if the tool exceeds the wait limit, and still has its outcome recorded when the tool finishes', async () => {
    const proxy = await scene.proxy({ waitMs: 70_000, timeoutMs: 60_000 });
    proxy.result = undefined;
    const timers = jest.spyOn(globalThis, 'setTimeout');
    const response = proxy.call();
    await proxy.server.received(CALL);
    const reachLimit = timers.mock.calls.find(([, delayMs]) => delayMs === 130_000)![0];
    timers.mockRestore();
    reachLimit();
    expect((await response).status).toBe('running');
    jest.spyOn(scene.client.tickets, 'finish').mockRejectedValueOnce(new Error('the swarm is down'));
    proxy.server.respond(await proxy.server.received(CALL), DONE);
    await scene.ticket('done');
    expect(proxy.calls).toHaveLength(1);
  });

  it("returns the approver's reason if it is rejected, and requests a new ticket on the next attempt", async () => {
    const proxy = await scene.proxy({ waitMs: 0 }, VOTED);
    await proxy.call();
    await scene.approver.vote(await scene.ticket('asked'), false, { reason: 'too bright' });
    await proxy.lose();
    expect((await proxy.call()).text).toMatch(/too bright.*"rejected"/);
    await proxy.call();
    expect(await scene.states()).toEqual(['refused', 'asked']);
  });

  it('marks its ticket as failed if the tool returns an error, without copying the error text into the ticket', async () => {
    const proxy = await scene.proxy();
    proxy.result = { content: [{ type: 'text', text: 'no bulb' }], isError: true };
    await proxy.lose();
    expect((await proxy.call()).text).toMatch(/no bulb.*stored result/);
    expect(JSON.stringify(await scene.ticket('failed'))).not.toContain('bulb');
  });

  it.each(['done', 'failed', 'no_effect'] as const)(
    'reports an unknown outcome after the MCP server crashes, until an outcome is recorded manually (recorded outcome: %s)',
    async (outcome) => {
      const proxy = await scene.proxy();
      proxy.result = undefined;
      const id = proxy.start();
      await proxy.server.received(CALL);
      proxy.server.toProxy.end();
      const { ticket } = await proxy.response(id);
      expect(await proxy.ended).toBe('server');
      const second = await scene.proxy();
      for (let retry = 0; retry < 2; retry++) expect(await second.call()).toMatchObject({ status: 'unsure', ticket });
      await scene.client.tickets.finish(ticket, { outcome });
      if (outcome !== 'no_effect') expect((await second.call()).status).toBe('settled');
      expect((await second.call()).result).toEqual(DONE);
    },
  );

  it('waits while another tool call uses a resource that both need exclusively', async () => {
    const rules = parseRules({ rules: [{ tool: 'set', ticket: { kind: 'mcp.set', resource: 'hall' } }] }, 'a test');
    const proxy = await scene.proxy({ rules }, { exclusive: true });
    proxy.result = undefined;
    proxy.start();
    const first = await proxy.server.received(CALL);
    proxy.result = DONE;
    const second = proxy.call('off');
    expect((await (await scene.proxy({ rules, waitMs: 0 }, { exclusive: true })).call('dim')).status).toBe('waiting');
    proxy.server.respond(first, DONE);
    expect((await second).result).toEqual(DONE);
  });

  it('tells the model that its only approver is revoked', async () => {
    const { clients } = scene.member.party;
    const passkey = new SoftwarePasskey('n0', 'https://a.test', seededSigner('a'));
    const { id } = await clients.revoke((await clients.admit(passkey.admission('a'))).id);
    const proxy = await scene.proxy({}, { rule: 1, approvers: [{ id }] });
    expect((await proxy.call()).text).toMatch(/too few of its approvers.*Tell your user/);
  });

  it('returns the command that creates an approval policy if none exists', async () => {
    const proxy = await scene.proxy({}, { kinds: [] });
    expect((await proxy.call()).text).toContain(`ticket policy set mcp.set --requester ${scene.client.tickets.id!}`);
  });

  it("resumes after a prompt for user input only if the client sends back the proxy's continuation token", async () => {
    const proxy = await scene.proxy();
    proxy.result = { resultType: 'input_required', inputRequests: { sure: {} }, requestState: 'of the server' };
    const { result } = await proxy.call('on', MODERN);
    proxy.result = DONE;
    expect((await proxy.call('on', { ...MODERN, requestState: 'guessed' })).result).toEqual(result);
    const round = { ...MODERN, requestState: result['requestState'], inputResponses: { sure: true } };
    expect((await proxy.call('on', round)).result).toEqual({ ...DONE, resultType: 'complete' });
    expect(proxy.server.all(CALL)[1]?.params).toMatchObject({ ...round, requestState: 'of the server' });
    expect(await scene.states()).toEqual(['done']);
  });

  it('waits for the result of an asynchronous task in MCP version 2025-11-25', async () => {
    const proxy = await scene.proxy();
    proxy.result = { task: { taskId: 't', status: 'working' } };
    const id = proxy.start('on', { task: {} });
    const waiting = await proxy.server.received('tasks/result');
    expect(await scene.states()).toEqual(['started']);
    proxy.server.respond(waiting, DONE);
    const { taskId } = fieldsOf((await proxy.response(id)).result['task']);
    expect((await proxy.response(proxy.request('tasks/get', { taskId }))).result['status']).toBe('completed');
    expect((await proxy.response(proxy.request('tasks/result', { taskId }))).result).toMatchObject(DONE);
  });

  it.each([
    ['completed', 'done'],
    ['cancelled', 'unsure'],
  ])('polls an asynchronous task in MCP version 2026-07-28 until it is %s', async (status, state) => {
    const proxy = await scene.proxy();
    proxy.result = { resultType: 'task', taskId: 't' };
    const id = proxy.start('on', MODERN);
    proxy.server.respond(await proxy.server.received('tasks/get'), { status: 'working', pollIntervalMs: 1 });
    proxy.server.respond(await proxy.server.received('tasks/get', 1), { status, result: DONE });
    expect((await proxy.response(id)).text).toContain(state);
    expect(await scene.states()).toEqual([state]);
  });

  it('is refused above the limit of concurrent calls', async () => {
    const use = (_: unknown, signal?: AbortSignal): Promise<never> =>
      new Promise((__, reject) => signal?.addEventListener('abort', () => reject(new Error('ended'))));
    const proxy = await scene.proxy({ swarm: { use } });
    for (let count = 0; count < CALLS_MAX; count++) proxy.start();
    expect((await proxy.call()).text).toContain(`maximum of ${CALLS_MAX}`);
    expect(proxy.host.messages).toHaveLength(1);
  });
});

describe("the MCP proxy's on-disk records of tool calls with undelivered results", () => {
  it('stay intact for a new call when the record of an earlier identical call is deleted or restored', async () => {
    const records = new CallRecords(await scene.store());
    const earlier = records.delivery([await records.create({ name: 'a', nonce: '1' })], undefined, true);
    await earlier.release();
    await records.create({ name: 'a', nonce: '2' });
    await earlier.release();
    await earlier.keep();
    expect(await records.find('a')).toEqual({ name: 'a', nonce: '2' });
  });

  it('are deleted only if they are old and more than half of the room is used, unlike old notes', async () => {
    const store = await scene.store();
    const names = Array.from({ length: RECORDS_MAX / 2 + 1 }, (_, at) => at.toString(16).padStart(32, '0'));
    for (const [at, name] of names.entries()) {
      mkdirSync(join(scene.folder, 'calls', name));
      writeFileSync(join(scene.folder, 'calls', name, '1'), '-');
      utimesSync(join(scene.folder, 'calls', name, '1'), at, at);
    }
    for (const file of ['invoice-17.last', `${names[0]}.last`]) {
      writeFileSync(join(scene.folder, file), 'text');
      utimesSync(join(scene.folder, file), 0, 0);
    }
    await store.prune();
    expect(readdirSync(scene.folder).sort()).toEqual(['.gitignore', 'calls', 'invoice-17.last', 'secret', 'store-id']);
    expect(readdirSync(join(scene.folder, 'calls')).sort()).toEqual(names.slice(1));
  });

  it('cannot be added beyond a maximum count', async () => {
    const records = new CallRecords(await scene.store());
    for (let count = 1; count < RECORDS_MAX; count++) mkdirSync(join(scene.folder, 'calls', String(count)));
    const last = await records.create({ name: 'a', nonce: '1' });
    const next = { name: 'b', nonce: '1' };
    await expect(records.create(next)).rejects.toThrow(`limit of ${RECORDS_MAX}`);
    await records.store.remove(last);
    expect(await records.create(next)).toEqual(next);
  });
});
