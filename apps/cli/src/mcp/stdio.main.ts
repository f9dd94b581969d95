import { McpServer, type StandardSchemaWithJSON } from '@modelcontextprotocol/server';
import { serveStdio } from '@modelcontextprotocol/server/stdio';
import type { ServedTool } from './served-tools';

// A bundle of its own, mcp.cjs: in main.cjs Node.js would read through the SDK at the start of every command. It imports no code of ours, so that
// each class of errors exists once.

/** All that a server says and does. */
export interface Served {
  readonly version: string;
  readonly instructions: string;
  readonly tools: readonly ServedTool[];
  /** Of the protocol. */
  readonly onError: (error: Error) => void;
}

/** Has the SDK list a tool's schema unchanged and pass all arguments on. Its own errors would quote them at any length. */
function listedSchema({ inputSchema }: ServedTool): StandardSchemaWithJSON {
  const schema = (): Record<string, unknown> => ({ ...inputSchema });
  return {
    '~standard': {
      version: 1,
      vendor: 'concordat',
      validate: (value) => ({ value }),
      jsonSchema: { input: schema, output: schema },
    },
  };
}

function createServer({ version, instructions, tools }: Served): McpServer {
  const server = new McpServer({ name: 'concordat', version }, { instructions });
  for (const tool of tools) {
    const { name, description, isRead } = tool;
    const annotations = { readOnlyHint: isRead, idempotentHint: true };
    server.registerTool(name, { description, inputSchema: listedSchema(tool), annotations }, (given, { mcpReq }) =>
      tool.call(given, mcpReq.signal),
    );
  }
  return server;
}

/** Serves one client on standard input and output, in the version of the protocol that it opens with. Resolves when it has gone. */
export async function serve(served: Served): Promise<void> {
  // The transport pauses its input when it gives up: for a message that is too large, or an output that is closed.
  const gone = new Promise((resolve) =>
    process.stdin.once('end', resolve).once('close', resolve).once('pause', resolve),
  );
  const handle = serveStdio(() => createServer(served), { onerror: served.onError });
  await gone;
  await handle.close();
}
