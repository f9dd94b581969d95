import { setImmediate as nextTurn } from 'node:timers/promises';
import { type Call } from '@concordat/service';
import { type StateRequest } from '@concordat/shared-state';
import { SLICE_MS } from '../load/time-slices';
import { FakeMember } from '../testing/fake-member';
import { httpAppOf } from '../testing/http-app-of';
import { stateEnvelope } from '../testing/state-calls';
import { scheduled } from './scheduled';

let member: FakeMember;
let nowMs: number;
beforeEach(() => {
  member = new FakeMember();
  nowMs = 0;
  jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
});
afterEach(() => jest.restoreAllMocks());

const from = (instance: string): Call => ({
  document: undefined,
  header: () => undefined,
  source: { client: 'one address', instance },
});
const admitted = (party: string, index: number): Call => ({
  ...from(''),
  source: { party, client: `${party}/${index}`, instance: '' },
});
/** Returns a call whose handler takes `costMs` after an `await`, and then returns the time. */
const listing = (costMs: number) =>
  scheduled(member, {
    list_keys: async (_: object, __: Call) => {
      await Promise.resolve();
      return (nowMs += costMs);
    },
  }).list_keys;

describe("calls on a member's main thread", () => {
  it.each([1, 5 * SLICE_MS])('get one slice per turn of the event loop on average (%i ms per call)', async (costMs) => {
    const list = listing(costMs);
    const calls = Promise.all(Array.from({ length: 90 }, (_, index) => list({}, from(String(index)))));
    for (let turn = 0; turn < 10; turn++) await nextTurn();
    expect(nowMs).toBe(10 * SLICE_MS);
    await calls;
  });

  it('get less time, but still some, while connections keep arriving', async () => {
    const list = listing(1);
    const calls = Promise.all(Array.from({ length: 90 }, () => list({}, from('a'))));
    for (let turn = 0; turn < 16; turn++) {
      member.load.thread.shortenNextSlice();
      await nextTurn();
    }
    expect(nowMs).toBe(2 * SLICE_MS);
    await calls;
  });

  it("do not wait behind the backlog of another party's many clients", async () => {
    const list = listing(10);
    const backlog = Promise.all(Array.from({ length: 50 }, (_, index) => list({}, admitted('big', index))));
    expect(await list({}, admitted('small', 0))).toBe(20);
    await backlog;
  });

  it('leave two thirds of the open calls to other clients, and half of them to other parties', async () => {
    const { follow_decisions: poll } = scheduled(member, { follow_decisions: (_: object, __: Call) => nextTurn() });
    const accepted = async (callOf: (index: number) => Call): Promise<number> => {
      const results = await Promise.allSettled(Array.from({ length: 1_100 }, (_, index) => poll({}, callOf(index))));
      return results.filter(({ status }) => status === 'fulfilled').length;
    };
    expect(await accepted(() => admitted('a', 0))).toBe(683);
    const parties = ['a', 'b'].map((party) => accepted((index) => admitted(party, index)));
    expect(await Promise.all(parties)).toEqual([1_024, 512]);
  });

  it('do not wait behind the backlog of another caller at the same address', async () => {
    const list = listing(10);
    const backlog = Promise.all(Array.from({ length: 50 }, () => list({}, from('heavy'))));
    expect(await list({}, from('modest'))).toBe(20);
    await backlog;
  });

  const RENEW: StateRequest = { op: 'renew', leases: [1] };
  it.each<[string, StateRequest[], string]>([
    ['only renewals', [RENEW, RENEW], 'urgent'],
    ['a renewal and a list', [RENEW, { op: 'list', prefix: '' }], 'normal'],
    ['a put of the key "renew"', [{ op: 'put', key: 'renew', value: '' }], 'normal'],
  ])('have priority only if they are renewals (a signed envelope with %s)', async (_, requests, priority) => {
    const { submit_state: submit } = scheduled(member, {
      submit_state: (_: object, __: Call) => Promise.resolve(member.load.job.flow[0]),
    });
    const envelope = Buffer.from(stateEnvelope(member, requests).body.envelope, 'base64url');
    expect(await submit({ envelope }, from('a'))).toBe(priority);
  });
});

describe('internal calls', () => {
  const fromMember = (name: string): Call => ({ ...from(''), source: { member: name, client: '', instance: '' } });
  /** Returns a call whose handler takes `ms`, and then returns the time. */
  const attesting = (op = 'list') => {
    const { attest_reads: attest } = scheduled(member, {
      attest_reads: ({ ms }: { ms: number; questions: unknown }, _: Call) => Promise.resolve((nowMs += ms)),
    });
    return ({ ms }: { ms: number }, call: Call) => attest({ ms, questions: [{ reads: [{ op }] }] }, call);
  };

  it.each([
    ['attest_reads', 'peer', 400],
    ['attest_state', 'peer', 400],
    ['attest_renewals', 'urgent', 2_000],
  ])('have priority only if a member makes them (%s)', async (name, priority, waitMs) => {
    const handlers = scheduled(member, { [name]: (_: object, __: Call) => Promise.resolve(member.load.job) });
    for (const [call, expected] of [
      [fromMember('n2'), priority],
      [from('a'), 'normal'],
      [admitted('n2', 0), 'normal'],
    ] as const) {
      const job = await handlers[name]?.({ questions: [] }, call);
      expect([job?.flow[0], job?.refuseAtMs]).toEqual([expected, waitMs]);
    }
  });

  it("do not wait behind another member's backlog, even if its large rounds are rare", async () => {
    const attest = attesting();
    await attest({ ms: 0 }, fromMember('n2'));
    const backlog = Promise.all(Array.from({ length: 5 }, () => attest({ ms: 30 }, fromMember('n2'))));
    const honest = await Promise.all(Array.from({ length: 10 }, () => attest({ ms: 1 }, fromMember('n3'))));
    expect(honest.at(-1)).toBe(40);
    await backlog;
  });

  it("do not wait behind the same member's lists if they contain only gets", async () => {
    const backlog = Promise.all(Array.from({ length: 5 }, () => attesting()({ ms: 10 }, fromMember('n2'))));
    expect(await attesting('get')({ ms: 1 }, fromMember('n2'))).toBe(11);
    await backlog;
  });

  it('gain nothing from a new reply subject for each call', async () => {
    const attest = attesting();
    await attest({ ms: 0 }, from('older member'));
    const backlog = Promise.all(Array.from({ length: 50 }, (_, index) => attest({ ms: 1 }, from(String(index)))));
    const honest = await Promise.all(Array.from({ length: 10 }, () => attest({ ms: 1 }, from('older member'))));
    expect(honest.at(-1)).toBe(20);
    await backlog;
  });
});

describe('a member whose peers are overloaded', () => {
  it('responds to a keyless read with 429 and Retry-After, orders nothing, and serves the read later', async () => {
    const app = await httpAppOf(member);
    const propose = jest.spyOn(member.gateway, 'propose');
    const read = () => app.inject({ url: '/api/v1/state/key?key=a' });
    member.readers.overloaded = ['n2', 'n3'];
    expect(await read()).toMatchObject({ statusCode: 429, headers: { 'retry-after': '1' } });
    member.readers.overloaded = [];
    expect(await read()).toMatchObject({ statusCode: 200 });
    expect(propose).not.toHaveBeenCalled();
    await app.close();
  });
});
