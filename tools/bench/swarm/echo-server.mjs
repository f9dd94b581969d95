import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { createMcpHandler, McpServer } from '@modelcontextprotocol/server';
import { serveStdio } from '@modelcontextprotocol/server/stdio';
import { z } from 'zod';

// The MCP server of the benchmark `mcp-proxy`. With the argument `http`, it listens on a free port and prints its URL.

const inputSchema = z.object({ text: z.string() });

function createEcho() {
  const server = new McpServer({ name: 'echo', version: '1' });
  for (const name of ['echo', 'protected'])
    server.registerTool(name, { inputSchema }, ({ text }) => ({ content: [{ type: 'text', text }] }));
  return server;
}

if (process.argv[2] === 'http') {
  const handler = createMcpHandler(createEcho);
  const server = createServer(async (incoming, outgoing) => {
    const { method, headers } = incoming;
    const body = method === 'POST' ? await buffer(incoming) : null;
    const response = await handler.fetch(new globalThis.Request('http://127.0.0.1/', { method, headers, body }));
    outgoing.writeHead(response.status, Object.fromEntries(response.headers)).end(await response.text());
  }).listen(0, '127.0.0.1', () => console.log(`http://127.0.0.1:${server.address().port}/`));
} else serveStdio(createEcho);
