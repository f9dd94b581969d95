import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { KEEP_MS, writeExpected } from './released-code.mjs';

/** @import { LocalSwarm, ReleasedCode } from './released-code.mjs' */

const HOST = fileURLToPath(new URL('../proxy/host.mjs', import.meta.url));

/**
 * Pays invoice 1 through the MCP proxy, and loses the response. The result therefore stays in the proxy's default
 * store. Writes that result to `proxy.json`.
 *
 * @param {ReleasedCode} code
 * @param {LocalSwarm} swarm
 */
export async function recordProxy(code, swarm) {
  const { folder } = swarm;
  // The proxy's own policy would need a vote, and would keep the ticket for only 30 days.
  const keyFile = 'approvals/mcp/key.json';
  mkdirSync(join(folder, 'approvals/mcp'), { recursive: true });
  code.run('setup', 'key', join(folder, keyFile));
  const clients = await Promise.all(['operator.json', keyFile].map((file) => code.connect(swarm, file)));
  const [operator, proxy] = clients;
  try {
    const roles = { requesters: [proxy.tickets.id], approvers: [], executors: [proxy.tickets.id] };
    await operator.tickets.setPolicy({ name: 'bank', kinds: ['mcp.pay'], ...roles, rule: 0, keep_ms: KEEP_MS });
  } finally {
    await Promise.all(clients.map((client) => client.close()));
  }
  const result = JSON.parse(execFileSync(process.execPath, [HOST, code.cli, folder, '1'], { encoding: 'utf8' }));
  if (result.isError) throw new Error(`the proxy did not run the tool: ${JSON.stringify(result)}`);
  writeExpected(join(folder, 'proxy.json'), result);
}
