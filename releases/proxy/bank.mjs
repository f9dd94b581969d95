import { randomUUID } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import { createInterface } from 'node:readline';

// An MCP server on standard input and output. Its tool `pay` appends the invoice to the file that PAYMENTS names, and
// returns a different receipt each time.

/** @type {Record<string, (params: any) => object>} */
const METHODS = {
  initialize: ({ protocolVersion }) => ({
    protocolVersion,
    capabilities: { tools: {} },
    serverInfo: { name: 'bank', version: '1' },
  }),
  'tools/list': () => ({ tools: [{ name: 'pay', inputSchema: { type: 'object' } }] }),
  'tools/call': ({ arguments: { invoice } }) => {
    appendFileSync(process.env.PAYMENTS, `${invoice}\n`);
    return { content: [{ type: 'text', text: `receipt ${randomUUID()}` }] };
  },
};

for await (const line of createInterface({ input: process.stdin })) {
  const { id, method, params } = JSON.parse(line);
  if (id !== undefined)
    process.stdout.write(`${JSON.stringify({ jsonrpc: '2.0', id, result: METHODS[method]?.(params) ?? {} })}\n`);
}
