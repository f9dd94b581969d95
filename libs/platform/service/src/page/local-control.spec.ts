import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LocalControl } from './local-control';

describe("the web dashboard's client for the socket that controls locally running members", () => {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-control-'));
  const path = join(folder, 'up.sock');
  const uncaught = jest.fn();
  let server: Server | undefined;
  const sockets: Socket[] = [];

  async function up(answer: (socket: Socket) => void): Promise<void> {
    server = createServer((socket) => {
      sockets.push(socket.on('error', () => undefined));
      answer(socket);
    }).listen(path);
    await once(server, 'listening');
  }
  beforeEach(() => process.on('uncaughtException', uncaught));
  afterEach(async () => {
    for (const socket of sockets.splice(0)) socket.destroy();
    server?.close();
    // Wait for one event-loop turn, because an error event without a listener is thrown only in a later turn.
    await new Promise((resolved) => setImmediate(resolved));
    process.off('uncaughtException', uncaught);
    expect(uncaught).not.toHaveBeenCalled();
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  const look = (): Promise<unknown> => new LocalControl(path).order({ look: true });

  it("returns the socket's response", async () => {
    await up((socket) => socket.end('{"members":[]}\n'));
    expect(await look()).toEqual({ members: [] });
  });

  it.each([
    ['is not running', undefined],
    ['closes the connection', (socket: Socket) => socket.destroy()],
    ['does not respond', () => undefined],
  ])('fails with NO_CONTROL, without crashing, if the control server %s', async (_, answer) => {
    if (answer !== undefined) await up(answer);
    await expect(look()).rejects.toMatchObject({ status: 503, code: 'NO_CONTROL' });
  });
});
