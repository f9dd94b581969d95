import { type ConnectOptions, StateError, type SwarmClient, UnreachableError } from '@concordat/client';
import { LastingConnection } from './lasting-connection';

describe('a long-lived client connection to the members (LastingConnection)', () => {
  let servers: string[];
  let version: string;
  let closed: unknown[];
  let connection: LastingConnection;
  const locate = jest.fn<Promise<ConnectOptions>, []>();
  const connect = jest.fn<Promise<SwarmClient>, [ConnectOptions]>();

  const addressOf = (client: SwarmClient): unknown => (client as unknown as ConnectOptions).servers?.[0];
  const reached = (signal?: AbortSignal): Promise<unknown> =>
    connection.use((client) => Promise.resolve(addressOf(client)), signal);
  const fail = (error: Error): Promise<void> => expect(connection.use(() => Promise.reject(error))).rejects.toBe(error);

  beforeEach(() => {
    servers = ['a'];
    version = '1';
    closed = [];
    locate.mockReset().mockImplementation(() => Promise.resolve({ servers }));
    connect.mockReset().mockImplementation((options) => {
      const close = (): Promise<unknown> => Promise.resolve(closed.push(options.servers?.[0]));
      return Promise.resolve({ ...options, close } as unknown as SwarmClient);
    });
    connection = new LastingConnection({ locate, connect, version: () => version });
  });

  it('tries to connect again on the next call if an earlier call could not find or reach the cluster', async () => {
    locate.mockRejectedValueOnce(new Error('it does not run'));
    connect.mockRejectedValueOnce(new UnreachableError('no quorum'));
    await expect(reached()).rejects.toMatchObject({ code: 'UNREACHABLE' });
    await expect(reached()).rejects.toThrow('no quorum');
    expect(await Promise.all([reached(), reached()])).toEqual(['a', 'a']);
    expect(connect).toHaveBeenCalledTimes(2);
  });

  it("opens a new connection when the cluster's addresses change, and closes the old one after its in-flight calls finish", async () => {
    await connection.use(async () => {
      servers = ['b'];
      version = '2';
      expect(await reached()).toBe('b');
      expect(closed).toEqual([]);
    });
    expect(closed).toEqual(['a']);
    await connection.close();
    expect(closed).toEqual(['a', 'b']);
  });

  it("looks up the cluster's addresses again after a network error but not an application error, and stays connected if they are unchanged", async () => {
    await fail(new StateError('NO_POLICY', 'an answer'));
    await reached();
    expect(locate).toHaveBeenCalledTimes(1);
    await fail(new UnreachableError('silence'));
    await reached();
    expect([locate.mock.calls.length, connect.mock.calls.length]).toEqual([2, 1]);
  });

  it('does not keep a caller waiting for a connection past its deadline', async () => {
    connect.mockReturnValue(new Promise(() => undefined));
    const deadline = new AbortController();
    const waiting = reached(deadline.signal);
    deadline.abort(new Error('too late'));
    await expect(waiting).rejects.toThrow('too late');
  });
});
