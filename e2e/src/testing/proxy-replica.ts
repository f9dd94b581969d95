import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { connect, type SwarmClient } from '@concordat/client';
import { createKeyFile } from '@concordat/crypto';
import { genesisToJson } from '@concordat/protocol';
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

interface ReplicaOptions {
  /** The name of the bank's tool. Suites that share a swarm need different names. */
  readonly tool?: string;
  readonly options?: readonly string[];
}

const KILLED: ProxyAnswer = { status: 'killed', text: '' };

/** Creates the key `proxy.json` and a policy for the tool. Resolves with a client that has the key. */
export async function permitProxy(swarm: SwarmAccess, tool: string): Promise<SwarmClient> {
  const reach = { servers: swarm.members.map(({ url }) => url), genesis: genesisToJson(swarm.genesis) };
  const { privateKey } = createKeyFile(join(swarm.folder, 'proxy.json'), 'ed25519');
  const executor = await connect({ ...reach, privateKey });
  const operator = await connect({ ...reach, privateKey: swarm.operator.privateKey });
  // Without votes, any wrong second ticket becomes a second payment.
  const terms = { requesters: 'anybody', rule: 0, executors: [executor.tickets.id!] } as const;
  await operator.tickets.setPolicy({ name: `mcp.${tool}`, kinds: [`mcp.${tool}`], ...terms });
  await operator.close();
  return executor;
}

/** A process of `concordat mcp` with an empty disk and the key `proxy.json`, for a bank with one tool. */
export class ProxyReplica {
  log = '';
  private readonly tool: string;
  private readonly child: ChildProcessWithoutNullStreams;
  private readonly closed: Promise<ProxyAnswer>;
  private readonly waiting: ((answer: ProxyAnswer) => void)[] = [];

  constructor(
    { folder, members }: SwarmAccess,
    bankUrl: string,
    store: string,
    token: string,
    { tool = 'pay', options = [] }: ReplicaOptions = {},
  ) {
    this.tool = tool;
    const disk = mkdtempSync(join(folder, 'disk-'));
    const swarm = ['--server', members[0]!.url, '--genesis', join(folder, 'genesis.json')];
    const bank = ['--url', bankUrl, '--header', `Authorization: ${token}`, '--require-approval', tool];
    this.child = spawn(
      process.execPath,
      [CLI, 'mcp', ...swarm, ...bank, ...options, '--key', join(folder, 'proxy.json')],
      {
        cwd: disk,
        env: { HOME: disk, CONCORDAT_MCP_STORE: store },
      },
    );
    this.closed = once(this.child, 'close').then(() => KILLED);
    this.child.stderr.on('data', (chunk) => (this.log += String(chunk)));
    this.child.stdin.on('error', (error) => (this.log += error.message));
    createInterface({ input: this.child.stdout }).on('line', (text) => {
      const { id, result } = JSON.parse(text) as Response;
      this.waiting[id - 1]?.({ status: 'ran', text, ...result._meta?.['concordat/approval'] });
    });
  }

  pay(invoice: number): Promise<ProxyAnswer> {
    const request = { method: 'tools/call', params: { name: this.tool, arguments: { invoice } } };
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
