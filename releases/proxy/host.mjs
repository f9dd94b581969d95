import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';

// `node releases/proxy/host.mjs CLI SWARM_DIRECTORY INVOICE` pays an invoice through `concordat mcp`, and prints the
// result. It then cancels the request, as if the response was lost. The bank lists its payments in the file
// `payments.txt` of the swarm's directory.

const [cli, folder, invoice] = process.argv.slice(2);

// A ticket binds the server's name, command line, working directory and token. They contain no path of one machine,
// and if one of them changes, the proxy no longer returns the recorded results.
const server = ['--name', 'bank', '--require-approval', 'pay', '--', 'node', '-e', 'import(process.env.BANK)'];
const proxy = spawn(process.execPath, [cli, 'mcp', '--swarm', folder, ...server], {
  cwd: '/',
  env: {
    BANK_TOKEN: 'released',
    BANK: new URL('bank.mjs', import.meta.url).href,
    PAYMENTS: join(folder, 'payments.txt'),
    PATH: dirname(process.execPath),
    HOME: folder,
  },
  stdio: ['pipe', 'pipe', 'inherit'],
});
const closed = once(proxy, 'close');
const lines = createInterface({ input: proxy.stdout })[Symbol.asyncIterator]();

/** @param {object} message */
const send = (message) => proxy.stdin.write(`${JSON.stringify({ jsonrpc: '2.0', ...message })}\n`);

/** @param {string} method @param {object} params @returns {Promise<object>} */
async function request(method, params) {
  send({ id: method, method, params });
  const { value: line = '{}' } = await lines.next();
  const { result } = JSON.parse(line);
  if (result === undefined) throw new Error(`the proxy returned no result for ${method}: ${line}`);
  return result;
}

const clientInfo = { name: 'host', version: '1' };
await request('initialize', { protocolVersion: '2025-06-18', capabilities: {}, clientInfo });
send({ method: 'notifications/initialized' });
const result = await request('tools/call', { name: 'pay', arguments: { invoice } });
send({ method: 'notifications/cancelled', params: { requestId: 'tools/call' } });
proxy.stdin.end();
await closed;
process.stdout.write(JSON.stringify(result));
