import { NatsLink } from './nats-link';

const NAMES = ['a', 'b', 'c'];
const options = { timeoutMs: 100 };

describe("the client's NATS transport", () => {
  const asked: string[] = [];
  beforeEach(() => (asked.length = 0));

  /**
   * Returns a link on which only the subjects that `answers` selects get a response. Each request's target is recorded
   * in `asked`. The subject that all ready members share is recorded as `any`.
   */
  const link = (answers: (subject: string) => boolean, status?: number): NatsLink =>
    new NatsLink(
      {
        request: (subject) => {
          asked.push(subject.replace('bft.s.api.health', '') || 'any');
          const bytes = new TextEncoder().encode('{"fine":true}');
          if (answers(subject)) return Promise.resolve({ bytes });
          if (status !== undefined) return Promise.resolve({ bytes, error: { status, message: 'no' } });
          return Promise.reject(Object.assign(new Error('nobody'), { name: 'BusRequestError' }));
        },
        close: () => Promise.resolve(),
      },
      's',
      NAMES,
    );
  const ask = (members: NatsLink): Promise<unknown> => members.ask('health', {}, options).catch(() => 'no answer');

  it("accepts the options that only the client's own calls set", async () => {
    const answer = link(() => true).ask('health', {}, { ...options, spread: () => true });
    await expect(answer).resolves.toEqual({ fine: true });
  });

  it('keeps using the subject shared by all members while it gets responses, even 404 errors', async () => {
    const members = link(() => false, 404);
    await ask(members);
    await ask(members);
    expect(asked).toEqual(['any', 'any']);
  });

  it.each([undefined, 503])(
    'switches to per-member subjects after a request to the subject shared by all members fails (error status: %s)',
    async (status) => {
      const members = link((subject) => subject.endsWith('.b'), status);
      while ((await ask(members)) === 'no answer' && asked.length < 10);
      expect(await ask(members)).toEqual({ fine: true });
      expect(asked.slice(-2)).toEqual(['.b', '.b']);
      expect(new Set(asked).size).toBe(asked.length - 1);
    },
  );

  it('returns to the shared subject after every member has failed individually', async () => {
    const members = link(() => false);
    for (let times = 0; times < 5; times++) await ask(members);
    expect([asked[0], asked.slice(1, 4).sort(), asked[4]]).toEqual(['any', ['.a', '.b', '.c'], 'any']);
  });
});
