import { type ChildProcess } from 'node:child_process';
import { constants, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { until } from '@concordat/until';
import { Client } from '@modelcontextprotocol/client';
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio';
import { Postgres } from '../src/testing/postgres';
import { EmptyFolder } from './empty-folder';

export const MCP_PACKAGES = ['@modelcontextprotocol/server-filesystem@2026.8.31', '@modelcontextprotocol/sdk@1.32.3'];

/** The official client, connected to an installed proxy. */
interface McpHost {
  readonly client: Client;
  readonly process: ChildProcess;
  readonly errors: () => string;
  readonly kill: () => Promise<void>;
}

/** Defines the tests of the MCP proxy, for an installation whose swarm is running. */
export function describeMcpProxy(installation: () => EmptyFolder): void {
  describe('`concordat mcp` as a proxy for the official MCP filesystem server', () => {
    const clients: Client[] = [];
    /** The user's home directory, with the server and its files. */
    let home: EmptyFolder;
    let swarm: string[];

    beforeAll(async () => {
      home = await new EmptyFolder().install('--ignore-scripts', ...MCP_PACKAGES);
      Object.assign(home.env, { PATH: installation().env['PATH'], HOME: home.path, XDG_CONFIG_HOME: '' });
      mkdirSync(home.file('files'));
      swarm = ['--swarm', installation().file('.concordat/local')];
    });
    afterEach(() => Promise.all(clients.splice(0).map((client) => client.close())));

    async function startHost(options = swarm, cwd = '/', SdkClient = Client): Promise<McpHost> {
      const server = [home.file('node_modules/.bin/mcp-server-filesystem'), home.file('files')];
      const args = ['mcp', ...options, '--require-approval', 'write_file', 'edit_file', '--', ...server];
      const env = { PATH: home.env['PATH'] ?? '', HOME: home.path };
      const transport = new StdioClientTransport({ command: 'concordat', args, cwd, env, stderr: 'pipe' });
      const client = new SdkClient({ name: 'a test', version: '1' });
      let errors = '';
      transport.stderr?.on('data', (text: Buffer) => (errors += text.toString()));
      clients.push(client);
      await client.connect(transport);
      // From now on, the client validates results against the tools' output schemas.
      await client.listTools();
      const { _process: child } = transport as unknown as { _process: ChildProcess };
      // The server shares the proxy's standard error, so `close` also shows that the server has ended.
      const kill = (): Promise<void> => new Promise((resolve) => child.once('close', () => resolve()).kill('SIGKILL'));
      return { client, process: child, errors: () => errors, kill };
    }

    const ticket = async (...args: string[]): Promise<string> =>
      home.run('concordat', 'ticket', ...args, ...swarm, '--json');
    const waitingTicket = ({ errors }: McpHost): Promise<string> =>
      until('a ticket waits', () => /ticket (\d+) \S+ is waiting/.exec(errors())?.[1]);
    /** Adds one `x` to a file each time it runs. Resolves with the answer or the error as text. */
    const append = ({ client }: McpHost, name: string): Promise<string> =>
      client
        .callTool({ name: 'edit_file', arguments: { path: home.file(name), edits: [{ oldText: '.', newText: 'x.' }] } })
        .then(JSON.stringify, String);

    it('creates a policy for write_file, and runs a call from an MCP SDK 1.x client only after approval', async () => {
      const sdk = createRequire(home.file('host.js'))('@modelcontextprotocol/sdk/client/index.js') as {
        Client: typeof Client;
      };
      const host = await startHost([], installation().path, sdk.Client);
      const content = 'a line\n'.repeat(5000);
      const written = host.client.callTool({ name: 'write_file', arguments: { path: home.file('files/a'), content } });
      const id = await waitingTicket(host);
      expect(host.errors()).toContain('created the policy mcp.write_file');
      expect(existsSync(home.file('files/a'))).toBe(false);
      await ticket('vote', id, 'approve');
      expect((await written).isError).toBeUndefined();
      expect(home.read('files/a')).toBe(content);
    });

    it('edits a file only once if the proxy is killed before the approval and again while it responds', async () => {
      // The result quotes this line, and is too long for the pipe to a host that has stopped reading.
      const long = '-'.repeat(1_000_000);
      writeFileSync(home.file('files/b'), `.\n${long}\n`);
      const first = await startHost();
      void append(first, 'files/b');
      const id = await waitingTicket(first);
      await first.kill();
      await ticket('vote', id, 'approve');
      expect(home.read('files/b').slice(0, 3)).toBe('.\n-');

      const second = await startHost();
      const output = second.process.stdout?.pause();
      const lost = append(second, 'files/b');
      await until('the response begins', () => (output?.readableLength ?? 0) > 0);
      await second.kill();
      expect(await lost).toContain('Connection closed');

      const third = await startHost([...swarm, '--wait', '0', '--timeout', '50s']);
      expect((await append(third, 'files/b')).replaceAll(long, '')).toContain(`"status":"stored","ticket":${id}`);
      expect(await append(third, 'files/b')).toContain('"status":"waiting"');
      expect(home.read('files/b').slice(0, 3)).toBe('x.\n');
    });

    it('keeps a ticket in PostgreSQL through a timeout of the host, and withdraws it when the user cancels', async () => {
      const postgres = await Postgres.start();
      try {
        const call = { name: 'write_file', arguments: { path: home.file('files/d'), content: '' } };
        const options = [...swarm, '--store', postgres.url];
        const first = await startHost(options);
        await expect(first.client.callTool(call, { timeout: 5000 })).rejects.toThrow('timed out');
        const id = await waitingTicket(first);
        await first.client.close();

        const second = await startHost(options);
        const stop = new AbortController();
        const cancelled = second.client.callTool(call, { signal: stop.signal }).catch(String);
        expect(await waitingTicket(second)).toBe(id);
        stop.abort('stopped by the user');
        await cancelled;
        await until('the withdrawal', () => /is revoked/.exec(second.errors())?.[0]);
        expect(await ticket('show', id)).toContain('the host cancelled the call');
      } finally {
        await postgres.stop();
      }
    });

    it('stops the MCP server if the proxy is killed during a tool call, and reports `unsure` on a retry', async () => {
      // The server cannot finish reading a named pipe, and so cannot exit, while the test keeps the pipe open.
      await home.run('mkfifo', 'files/c');
      const first = await startHost();
      void append(first, 'files/c');
      const id = await waitingTicket(first);
      await ticket('vote', id, 'approve');
      const pipe = await until('the server reads', () =>
        open(home.file('files/c'), constants.O_WRONLY | constants.O_NONBLOCK),
      );
      await first.kill();
      await pipe.close();

      const answer = await append(await startHost(), 'files/c');
      expect(answer).toContain(`"status":"unsure","ticket":${id}`);
      const [, settle = 'false'] = /`(concordat [^`]* no_effect [^`]*)`/.exec(answer) ?? [];
      const line = `unset CONCORDAT_URL; ${settle}`;
      expect(await installation().run('sh', '-c', line)).toMatch(/no.effect/);
    });
  });
}
