import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { CLI } from './command-line';
import { type SwarmAccess } from './shared-swarm';

export interface ProxyAnswer {
  /** The proxy's status, `ran` for the tool's own result, or `killed` if no response came. */
  readonly status: string;
  readonly ticket?: number;
  readonly text: string;
}

interface Response {
  readonly id: number;
  readonly result: { readonly _meta?: { readonly 'concordat/approval'?: object } };
}

const KILLED: ProxyAnswer = { status: 'killed', text: '' };

/** A process of `concordat mcp` with an empty disk and the key `proxy.json`, for a bank with the tool `pay`. */
export class ProxyReplica {
  log = '';
  private readonly child: ChildProcessWithoutNullStreams;
  private readonly closed: Promise<ProxyAnswer>;
  private readonly waiting: ((answer: ProxyAnswer) => void)[] = [];

  constructor({ folder, members }: SwarmAccess, bankUrl: string, store: string, token: string) {
    const disk = mkdtempSync(join(folder, 'disk-'));
    const swarm = ['--server', members[0]!.url, '--genesis', join(folder, 'genesis.json')];
    const bank = ['--url', bankUrl, '--header', `Authorization: ${token}`, '--require-approval', 'pay'];
    this.child = spawn(process.execPath, [CLI, 'mcp', ...swarm, ...bank, '--key', join(folder, 'proxy.json')], {
      cwd: disk,
      env: { HOME: disk, CONCORDAT_MCP_STORE: store },
    });
    this.closed = once(this.child, 'close').then(() => KILLED);
    this.child.stderr.on('data', (chunk) => (this.log += String(chunk)));
    this.child.stdin.on('error', (error) => (this.log += error.message));
    createInterface({ input: this.child.stdout }).on('line', (text) => {
      const { id, result } = JSON.parse(text) as Response;
      this.waiting[id - 1]?.({ status: 'ran', text, ...result._meta?.['concordat/approval'] });
    });
  }

  pay(invoice: number): Promise<ProxyAnswer> {
    const request = { method: 'tools/call', params: { name: 'pay', arguments: { invoice } } };
    const answer = new Promise<ProxyAnswer>((resolve) => this.send({ id: this.waiting.push(resolve), ...request }));
    return Promise.race([answer, this.closed]);
  }

  /** Cancels the latest request, as if its response was lost, and disconnects. */
  async loseResponse(): Promise<void> {
    this.send({ method: 'notifications/cancelled', params: { requestId: this.waiting.length } });
    this.child.stdin.end();
    await this.closed;
  }

  async kill(): Promise<void> {
    this.child.kill('SIGKILL');
    await this.closed;
  }

  private send(message: object): void {
    this.child.stdin.write(`${JSON.stringify({ jsonrpc: '2.0', ...message })}\n`);
  }
}
