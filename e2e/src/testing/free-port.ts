import { once } from 'node:events';
import { createServer, type Server } from 'node:net';
import { runState } from './run-state';

/** The blocks lie below the ephemeral ports, so no outgoing connection can take a port while its server is down. */
const FIRST_PORT = 15_000;
const END_PORT = 32_000;
const BLOCK_PORTS = 250;

const UP_MEMBERS_MAX = 15;
const UP_GUARDS = 4;

/** Listens on a port without keeping the process alive. Returns undefined if the port is in use. */
async function listenOn(port: number): Promise<Server | undefined> {
  const server = createServer((socket) => socket.destroy()).unref();
  try {
    await once(server.listen(port, '127.0.0.1'), 'listening');
    return server;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EADDRINUSE') return undefined;
    throw error;
  }
}

/** Claims a block by listening on its first port until the process exits, so that other test runs skip the block. */
async function claimBlock(): Promise<number> {
  for (let first = FIRST_PORT; first < END_PORT; first += BLOCK_PORTS)
    if ((await listenOn(first)) !== undefined) return first;
  throw new Error(`all blocks of ports from ${FIRST_PORT} to ${END_PORT} are claimed: stop another test run`);
}

async function isFree(port: number): Promise<boolean> {
  const server = await listenOn(port);
  if (server === undefined) return false;
  await once(server.close(), 'close');
  return true;
}

/**
 * Returns the first of `count` consecutive free TCP ports on 127.0.0.1. Ports are allocated in rotation, so the port of
 * a stopped process is returned again only after all other ports of the block.
 */
export async function freePortRange(count: number): Promise<number> {
  const block = await (runState.portBlock ??= claimBlock());
  for (let tried = 0; tried < BLOCK_PORTS; tried += count) {
    const { portOffset = 1 } = runState;
    const offset = portOffset + count > BLOCK_PORTS ? 1 : portOffset;
    runState.portOffset = offset + count;
    const free = await Promise.all(Array.from({ length: count }, (_, index) => isFree(block + offset + index)));
    if (free.every(Boolean)) return block + offset;
  }
  throw new Error(`the block that starts at port ${block} has no ${count} consecutive free ports`);
}

/** Returns a free TCP port on 127.0.0.1. */
export const freePort = (): Promise<number> => freePortRange(1);

/** Returns the arguments of `concordat up`, with free ports for the members, guards and broker unless they are given. */
export async function withFreePorts(args: readonly string[]): Promise<string[]> {
  const counts = {
    '--port': UP_MEMBERS_MAX,
    '--guards-port': UP_GUARDS,
    ...(args.includes('--nats') ? {} : { '--nats-port': 1 }),
  };
  const all = [...args];
  for (const [option, count] of Object.entries(counts))
    if (!args.includes(option)) all.push(option, String(await freePortRange(count)));
  return all;
}
