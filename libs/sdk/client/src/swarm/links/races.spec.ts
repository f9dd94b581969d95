import { RefusedRequest } from '../../ask-members';
import { callLimitsOf } from '../../state/channel';
import { Members } from '../../state/members';
import { UnsignedChannel } from '../../state/unsigned-channel';
import { settled } from '../../testing/fake-time';
import { UnknownOutcomeError, UnprovenError } from '../errors';
import { SignedWrite } from '../signed-write';
import { pause } from '../waiting';
import { HttpLink } from './http-link';
import { call, type RaceRule, type SwarmLink, UNVERIFIED, VERIFIED } from './link';
import { NatsLink } from './nats-link';

const NAMES = ['a', 'b', 'c', 'd'];
const NEVER = 1e9;
const { signal: open } = new AbortController();

let delayOf: (member: string) => number;
let received: { readonly member: string; readonly target: string }[];

async function respond(member: string, target: string, signal?: AbortSignal): Promise<string> {
  received.push({ member, target });
  await pause(delayOf(member), signal);
  return JSON.stringify({ member, revision: 1 });
}

const overHttp = (): SwarmLink =>
  new HttpLink(
    NAMES.map((name) => `http://${name}`),
    jest.fn(),
    undefined,
    async (url, { signal }) => {
      const text = await respond(new URL(url).hostname, url, signal);
      return { ok: true, status: 200, text: () => Promise.resolve(text) };
    },
  );

function overNats(): SwarmLink {
  let shared = 0;
  const request = async (subject: string): Promise<{ bytes: Uint8Array }> => {
    const member = NAMES.find((name) => subject.endsWith(`.${name}`)) ?? NAMES[shared++ % NAMES.length] ?? '';
    return { bytes: Buffer.from(await respond(member, subject)) };
  };
  return new NatsLink({ request, close: () => Promise.resolve() }, 's', NAMES);
}

const read = (link: SwarmLink, race: RaceRule<unknown> = VERIFIED, liars = ''): Promise<string> =>
  new Members(link, open).withFailover({ ...callLimitsOf({}), race }, async (options) => {
    const { member } = (await call(link, 'submit_state_reads', { envelope: '' }, options)) as unknown as {
      member: string;
    };
    if (liars.includes(member)) throw new UnprovenError('forged');
    return member;
  });

/** Repeats a call for some fake time, and returns the duration of each call. */
async function repeat(forMs: number, work: () => Promise<unknown>, callers = 1): Promise<number[]> {
  const endMs = performance.now() + forMs;
  const durations: number[] = [];
  const caller = async (): Promise<void> => {
    for (let startMs = performance.now(); startMs < endMs; startMs = performance.now()) {
      await work();
      durations.push(performance.now() - startMs);
    }
  };
  await settled(Promise.all(Array.from({ length: callers }, caller)));
  return durations;
}

const slowA = (ms: number) => (member: string) => (member === 'a' ? ms : 20);

beforeEach(() => {
  jest.useFakeTimers();
  received = [];
});
afterEach(() => jest.useRealTimers());

describe.each([
  ['HTTP', overHttp],
  ['NATS', overNats],
])('a client over %s', (_, createLink) => {
  it.each([100, 900, 2_900, NEVER])('leaves a member that needs %d ms, and no call takes 2 s', async (ms) => {
    delayOf = slowA(ms);
    const link = createLink();
    expect(Math.max(...(await repeat(5_000, () => read(link))))).toBeLessThan(2_000);
    expect(new Set(await repeat(200, () => read(link)))).toEqual(new Set([20]));
  });

  it('moves more waiting calls than its budget has copies', async () => {
    delayOf = slowA(NEVER);
    const link = createLink();
    expect(Math.max(...(await repeat(1, () => read(link), 60)))).toBeLessThan(2_000);
  });

  it('copies few calls that wait behind its own backlog', async () => {
    const freeAtMs = new Map<string, number>();
    delayOf = (member) => {
      const waitMs = Math.max(0, (freeAtMs.get(member) ?? 0) - performance.now()) + 50;
      freeAtMs.set(member, performance.now() + waitMs);
      return waitMs;
    };
    const link = createLink();
    const { length } = await repeat(5_000, () => read(link), 50);
    expect(received.length).toBeLessThanOrEqual(1.1 * length);
  });

  it('sends no copy while its member is fast', async () => {
    delayOf = () => 20;
    const link = createLink();
    const { length } = await repeat(2_000, () => read(link));
    expect(received).toHaveLength(length);
  });

  it.each([
    [300, 1],
    [2_500, 1],
    [2_500, 20],
  ])('adds few calls if all members need %d ms (%d callers), and later leaves a slow one', async (ms, callers) => {
    delayOf = () => ms;
    const link = createLink();
    const { length } = await repeat(20_000, () => read(link), callers);
    expect(received.length).toBeLessThanOrEqual(1.1 * length + 10);
    jest.advanceTimersByTime(30_000);
    delayOf = slowA(NEVER);
    expect(Math.max(...(await repeat(200, () => read(link))))).toBeLessThan(2_000);
  });
});

describe('copies of calls', () => {
  it.each([
    ['invalid', VERIFIED, 'bcd'],
    ['without news', { kind: 'poll', counts: () => false } as const, ''],
  ])('neither end a call nor move the client if their results are %s', async (_, rule, liars) => {
    delayOf = slowA(2_000);
    const link = overHttp();
    expect(await repeat(6_000, () => read(link, rule, liars))).toEqual([2_000, 2_000, 2_000]);
    expect(received.length).toBeGreaterThan(3);
  });

  it('are not sent early if the client cannot verify the result', async () => {
    delayOf = slowA(200);
    const link = overHttp();
    const { length } = await repeat(2_000, () => read(link, UNVERIFIED));
    expect(received.filter(({ target }) => target.includes('/state/read'))).toHaveLength(length);
  });

  it("move a client ever less often if the client's own load makes each member slow", async () => {
    const used = ['a'];
    delayOf = (member) => (member === used.at(-1) ? 500 : 20);
    const link = overHttp();
    await repeat(40_000, () =>
      new Members(link, open).withFailover({ ...callLimitsOf({}), race: VERIFIED }, (options) => {
        const onSend = (server = ''): void => {
          options.onSend?.(server);
          if (options.address === undefined && !server.endsWith(used.at(-1) as string)) used.push(server.slice(-1));
        };
        return call(link, 'submit_state_reads', { envelope: '' }, { ...options, onSend });
      }),
    );
    expect(used.length).toBeGreaterThan(2);
    expect(used.length).toBeLessThanOrEqual(6);
  });

  it('sends each unsigned write to one member, and still leaves the slow member', async () => {
    delayOf = slowA(2_900);
    const channel = new UnsignedChannel(overHttp(), open);
    await repeat(2_910, () => channel.execute({ op: 'put', key: 'k', value: 'v' }, callLimitsOf({})));
    expect(received.filter(({ target }) => target.endsWith('/put')).map(({ member }) => member)).toEqual(['a', 'b']);
  });

  it("sends no copy of a ballot's vote, which the slower member would refuse as a second vote", async () => {
    delayOf = slowA(2_000);
    const link = overHttp();
    const limits = { signal: undefined, endMs: performance.now() + 9_000, tryMs: 3_000 };
    const cast = { ballot: 'b', voter: 0, vote: '', signature: '' };
    await settled(new SignedWrite(link, 1).withFailover(limits, (each) => call(link, 'cast_vote', cast, each)));
    expect(received.filter(({ target }) => target.endsWith('/votes'))).toHaveLength(1);
  });

  it('reports an unknown outcome if members refuse a write whose copy is unanswered', async () => {
    const write = new SignedWrite(overHttp(), 0);
    const limits = { signal: undefined, endMs: performance.now() + 9_000, tryMs: 3_000 };
    const failing = write.withFailover(
      limits,
      async ({ address }) => {
        await pause(address === undefined ? 1_100 : NEVER, undefined);
        throw new RefusedRequest(400, 'INVALID_FIELD', 'no');
      },
      UNVERIFIED,
    );
    expect(await settled(failing.catch((thrown: unknown) => write.outcome(thrown)))).toBeInstanceOf(
      UnknownOutcomeError,
    );
  });
});
