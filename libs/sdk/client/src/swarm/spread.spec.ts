import { HttpLink } from './links/http-link';

type Conduct = 'answers' | 'is down' | 'dies' | 'lies' | 'refuses';

const nameIn = (answer: unknown): string => (answer as { readonly name: string }).name;

/**
 * Sets up members a, b and c. Each responds with its name after 10 ms, except that b behaves as `conduct` specifies.
 */
function scene(conduct: Conduct) {
  const probed: string[] = [];
  const link = new HttpLink(['http://a', 'http://b', 'http://c'], jest.fn(), undefined, async (url) => {
    const { hostname, pathname } = new URL(url);
    const isProbe = pathname.endsWith('health');
    const does = hostname === 'b' && (!isProbe || conduct === 'is down') ? conduct : 'answers';
    if (isProbe) probed.push(hostname);
    await new Promise((resolve) => setTimeout(resolve, 10));
    if (does === 'is down' || does === 'dies') throw new TypeError('fetch failed');
    const text = () => Promise.resolve(JSON.stringify({ name: does === 'lies' ? 'lie' : hostname }));
    return { ok: does !== 'refuses', status: does === 'refuses' ? 409 : 200, text };
  });
  const burst = async (calls: number, verb: 'submit' | 'propose' = 'submit') => {
    const options = { timeoutMs: 1_000, spread: (answer: unknown) => nameIn(answer) !== 'lie' };
    const answers = Promise.all(
      Array.from({ length: calls }, () => link.ask(verb, {}, options).then(nameIn, () => '!')),
    );
    await jest.advanceTimersByTimeAsync(100);
    return (await answers).join('');
  };
  return { burst, probed };
}

describe('load balancing of calls across members', () => {
  beforeEach(() => jest.useFakeTimers());
  afterEach(() => jest.useRealTimers());

  it('sends sequential calls to a single member', async () => {
    const { burst, probed } = scene('answers');
    expect([await burst(1), await burst(1), probed]).toEqual(['a', 'a', []]);
  });

  it('spreads concurrent calls over all members that passed a health check', async () => {
    const { burst } = scene('answers');
    expect([await burst(6), await burst(6), await burst(1)]).toEqual(['aaaaaa', 'abcabc', 'a']);
  });

  it('skips a member that is down, and checks its health at increasing intervals', async () => {
    const { burst, probed } = scene('is down');
    await burst(2);
    for (let second = 0; second < 30; second++) {
      expect(await burst(4, 'propose')).toBe('acac');
      await jest.advanceTimersByTimeAsync(900);
    }
    expect(probed).toEqual(['b', 'c', 'b', 'b']);
  });

  it.each<Conduct>(['dies', 'lies', 'refuses'])(
    'sends a call to the default member if the member chosen for the call %s',
    async (conduct) => {
      const { burst } = scene(conduct);
      await burst(2);
      expect([await burst(3), await burst(3)]).toEqual(['aac', 'aca']);
    },
  );

  it('does not resend a proposal that a failed member may have accepted', async () => {
    const { burst } = scene('dies');
    await burst(2);
    expect(await burst(3, 'propose')).toBe('a!c');
  });
});
