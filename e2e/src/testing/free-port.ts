import { createServer } from 'node:net';

const given = new Set<number>();

/**
 * Returns a free TCP port on 127.0.0.1 that this suite has not used before. Used ports are remembered, because the
 * operating system considers a port free while the process to which it was assigned is not running.
 */
export async function freePort(): Promise<number> {
  let port = await unusedPort();
  while (given.has(port)) port = await unusedPort();
  given.add(port);
  return port;
}

/** Returns the first of `count` consecutive ports that `freePort` could return. */
export async function freePortRange(count: number): Promise<number> {
  const first = await freePort();
  for (let port = first + 1; port < first + count; port++) {
    if (given.has(port) || (await unusedPort(port).catch(() => undefined)) !== port) return freePortRange(count);
    given.add(port);
  }
  return first;
}

function unusedPort(wanted = 0): Promise<number> {
  return new Promise((done, fail) => {
    const server = createServer();
    server.once('error', fail);
    server.listen(wanted, '127.0.0.1', () => {
      const address = server.address();
      server.close(() => {
        if (address === null || typeof address === 'string') fail(new Error('no port'));
        else done(address.port);
      });
    });
  });
}
