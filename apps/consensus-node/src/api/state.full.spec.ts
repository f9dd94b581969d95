import 'reflect-metadata';
import { OUTCOMES } from '@concordat/protocol';
import { OPERATOR } from '../testing/fake-member';
import { refused, StateCalls, stateEnvelope } from '../testing/state-calls';

let calls: StateCalls;
beforeEach(async () => (calls = await StateCalls.open()));
afterEach(() => calls.close());

const ask = (path: string, payload?: object, headers?: Record<string, string>) =>
  calls.ask(`state${path}`, payload, headers);
const put = (more = {}, headers = {}) => ask('/put', { key: 'a', value: 'v', ...more }, headers);
const ENTRY = { key: 'a', value: 'v', revision: 1, created: 1, version: 1, lease: null };

describe('the key-value REST API', () => {
  it('returns the revision as ETag, and honours If-Match and If-None-Match on writes', async () => {
    expect(await put({}, { 'if-none-match': '*' })).toMatchObject({ status: 200, body: { revision: 1 } });
    expect(await ask('/key?key=a')).toEqual({ status: 200, etag: '"1"', body: { revision: 1, entry: ENTRY } });
    const conflict = refused(409, 'CONFLICT', { details: { revision: 1, entry: ENTRY } });
    expect(await put({}, { 'if-none-match': '*' })).toMatchObject(conflict);
    expect(await ask('/delete', { key: 'a' }, { 'if-match': '"2"' })).toMatchObject(conflict);
    expect((await ask('/delete', { key: 'a' }, { 'if-match': '"1"' })).body).toEqual({ revision: 2, deleted: 1 });
    expect(await ask('/key?key=a')).toEqual({ status: 200, etag: undefined, body: { revision: 2, entry: null } });
  });

  it('rejects an invalid write before consensus, and names the field', async () => {
    const wrong = [
      ['If-Match', {}, { 'if-match': 'W/"1"' }],
      ['If-None-Match', {}, { 'if-none-match': '"1"' }],
      ['if_revision', { if_revision: 2 }, { 'if-match': '"1"' }],
      ['key', { key: 'a\n' }, {}],
      ['value', { value: '\ud800' }, {}],
      ['value', { value: 'é'.repeat(32_769) }, {}],
      ['op', { op: 'expire' }, {}],
    ] as const;
    for (const [field, more, headers] of wrong)
      expect(await put(more, headers)).toMatchObject(
        refused(400, 'INVALID_FIELD', { message: expect.stringContaining(field) as string }),
      );
    expect(await put({ value: '\0'.repeat(40_000) })).toMatchObject(refused(413, 'PAYLOAD_TOO_LARGE'));
    expect(calls.member.decisions.records).toEqual([]);
  });

  it('cannot be bypassed: the generic proposal endpoints reject key-value operations such as expiring a lease', async () => {
    const value = { leases: [[1, 0]], op: 'expire' };
    expect(await calls.ask('propose', { value, category: 'state' })).toMatchObject(refused(400, 'INVALID_FIELD'));
    expect(await calls.ask('propose-many', { values: [value], category: 'state' })).toMatchObject({ status: 400 });
  });

  it('rejects a write when the store is full or the namespace is restricted', async () => {
    const requests = [
      { op: 'set_limits', keys: 0 },
      { op: 'set_namespace', prefix: 'b', writers: [] },
    ] as const;
    await ask('/submit', stateEnvelope(calls.member, requests, { keys: OPERATOR }).body);
    expect(await put()).toMatchObject(refused(507, 'STATE_FULL', { details: { limit: 'keys', max: 0 } }));
    expect(await put({ key: 'b' })).toMatchObject(refused(403, 'NOT_PERMITTED'));
  });

  it('returns NOT_EXECUTED for a write that expired before execution', async () => {
    jest
      .spyOn(calls.member.sharing, 'execute')
      .mockImplementation(([first]) => [{ envelope: first!.id, results: [null] }]);
    calls.member.outcomeOf = () => OUTCOMES.expired;
    expect(await put()).toMatchObject(refused(503, 'NOT_EXECUTED'));
  });

  it.each([
    ['/key?key=a', 1],
    ['/keys', 1],
    ['/key?key=a&read=latest&at_least=0', 1],
    ['/key?key=a&read=any', 0],
    ['/keys?at_least=0', 0],
  ])(
    'uses consensus for a read only if it must be up to date and too few members agree (read %s, fallback rounds: %i)',
    async (path, decisions) => {
      expect((await ask(path)).status).toBe(200);
      expect(calls.member.decisions.records).toHaveLength(0);
      calls.member.sharing.faults = { n2: 'refuses', n3: 'lies' };
      expect((await ask(path)).status).toBe(200);
      expect(calls.member.decisions.records).toHaveLength(decisions);
    },
  );

  it('retries a read that failed because the batch it shared with other requests exceeded the size limit', async () => {
    calls.member.readers.barrier = undefined;
    await put({ value: 'x'.repeat(65_536) });
    const execute = jest.spyOn(calls.member.sharing, 'execute');
    execute.mockImplementationOnce(([first]) => [
      { envelope: first!.id, results: [{ revision: 1, error: 'ENVELOPE_FULL', message: '' }] },
    ]);
    expect(await ask('/key?key=a')).toMatchObject({ status: 200, etag: '"1"' });
    expect(execute).toHaveBeenCalledTimes(2);
  });

  it('waits for the minimum revision given in at_least, and returns the error BEHIND on timeout', async () => {
    const soon = await calls.waiting('state/key?key=a&at_least=1');
    const never = await calls.waiting('state/keys?at_least=2');
    const unproven = await calls.waiting('state/key?key=a&read=proven&at_least=2');
    await put();
    expect((await soon.answer).body).toEqual({ revision: 1, entry: ENTRY });
    calls.member.decidesAtOnce = false;
    calls.pass(10_000);
    expect([await never.answer, await unproven.answer]).toMatchObject(Array(2).fill(refused(503, 'BEHIND')));
  });
});

describe('the lock REST API', () => {
  const SECOND = { name: 'l', lease: 2, wait_ms: 5000 };

  beforeEach(async () => {
    await ask('/grant', { ttl_ms: 60_000 });
    await ask('/grant', { ttl_ms: 60_000 });
    await ask('/acquire', { name: 'l', lease: 1 });
  });

  it('blocks an acquire until the holder releases the lock', async () => {
    const { answer } = await calls.waiting('state/acquire', SECOND);
    await ask('/release', { name: 'l', lease: 1 });
    expect((await answer).body).toEqual({ revision: 5, fence: 5, ahead: null });
  });

  const CALL = { name: 'l', call_id: '0b9f6c1e-8f0a-4c57-9d3b-6a1f2e7c5d40' };

  it('lets a caller without a lease acquire a lock, and release it using an id that the caller chose', async () => {
    const { answer } = await calls.waiting('state/acquire', { ...CALL, ttl_ms: 9000, wait_ms: 5000 });
    await ask('/revoke', { lease: 1 });
    expect((await answer).body).toEqual({ revision: 6, lease: 4, fence: 6, ahead: null });
    expect((await ask('/release', CALL)).body).toMatchObject({ released: true });
    expect(await ask('/acquire', { ...CALL, ttl_ms: 9000 })).toMatchObject(refused(404, 'LEASE_ENDED'));
  });

  it.each([
    [{ name: 'l' }, 'lease is required'],
    [CALL, 'ttl_ms is required'],
    [{ name: 'l', ttl_ms: 9000 }, 'call_id is required'],
    [{ ...CALL, lease: 2 }, 'lease cannot be combined with call_id or ttl_ms'],
  ])('returns 400 for an acquire request with missing or conflicting lease fields: %j', async (request, message) => {
    expect(await ask('/acquire', request)).toMatchObject(refused(400, 'INVALID_FIELD', { message }));
  });

  it('keeps a waiter in the queue after its wait times out', async () => {
    const { answer } = await calls.waiting('state/acquire', SECOND);
    calls.pass(5000);
    expect((await answer).body).toEqual({ revision: 4, fence: null, ahead: 0 });
    expect((await ask('/lock?name=l')).body).toMatchObject({
      lock: { holders: [{ lease: 1 }], waiters: [{ lease: 2 }] },
    });
  });

  it('returns LEASE_ENDED to a waiter whose lease is revoked', async () => {
    const { answer } = await calls.waiting('state/acquire', SECOND);
    await ask('/revoke', { lease: 2 });
    expect(await answer).toMatchObject(refused(404, 'LEASE_ENDED'));
  });

  it('paginates the lists of locks and leases', async () => {
    await ask('/acquire', { name: 'm', lease: 1 });
    const pages = ['/locks?limit=1', '/locks?after=l', '/leases?limit=1', '/leases?after=1'];
    expect(await Promise.all(pages.map(async (path) => (await ask(path)).body))).toMatchObject([
      { locks: [{ name: 'l' }], more: true },
      { locks: [{ name: 'm' }], more: false },
      { leases: [{ lease: 1, attached: 2, left_ms: 60_000 }], more: true },
      { leases: [{ lease: 2, attached: 0 }], more: false },
    ]);
  });
});
