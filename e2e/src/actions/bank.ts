import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

interface McpMessage {
  readonly id?: unknown;
  readonly method: string;
  readonly params: { readonly protocolVersion: string; readonly arguments: { readonly value: string } };
}

/** The resource that every action changes, with a POST request or with the MCP tool `pay`. It accepts duplicates. */
export class Bank {
  /** The value of each payment so far. The response to the nth payment is `receipt-n`. */
  readonly payments: string[] = [];
  /** If true, the bank makes the next payment but withholds its response. */
  holdsNext = false;
  /** Sends the withheld response. */
  respond: (() => void) | undefined;
  private readonly server = createServer((request, response) => {
    this.serve(request, response).catch(() => response.destroy());
  });

  get url(): string {
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  async open(): Promise<void> {
    await once(this.server.listen(0, '127.0.0.1'), 'listening');
  }

  close(): void {
    this.server.close().closeAllConnections();
  }

  private async serve(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
    response.setHeader('connection', 'close');
    if (request.method !== 'POST') return response.writeHead(405).end();
    const body = await text(request);
    if (request.url !== '/mcp') return response.end(await this.pay(body));
    const message = JSON.parse(body) as McpMessage;
    if (message.id === undefined) return response.writeHead(202).end();
    response.setHeader('content-type', 'application/json');
    return response.end(JSON.stringify({ jsonrpc: '2.0', id: message.id, result: await this.resultOf(message) }));
  }

  private async resultOf({ method, params }: McpMessage): Promise<object> {
    if (method === 'tools/call') return { content: [{ type: 'text', text: await this.pay(params.arguments.value) }] };
    if (method === 'tools/list') return { tools: [{ name: 'pay', inputSchema: { type: 'object' } }] };
    if (method !== 'initialize') return {};
    const { protocolVersion } = params;
    return { protocolVersion, capabilities: { tools: {} }, serverInfo: { name: 'bank', version: '1' } };
  }

  private async pay(value: string): Promise<string> {
    const receipt = `receipt-${this.payments.push(value)}`;
    if (this.holdsNext) {
      this.holdsNext = false;
      await new Promise<void>((resolve) => (this.respond = resolve));
    }
    return receipt;
  }
}
