import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { Client, StreamableHTTPClientTransport, type Transport } from '@modelcontextprotocol/client';
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio';
import { CLI } from '../../../e2e/src/testing/command-line';
import { ROOT } from '../../../e2e/src/testing/swarm';
import { quantile } from './quantile';

const SERVER = join(ROOT, 'tools/bench/swarm/echo-server.mjs');
const WARM_UP_CALLS = 200;
const SIZES = [100, 10_000, 100_000];
const ADDED_MS_MAX = 2;

const stdio = (...args: string[]): Transport =>
  new StdioClientTransport({ command: process.execPath, args, stderr: 'ignore' });

/** Unprotected calls do not use the swarm, so the proxy is given one that does not exist. */
const proxy = (...upstream: string[]): Transport =>
  stdio(CLI, 'mcp', '--swarm', join(ROOT, 'dist/no-swarm'), '--require-approval', 'protected', ...upstream);

async function connected(transport: Transport): Promise<Client> {
  const client = new Client({ name: 'bench', version: '1' });
  await client.connect(transport);
  return client;
}

async function callMs(client: Client, text: string): Promise<number> {
  const startMs = performance.now();
  const { content } = await client.callTool({ name: 'echo', arguments: { text } });
  const elapsedMs = performance.now() - startMs;
  if (content[0]?.type !== 'text' || content[0].text !== text)
    throw new Error(`wrong result: ${JSON.stringify(content)}`);
  return elapsedMs;
}

/** Alternates between the clients, so that other load on the machine affects both alike. */
async function compare(name: string, direct: Client, proxied: Client, calls: number): Promise<void> {
  for (const bytes of SIZES) {
    const text = 'x'.repeat(bytes);
    const directMs: number[] = [];
    const proxiedMs: number[] = [];
    for (let call = 0; call < WARM_UP_CALLS + calls; call++) {
      directMs.push(await callMs(direct, text));
      proxiedMs.push(await callMs(proxied, text));
    }
    const at = (times: readonly number[], share: number): number => quantile(times.slice(WARM_UP_CALLS), share);
    const addedMs = at(proxiedMs, 0.5) - at(directMs, 0.5);
    const cells = [at(directMs, 0.5), at(proxiedMs, 0.5), addedMs, at(directMs, 0.99), at(proxiedMs, 0.99)];
    console.log(`| ${name} | ${bytes} | ${cells.map((ms) => ms.toFixed(2)).join(' | ')} |`);
    if (!(addedMs <= ADDED_MS_MAX)) process.exitCode = 1;
  }
  await Promise.all([direct.close(), proxied.close()]);
}

/**
 * Compares direct and proxied calls from the official client to an echo server, over stdio and HTTP, without a swarm.
 * The exit code is 1 if the proxy adds more than 2 ms to a median.
 */
export async function main(calls = '1000'): Promise<void> {
  console.log('| server | bytes each way | direct, ms | proxied, ms | added, ms | direct p99 | proxied p99 |');
  console.log(`${'| --- '.repeat(7)}|`);
  await compare(
    'stdio',
    await connected(stdio(SERVER)),
    await connected(proxy('--', process.execPath, SERVER)),
    Number(calls),
  );
  const server = spawn(process.execPath, [SERVER, 'http'], { stdio: ['ignore', 'pipe', 'inherit'] });
  try {
    const url = String(await once(server.stdout, 'data')).trim();
    const direct = await connected(new StreamableHTTPClientTransport(new URL(url)));
    await compare('HTTP', direct, await connected(proxy('--url', url)), Number(calls));
  } finally {
    server.kill();
  }
}
