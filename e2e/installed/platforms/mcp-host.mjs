// `node mcp-host.mjs FILE COMMAND...` starts an MCP server with the official client, makes two equal calls that write
// FILE at the same time, and prints the results.
import { Client } from '@modelcontextprotocol/sdk/client/index.js';
import { StdioClientTransport } from '@modelcontextprotocol/sdk/client/stdio.js';

const [path, command, ...args] = process.argv.slice(2);
const limit = { timeout: 180_000 };
const client = new Client({ name: 'a test', version: '1' });
await client.connect(new StdioClientTransport({ command, args, env: process.env }), limit);
const call = { name: 'write_file', arguments: { path, content: 'approved' } };

async function write() {
  const result = await client.callTool(call, undefined, limit);
  return result._meta?.['concordat/approval']?.status === 'waiting' ? write() : result;
}

const results = await Promise.all([client.callTool(call, undefined, limit), write()]);
process.stdout.write(JSON.stringify(results));
await client.close();
