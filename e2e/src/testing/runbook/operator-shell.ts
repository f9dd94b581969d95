import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { delimiter, join } from 'node:path';
import { pipeline } from 'node:stream';
import { text } from 'node:stream/consumers';
import { connect } from 'node:tls';
import { CLI } from '../command-line';
import type { LockedSwarm } from '../locked-swarm';
import type { Ended } from '../shell';

const MEMBER_PORT = 8002;
const GUARD_PORTS: Readonly<Record<string, number>> = {
  orchestrator: 8100,
  'security-monitor': 8101,
  validator: 8102,
  'memory-logger': 8103,
};

/** Serves a TLS port without TLS, as the processes of the compose file do. */
async function withoutTls(port: number, ca: Buffer): Promise<Server> {
  const server = createServer((socket) =>
    pipeline(socket, connect({ host: '127.0.0.1', port, ca }), socket, () => undefined),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server;
}

/**
 * Bash in the identities directory of a swarm. Each process is reachable at its default port, under its name and, as
 * through `kubectl port-forward` or Docker, at 127.0.0.1. `concordat` and `curl` can reach no other address.
 */
export class OperatorShell {
  private constructor(
    private readonly folder: string,
    private readonly home: string,
    private readonly ports: Readonly<Record<string, number>>,
    private readonly forwarders: readonly Server[],
  ) {}

  static async open(swarm: LockedSwarm, home: string): Promise<OperatorShell> {
    // A connection to the broker starts without TLS.
    const broker = new URL(swarm.provisioned.natsUrl);
    const ports: Record<string, number> = { [`http://${broker.host}`]: Number(broker.port) };
    const forwarders: Server[] = [];
    for (const { name, url } of swarm.processes) {
      const usual = GUARD_PORTS[name] ?? MEMBER_PORT;
      const port = Number(new URL(url).port);
      const plain = await withoutTls(port, readFileSync(swarm.authority));
      forwarders.push(plain);
      ports[`https://${name}:${usual}`] = port;
      // `client grant` first tests whether the port accepts a TCP connection.
      ports[`http://${name}:${usual}`] = port;
      // On 127.0.0.1, node-1 has the port after that of node-0, and so on.
      const forwarded = usual + Number(/\d*$/.exec(name)?.[0]);
      ports[`https://127.0.0.1:${forwarded}`] = port;
      ports[`http://127.0.0.1:${forwarded}`] = (plain.address() as AddressInfo).port;
    }
    const command = `exec '${process.execPath}' --require '${join(__dirname, 'routed-addresses.cjs')}' '${CLI}' "$@"`;
    mkdirSync(join(home, 'bin'));
    writeFileSync(join(home, 'bin/concordat'), `#!/bin/sh\n${command}\n`, { mode: 0o700 });
    return new OperatorShell(swarm.provisioned.folder, home, ports, forwarders);
  }

  /** Runs a line with CONCORDAT_CONTEXT=prod. Lines with the same `session` see the variables that earlier ones export. */
  async run(line: string, { session = 'test', isOffline = false } = {}): Promise<Ended> {
    const { home, folder: cwd } = this;
    if (/\bcurl\b/.test(line)) this.routeCurl(line);
    const env = {
      HOME: home,
      TMPDIR: home,
      PATH: [join(home, 'bin'), process.env['PATH']].join(delimiter),
      ROUTED_ADDRESSES: JSON.stringify(isOffline ? {} : this.ports),
      CONCORDAT_CONTEXT: 'prod',
    };
    const script = `[ -e "$0" ] && . "$0"; trap 'export -p > "$0"' EXIT; set -uo pipefail\n${line}`;
    const child = spawn('bash', ['-c', script, join(home, `${session}.env`)], {
      cwd,
      env,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    const [out, err] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
    return { exitCode: child.exitCode, out, err };
  }

  /** Runs a `concordat` line that must succeed, and returns its JSON output. */
  async json(line: string): Promise<Readonly<Record<string, unknown>>> {
    const { exitCode, out, err } = await this.run(`${line} --json`);
    if (exitCode !== 0) throw new Error(`${line} failed: ${out}${err}`);
    return JSON.parse(out) as Readonly<Record<string, unknown>>;
  }

  close(): void {
    for (const server of this.forwarders) server.close();
  }

  private routeCurl(line: string): void {
    const port = this.ports[/https?:\/\/[^/\s]+/.exec(line)?.[0] ?? ''];
    if (port === undefined) throw new Error(`${line} names no address of the test's swarm`);
    writeFileSync(join(this.home, '.curlrc'), `connect-to "::127.0.0.1:${port}"\n`);
  }
}
