import 'reflect-metadata';
import { once } from 'node:events';
import { connect as dial, type Socket } from 'node:net';
import { ALL_OPERATIONS } from '@concordat/api';
import { type Caller, OriginCheck } from '@concordat/service';
import { createMetrics } from '@concordat/telemetry';
import { encodeMessage, toBase64Url } from '@concordat/protocol';
import { until } from '@concordat/until';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import { createHttpApp } from '../testing/http-app-of';
import { FakeMember } from '../testing/fake-member';
import { stateEnvelope } from '../testing/state-calls';
import { type Frame, Watcher } from '../testing/watcher';
import { serveLive } from './serve-live';

const CALLERS: Readonly<Record<string, Caller>> = { 'Bearer let-me-read': { name: 'eye', role: 'reader' } };

describe("a member's WebSocket API", () => {
  let member: FakeMember;
  let app: NestFastifyApplication;
  let stop: () => void;
  let url: string;
  const watchers: Watcher[] = [];

  beforeEach(async () => {
    member = new FakeMember();
    const unexpected = (fields: unknown): void => expect(fields).toBeUndefined();
    app = await createHttpApp({
      member,
      metrics: createMetrics(undefined, { processMetrics: false }),
      logger: { error: unexpected },
      onFatal: unexpected,
    });
    const who = (authorization?: string): Caller | undefined =>
      authorization === undefined ? { name: '', role: 'proposer' } : CALLERS[authorization];
    const accessPolicy = { access: { who }, originCheck: new OriginCheck('127.0.0.1', []), requestsPerSecond: 200 };
    stop = serveLive(app.getHttpServer(), { member, accessPolicy, logger: { error: unexpected }, onFatal: unexpected });
    await app.listen(0, '127.0.0.1');
    url = (await app.getUrl()).replace('http', 'ws');
  });
  afterEach(async () => {
    for (const watcher of watchers.splice(0)) watcher.end();
    stop();
    member.shared.stop();
    await app.close();
  });

  const watch = (path = '/ws/agent_1', options: ConstructorParameters<typeof Watcher>[1] = {}): Promise<Watcher> => {
    const watcher = new Watcher(`${url}${path}`, options);
    watchers.push(watcher);
    return watcher.opened();
  };
  const propose = (value: unknown): Promise<unknown> =>
    app.inject({ method: 'POST', url: '/api/v1/propose?wait=true', payload: { value } });
  const cursors = (watcher: Watcher): unknown[] =>
    watcher.frames.filter(({ type }) => type === 'decided').map(({ cursor }) => cursor);

  it('sends each decision once and in order', async () => {
    const watcher = await watch();
    expect(await watcher.next('subscribed')).toMatchObject({ cursor: 0 });
    await propose({ n: 1 });
    await propose({ n: 2 });
    expect(await watcher.next('decided')).toMatchObject({
      cursor: 1,
      decisions: [{ proposal_id: 'n1:2:1', status: 'decided', category: 'general', value: { n: 1 } }],
    });
    expect(await watcher.next('decided')).toMatchObject({ cursor: 2, sequence: 2 });
  });

  it('resumes after a cursor with stored and then live decisions, without gaps or duplicates', async () => {
    for (let n = 0; n < 5; n++) await propose(n);
    const watcher = await watch('/ws/agent_1?events=decided&after=2');
    await propose('live');
    watcher.send({ type: 'heartbeat' });
    await watcher.until(() => cursors(watcher).length === 4);
    expect(cursors(watcher)).toEqual([3, 4, 5, 6]);
    watcher.send({ type: 'subscribe', events: ['decided'], after: 5 });
    await watcher.until(() => cursors(watcher).length === 5);
    expect(cursors(watcher)).toEqual([3, 4, 5, 6, 6]);
  });

  it('accepts proposals, and echoes request_id in each response', async () => {
    const watcher = await watch();
    watcher.send({ type: 'propose', request_id: 7, value: 'a' });
    watcher.send({ type: 'propose', request_id: 'b', value: 'b', wait: true });
    watcher.send({ type: 'propose', request_id: 'c' });
    expect(await watcher.next('accepted')).toMatchObject({ request_id: 7, quorum_required: 3 });
    expect(await watcher.next('result')).toMatchObject({ request_id: 'b', status: 'decided', decided_value: 'b' });
    expect(await watcher.next('error')).toMatchObject({ request_id: 'c', code: 'INVALID_FIELD' });
  });

  it('rejects an unsigned vote, and keeps the connection open', async () => {
    const watcher = await watch();
    const vote = { voter: 'agent_1', proposal_id: 'primary:0:123', vote_type: 'commit', phase: 'commit', view: 0 };
    watcher.send({ type: 'vote', vote });
    expect(await watcher.next('error')).toMatchObject({ code: 'VOTE_UNSIGNED' });
    await propose(1);
    await watcher.next('decided');
    expect(member.relayed).toEqual([]);
  });

  it('relays a submitted consensus vote with a valid member signature, and rejects invalid votes and invalid view-change messages', async () => {
    const watcher = await watch();
    const proof = member.equivocation(0, 'commit', 1);
    if (proof.kind !== 'equivocation') throw new Error('another proof');
    const { statement, signature } = proof.first;
    const { epoch, digest } = statement;
    const vote = {
      voter: 'n0',
      phase: 'commit',
      epoch,
      view: 2,
      sequence: 1,
      digest,
      signature: toBase64Url(signature),
    };
    watcher.send({ type: 'vote', vote: { ...vote, weight: 9 } });
    expect(await watcher.next('vote_relayed')).toMatchObject({ voter: 'n0', sequence: 1 });
    watcher.send({ type: 'vote', vote: { ...vote, voter: 'n2' } });
    expect(await watcher.next('error')).toMatchObject({ code: 'BAD_SIGNATURE' });
    watcher.send({ type: 'vote', vote: { ...vote, voter: 'agent_1' } });
    expect(await watcher.next('error')).toMatchObject({ code: 'UNKNOWN_VOTER' });
    const message = encodeMessage({ ...statement, kind: 'commit', signature });
    watcher.send({ type: 'view_change', message: toBase64Url(message) });
    expect(await watcher.next('error')).toMatchObject({ code: 'MALFORMED_MESSAGE' });
    watcher.send({ type: 'view_change' });
    expect(await watcher.next('error')).toMatchObject({ code: 'VIEW_CHANGE_UNSIGNED' });
    expect(member.relayed).toEqual(['commit']);
  });

  it.each([
    ['invalid JSON', '{', 'MALFORMED_JSON'],
    ['a JSON array', '[]', 'INVALID_FIELD'],
    ['an unknown frame type', { type: 'steer' }, 'UNKNOWN_TYPE'],
    ['an operation that is not offered over WebSocket', { type: 'get_health' }, 'UNKNOWN_TYPE'],
    ['a put without a value', { type: 'put_key', key: 'a' }, 'INVALID_FIELD'],
    ['a watch with an unknown field', { type: 'watch', wait_ms: 1 }, 'INVALID_FIELD'],
    ['a watch with an invalid prefix', { type: 'watch', prefix: '\n' }, 'INVALID_FIELD'],
    ['an unwatch without a watch id', { type: 'unwatch' }, 'INVALID_FIELD'],
    ['an unknown event type', { type: 'subscribe', events: ['all'] }, 'INVALID_FIELD'],
    ['100,000 opening brackets', '['.repeat(100_000), 'MALFORMED_JSON'],
  ])('returns an error for %s, and keeps the connection open', async (_, frame, code) => {
    const watcher = await watch();
    watcher.send(frame);
    expect(await watcher.next('error')).toMatchObject({ code });
    watcher.send({ type: 'heartbeat' });
    expect(await watcher.next('heartbeat_ack')).toMatchObject({ view: 2, cursor: 0 });
  });

  it.each([
    ['/ws/a%20b', '400'],
    ['/ws/', '404'],
    ['/other', '404'],
    ['/ws/a?events=all', '400'],
    ['/ws/a?after=soon', '400'],
    ['/ws/a?cursor=1', '400'],
    ['/ws/a?events=decided&events=threat', '400'],
  ])('refuses a connection with an invalid path or query (URL %s, HTTP status %s)', async (path, status) => {
    await expect(watch(path)).rejects.toThrow(status);
  });

  it("rejects a connection from another website's page, and accepts one from a page of the same origin", async () => {
    await expect(watch('/ws/a', { headers: { origin: 'https://evil.example' } })).rejects.toThrow('403');
    const page = await watch('/ws/a', { headers: { origin: url.replace('ws', 'http') }, protocols: ['concordat.v1'] });
    await page.next('subscribed');
  });

  it("accepts an access token in a header or as a subprotocol, and allows only what the token's role permits", async () => {
    await expect(watch('/ws/a', { headers: { authorization: 'Bearer other' } })).rejects.toThrow('401');
    const browser = await watch('/ws/a', { protocols: ['concordat.v1', 'concordat.bearer.let-me-read'] });
    browser.send({ type: 'propose', value: 1 });
    expect(await browser.next('error')).toMatchObject({ code: 'FORBIDDEN' });
    const other = await watch('/ws/a', { headers: { authorization: 'Bearer let-me-read' } });
    const encoded = `concordat.bearer64.${Buffer.from('let-me-read').toString('base64url')}`;
    const third = await watch('/ws/a', { protocols: ['concordat.v1', encoded] });
    await propose(1);
    for (const reader of [browser, other, third]) await reader.next('decided');
  });

  /** Sends a raw HTTP request, and returns everything received until the server closes the connection. */
  async function exchange(...lines: readonly string[]): Promise<string> {
    const socket = dial({ port: Number(new URL(url).port), host: '127.0.0.1', allowHalfOpen: true });
    socket.write(lines.join('\r\n'));
    let heard = '';
    for await (const chunk of socket) heard += String(chunk);
    return heard;
  }

  it('closes a rejected connection even if the client keeps its side open', async () => {
    const asked = ['GET /ws/a HTTP/1.1', 'Host: 127.0.0.1', 'Connection: Upgrade', 'Upgrade: websocket'];
    const accepted = once(app.getHttpServer(), 'connection') as Promise<[Socket]>;
    const client = dial({ port: Number(new URL(url).port), host: '127.0.0.1', allowHalfOpen: true });
    let received = '';
    client.on('data', (chunk) => (received += String(chunk)));
    client.write([...asked, 'Authorization: Bearer no', '', ''].join('\r\n'));
    try {
      const [serverSide] = await accepted;
      await until('the server closes the connection', () => serverSide.destroyed && client.readableEnded);
      expect(received).toMatch(/^HTTP\/1\.1 401 /);
    } finally {
      client.destroy();
    }
  });

  it('serves a request that offers an HTTP/2 upgrade as normal HTTP/1.1', async () => {
    const offer = [
      'Host: 127.0.0.1',
      'Connection: Upgrade, HTTP2-Settings, close',
      'Upgrade: h2c',
      'HTTP2-Settings: AAMA',
    ];
    expect(await exchange('GET /api/v1/health HTTP/1.1', ...offer, '', '')).toMatch(
      /^HTTP\/1\.1 200 .*"node_id":"n1"/s,
    );
    const body = ['content-type: application/json', 'content-length: 11', '', '{"value":1}'];
    expect(await exchange('POST /api/v1/propose?wait=true HTTP/1.1', ...offer, ...body)).toMatch(/"decided_value":1/);
  });

  it('answers every frame in order when a client exceeds the rate limit', async () => {
    const watcher = await watch();
    for (let n = 0; n < 250; n++) watcher.send({ type: 'heartbeat', request_id: n });
    const acks = (): unknown[] => watcher.frames.filter(({ type }) => type === 'heartbeat_ack');
    await watcher.until(() => acks().length === 250);
    expect(acks()).toMatchObject(Array.from({ length: 250 }, (_, n) => ({ request_id: n })));
  });

  it('disconnects only the client that sends an oversized frame', async () => {
    const [greedy, other] = [await watch(), await watch('/ws/agent_2')];
    greedy.send({ type: 'propose', value: 'x'.repeat(600_000) });
    await greedy.until(() => greedy.closed !== undefined);
    expect(greedy.closed).toMatchObject({ code: 1009 });
    await propose(1);
    await other.next('decided');
  });

  it('disconnects a slow reader with a resume cursor, without blocking other clients', async () => {
    const [slow, quick] = [await watch('/ws/slow?events=decided,vote'), await watch('/ws/quick?events=decided')];
    await propose(1);
    await slow.next('decided');
    slow.pause();
    const pad = 'x'.repeat(1_000_000);
    // Emit votes until the server disconnects the slow client, which is the only subscriber to votes.
    while (member.live.wants('vote')) {
      member.live.emit('vote', () => ({ type: 'vote', pad }));
      await new Promise((resolved) => setImmediate(resolved));
    }
    await propose(2);
    await quick.until(() => cursors(quick).length === 2);
    slow.resume();
    await slow.until(() => slow.closed !== undefined);
    expect(slow.closed).toMatchObject({ code: 4008 });
    expect(slow.frames.at(-1)).toMatchObject({ type: 'error', code: 'TOO_SLOW', cursor: 1 });
  });

  it('subscribes a client only to the event types that it requested', async () => {
    const watcher = await watch('/ws/agent_1?events=proposal,phase,vote,view_change');
    await watcher.next('subscribed');
    expect(member.live.wants('vote')).toBe(true);
    expect(member.live.wants('decided')).toBe(false);
    member.live.emit('view_change', () => ({ type: 'view_change', view: 3, leader_node: 'n3' }));
    expect(await watcher.next('view_change')).toEqual({ type: 'view_change', view: 3, leader_node: 'n3' });
  });

  describe('key-value and lock operations', () => {
    const READER = { headers: { authorization: 'Bearer let-me-read' } };
    let asked = 0;
    async function call(watcher: Watcher, type: string, fields: object = {}): Promise<Frame | undefined> {
      const id = ++asked;
      const answer = (): Frame | undefined => watcher.frames.find((frame) => frame['request_id'] === id);
      watcher.send({ type, request_id: id, ...fields });
      await watcher.until(() => answer() !== undefined);
      return answer();
    }

    /** The fake member's clock stands still, so the member would wait forever for an unknown envelope. */
    async function executedEnvelope(): Promise<string> {
      const { id, body } = stateEnvelope(member, [{ op: 'put', key: 'a', value: 'v' }]);
      expect(await call(await watch(), 'submit_state', body)).toMatchObject({ type: 'answer' });
      return id;
    }

    it.each(ALL_OPERATIONS.filter(({ topic }) => topic === 'Shared state'))(
      "check the caller's role, and respond in the same format as the HTTP API (operation: $name)",
      async ({ name, role, example, answer, errors }) => {
        const fields =
          name === 'attest_results'
            ? { envelopes: [await executedEnvelope()] }
            : (example ?? (name.startsWith('submit') ? { envelope: 'AAAA' } : {}));
        const ofReader = await call(await watch('/ws/a', READER), name, fields);
        expect(ofReader?.['code'] === 'FORBIDDEN').toBe(role !== 'reader');
        const { type, operation, request_id: _, ...rest } = { ...(await call(await watch(), name, fields)) };
        if (type === 'error') expect(errors).toContain(rest['code']);
        else
          expect([type, operation, typeof answer !== 'string' && answer.parse(rest)]).toEqual(['answer', name, rest]);
      },
    );

    it('write and read a key, and return CONFLICT with the current entry on an attempt to create the key again', async () => {
      const watcher = await watch();
      const create = { key: 'a', value: 'first', if_revision: 0 };
      expect(await call(watcher, 'put_key', create)).toMatchObject({ type: 'answer', revision: 1 });
      const entry = { key: 'a', value: 'first', revision: 1 };
      expect(await call(watcher, 'get_key', { key: 'a' })).toMatchObject({ operation: 'get_key', entry });
      expect(await call(watcher, 'put_key', create)).toMatchObject({ code: 'CONFLICT', details: { entry } });
    });

    it('stream key and lock changes to a client until the client cancels the watch', async () => {
      const [reader, writer] = [await watch('/ws/a?events=', READER), await watch()];
      await call(writer, 'put_key', { key: 'a/1', value: 'old' });
      reader.send({ type: 'watch', request_id: 'keys', prefix: 'a/', after: 0 });
      expect(await reader.next('watching')).toEqual({ type: 'watching', request_id: 'keys', watch_id: 1, revision: 0 });
      expect(await reader.next('changes')).toMatchObject({ request_id: 'keys', changes: [{ value: 'old' }] });
      expect(await call(reader, 'watch', { of: 'locks' })).toMatchObject({ watch_id: 2, revision: 1 });
      expect(await call(reader, 'unwatch', { watch_id: 1 })).toMatchObject({ type: 'unwatched', watch_id: 1 });
      await call(writer, 'put_key', { key: 'a/2', value: 'unheard' });
      await call(writer, 'grant_lease', { ttl_ms: 10_000 });
      await call(writer, 'acquire_lock', { name: 'deploy', lease: 3 });
      const changes = [{ kind: 'acquired', key: 'deploy', lease: 3, revision: 4 }];
      expect(await reader.next('changes')).toMatchObject({ watch_id: 2, revision: 4, changes });
    });

    it('are ignored if they come from a client that was disconnected for reading too slowly', async () => {
      const slow = await watch('/ws/slow?events=vote');
      const get = jest.spyOn(member.sharing.state, 'get');
      slow.pause();
      while (member.live.wants('vote')) {
        member.live.emit('vote', () => ({ type: 'vote', pad: 'x'.repeat(1_000_000) }));
        await new Promise((resolved) => setImmediate(resolved));
      }
      slow.send({ type: 'get_key', key: 'a', read: 'any' });
      slow.resume();
      await slow.until(() => slow.closed !== undefined);
      expect(get).not.toHaveBeenCalled();
    });
  });
});
