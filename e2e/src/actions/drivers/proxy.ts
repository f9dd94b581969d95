import type { Installation } from '../installation';
import { CommandDriver } from './command';
import { type Call, refusal, type Reply } from './driver';
import type { Program } from './program';

interface ToolResult {
  readonly content: readonly { readonly text: string }[];
  readonly _meta?: { readonly 'concordat/approval'?: { readonly status: string } };
}

const HOST = { protocolVersion: '2025-06-18', capabilities: {}, clientInfo: { name: 'host', version: '1' } };

/** Acts as an MCP host that reaches the bank through `concordat mcp`. */
export class ProxyDriver extends CommandDriver<Program> {
  private lastId = 0;

  async call(call: Call, installation: Installation): Promise<Reply> {
    const proxy = await this.serverFor(call, async (rules) => {
      const bank = ['--name', 'bank', '--url', `${call.bankUrl}/mcp`, '--header', 'Authorization: Bearer ${TOKEN}'];
      const started = this.start(call, installation, ['mcp', '--rules', rules, ...bank]);
      await this.request(started, 'initialize', HOST);
      started.send({ jsonrpc: '2.0', method: 'notifications/initialized' });
      return started;
    });
    const { id, result } = await this.request(proxy, 'tools/call', {
      name: 'pay',
      arguments: { value: call.value, cents: call.cents },
    });
    if (call.losesResponse)
      proxy.send({ jsonrpc: '2.0', method: 'notifications/cancelled', params: { requestId: id } });
    // The response to this request shows that the proxy has read the cancellation.
    await this.request(proxy, 'ping', {});
    const text = result.content.map((block) => block.text).join('\n');
    const status = result._meta?.['concordat/approval']?.status;
    if (status === undefined || status === 'stored' || status === 'settled') return { status: 'success', text };
    return status === 'running' || status === 'unsure' || status === 'rejected' || status === 'blocked'
      ? { status, text }
      : refusal(text);
  }

  private async request(proxy: Program, method: string, params: object): Promise<{ id: number; result: ToolResult }> {
    const id = ++this.lastId;
    proxy.send({ jsonrpc: '2.0', id, method, params });
    const response = await proxy.receive();
    expect(response).toMatchObject({ id, result: {} });
    return response as { id: number; result: ToolResult };
  }
}
