import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { until } from '@concordat/until';
import { Link } from './link';

/** One end of a connection, with the data that it has received. */
class End {
  text = '';
  ending: 'reset' | 'end' | undefined;

  constructor(readonly socket: Socket) {
    socket.setEncoding('utf8').on('data', (chunk: string) => (this.text += chunk));
    socket.on('error', () => (this.ending ??= 'reset'));
    socket.on('end', () => (this.ending ??= 'end'));
    socket.on('close', () => (this.ending ??= 'reset'));
  }

  receives(text: string): Promise<true> {
    return until(`'${text}' arrives`, () => this.text === text);
  }

  ends(): Promise<'reset' | 'end'> {
    return until('the connection ends', () => this.ending);
  }
}

describe('the fault-injecting TCP proxy for tests', () => {
  let server: Server;
  let link: Link;
  const sockets: Socket[] = [];

  beforeEach(async () => {
    server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    server.on('connection', (socket) => {
      sockets.push(socket);
      // Ignore socket errors here. Tests that check them use `End`.
      socket.on('error', () => undefined);
    });
    link = await Link.open((server.address() as AddressInfo).port);
  });

  afterEach(async () => {
    for (const socket of sockets.splice(0)) socket.destroy();
    await link.close();
    await new Promise((closed) => server.close(closed));
  });

  async function join(): Promise<{ member: End; broker: End }> {
    const accepted = once(server, 'connection') as Promise<[Socket]>;
    const member = dial();
    const [socket] = await accepted;
    const ends = { member, broker: new End(socket) };
    await exchange(ends, 'hello');
    return ends;
  }

  function dial(): End {
    const socket = connect(Number(new URL(link.url).port), '127.0.0.1');
    sockets.push(socket);
    return new End(socket);
  }

  async function exchange({ member, broker }: { member: End; broker: End }, text: string): Promise<void> {
    const [out, back] = [broker.text + text, member.text + text];
    member.socket.write(text);
    broker.socket.write(text);
    await Promise.all([broker.receives(out), member.receives(back)]);
  }

  it('keeps the order of bytes when the delay is lowered', async () => {
    const { member, broker } = await join();
    link.delayMs = 200;
    member.socket.write(' first');
    await until('the link reads the bytes', () => link.forwarded.out > 5);
    link.delayMs = 0;
    member.socket.write(' second');
    await expect(broker.receives('hello first second')).resolves.toBe(true);
  });

  it('forwards and counts bytes in both directions', async () => {
    await join();
    expect(link.forwarded).toEqual({ in: 5, out: 5 });
    expect(link.connections).toBe(1);
  });

  it.each(['reset', 'end'] as const)(
    'closes both ends of a connection when told to cut it, and refuses new connections until the fault ends (mode: %s)',
    async (style) => {
      const { member, broker } = await join();
      link.cut(style);
      expect(await member.ends()).toBe(style);
      expect(await broker.ends()).toBe(style);
      expect(link.broken).toBe(1);
      await dial().ends();
      expect(link.refused).toBe(1);
      link.heal();
      await join();
    },
  );

  it.each([
    ['out', 'member', 'broker'],
    ['in', 'broker', 'member'],
  ] as const)(
    'can hold back traffic in only one direction, and delivers the held bytes when the fault ends (direction: %s)',
    async (way, from, to) => {
      const ends = await join();
      link.swallow([way]);
      ends[from].socket.write('late');
      ends[to].socket.write('!');
      await ends[from].receives('hello!');
      expect(ends[to].text).toBe('hello');
      expect(link.forwarded[way]).toBe(5);
      link.heal();
      await ends[to].receives('hellolate');
    },
  );

  it('also holds back the data of connections opened while traffic is blocked, and delivers it when the block ends', async () => {
    link.swallow(['in', 'out']);
    const accepted = once(server, 'connection') as Promise<[Socket]>;
    const member = dial();
    const [socket] = await accepted;
    const broker = new End(socket);
    member.socket.write('a');
    broker.socket.write('b');
    // Wait for a second connection as a delay. If the link had forwarded the bytes, they would have arrived by then.
    const second = once(server, 'connection');
    dial();
    await second;
    expect(link.forwarded).toEqual({ in: 0, out: 0 });
    link.heal();
    await Promise.all([member.receives('b'), broker.receives('a')]);
  });

  it('can end a traffic block by resetting the connection and discarding the held bytes', async () => {
    const { member, broker } = await join();
    link.swallow(['out']);
    member.socket.write('lost');
    link.heal('reset');
    expect(await member.ends()).toBe('reset');
    expect(await broker.ends()).toBe('reset');
    expect(broker.text).toBe('hello');
    await join();
  });

  it('closes the other side when one side closes', async () => {
    const { member, broker } = await join();
    broker.socket.end();
    expect(await member.ends()).toBe('end');
    await until('it forgets them', () => link.connections === 0);
  });
});
