import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { until } from '@concordat/until';
import { connect, type NatsConnection, nkeyAuthenticator } from 'nats';
import { freePort, freePortRange } from '../src/testing/free-port';
import type { Ended } from '../src/testing/shell';
import { type EmptyFolder, ROOT } from './empty-folder';

const GUIDE = readFileSync(join(ROOT, 'docs/operating/founding.md'), 'utf8');

/** Returns the shell lines under a heading of the guide. */
export function guide(heading: string): string[] {
  const block = /```bash\n([^`]+)\n```/.exec(GUIDE.split(`# ${heading}\n`)[1] ?? '')?.[1];
  if (block === undefined) throw new Error(`the guide has no commands under "${heading}"`);
  return block.split('\n');
}

/** One organisation, with its own directory and ports, which uses only the installed command. */
export class Party {
  /** The output of `concordat run`. */
  log = '';
  private supervisors: ChildProcess[] = [];

  private constructor(
    readonly name: string,
    private readonly shell: { readonly cwd: string; readonly env: NodeJS.ProcessEnv },
    private readonly ports: Readonly<Record<'route' | 'nats' | 'http' | 'guard', number>>,
  ) {}

  static async create(installed: Pick<EmptyFolder, 'env' | 'file'>, name: string, folder = name): Promise<Party> {
    const cwd = installed.file(folder);
    mkdirSync(cwd, { recursive: true });
    const env = { ...installed.env, HOME: cwd, CONCORDAT_URL: '', CONCORDAT_CONTEXT: join(cwd, 'context.json') };
    const ports = {
      route: await freePort(),
      nats: await freePort(),
      http: await freePort(),
      guard: await freePortRange(4),
    };
    return new Party(name, { cwd, env }, ports);
  }

  /** Founds and starts a swarm of alpha, beta, gamma and delta, without guards. */
  static async found(installed: Pick<EmptyFolder, 'env' | 'file'>, flags: string): Promise<Party[]> {
    const parties = await Promise.all(['alpha', 'beta', 'gamma', 'delta'].map((name) => Party.create(installed, name)));
    await Promise.all(parties.map((party) => party.init('concordat party init name --host host --no-guards')));
    for (const party of parties) {
      for (const other of parties) if (other !== party) party.receive(other);
      await party.run(`concordat party found --swarm prod ${flags} *.party.json`);
    }
    for (const party of parties) party.start('concordat run');
    await until('the swarm runs', () => parties[0]?.run('concordat state put k v')).catch(async (thrown: unknown) => {
      await Promise.all(parties.map((party) => party.stop()));
      throw thrown;
    });
    return parties;
  }

  file(name: string): string {
    return join(this.shell.cwd, name);
  }

  read(name: string): string {
    return readFileSync(this.file(name), 'utf8');
  }

  receive(from: Party, name = `${from.name}.party.json`): void {
    copyFileSync(from.file(name), this.file(name));
  }

  attempt(...lines: readonly string[]): Promise<Ended> {
    return new Promise((done) => {
      const child = execFile('bash', ['-ec', lines.join('\n')], this.shell, (_, out, err) =>
        done({ exitCode: child.exitCode, out, err }),
      );
    });
  }

  /** Runs shell lines, and returns their output. Rejects if one fails. */
  async run(...lines: readonly string[]): Promise<string> {
    const { exitCode, out, err } = await this.attempt(...lines);
    if (exitCode === 0) return out;
    throw new Error(`${this.name}: ${lines.join('; ')}: exit code ${String(exitCode)}\n${out}${err}`);
  }

  /** Runs the guide's `party init` line with this party's name, on loopback. */
  init(line: string, more = ''): Promise<string> {
    const { route, nats, http, guard } = this.ports;
    const own = line.replace(/\w+ --host \S+/, `${this.name} --host 127.0.0.1 --listen 127.0.0.1`);
    return this.run(`${own} --route-port ${route} --nats-port ${nats} --port ${http} --guards-port ${guard} ${more}`);
  }

  start(line: string): void {
    const child = spawn('bash', ['-c', `exec ${line}`], { ...this.shell, stdio: ['ignore', 'pipe', 'pipe'] });
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => (this.log += text));
    this.supervisors.push(child);
  }

  /** Sends a signal to `concordat run` and to all its services. */
  signal(signal: NodeJS.Signals): void {
    const started = [...this.log.matchAll(/^started (\S+) \(pid (\d+)\)/gm)];
    for (const child of this.supervisors) child.kill(signal);
    for (const pid of new Map(started.map(([, name, pid]) => [name, Number(pid)])).values()) process.kill(pid, signal);
  }

  async stop(): Promise<void> {
    const running = this.supervisors.splice(0).filter((child) => child.kill('SIGTERM'));
    await Promise.all(running.map((child) => once(child, 'close')));
  }

  /** Runs `action`, and waits until the party logs the pattern anew. */
  async logs(pattern: RegExp, action: () => unknown): Promise<void> {
    const from = this.log.length;
    await action();
    await until(`${this.name} logs ${String(pattern)}`, () => pattern.test(this.log.slice(from)));
  }

  /** Edits the configuration of the party's NATS server, and waits until the server has loaded it. */
  editBroker(find: string, replacement: string): Promise<void> {
    const file = 'broker/nats-server.conf';
    return this.logs(/Server is ready|Reloaded server configuration/, () =>
      writeFileSync(this.file(file), this.read(file).replace(find, replacement)),
    );
  }

  /** Calls the party's member over HTTPS. */
  call(path: string, body?: object, token = this.read('admin/token')): Promise<Record<string, unknown>> {
    return this.callAt(this.ports.http, path, body, token);
  }

  /** Reads from one of the party's guards over HTTPS. */
  callGuard(guard: string, path: string, token: string): Promise<Record<string, unknown>> {
    const port = /^HTTP_PORT=(\d+)/m.exec(this.read(`${guard}/settings.env`))?.[1];
    return this.callAt(Number(port), path, undefined, token);
  }

  private callAt(
    port: number,
    path: string,
    body: object | undefined,
    token: string,
  ): Promise<Record<string, unknown>> {
    const headers = { authorization: `Bearer ${token.trim()}`, 'content-type': 'application/json' };
    const how = { method: body ? 'POST' : 'GET', ca: this.read('ca.pem'), signal: AbortSignal.timeout(60_000) };
    return new Promise((done, fail) => {
      request(`https://127.0.0.1:${port}/api/v1/${path}`, { ...how, headers, agent: false }, (response) =>
        done(json(response) as Promise<Record<string, unknown>>),
      )
        .on('error', fail)
        .end(JSON.stringify(body));
    });
  }

  /** Connects to the party's NATS server with the nkey in a file, or without credentials. */
  connect(nkeyFile?: string): Promise<NatsConnection> {
    const authenticator =
      nkeyFile === undefined ? [] : nkeyAuthenticator(Buffer.from(readFileSync(nkeyFile, 'utf8').trim()));
    const tls = { ca: this.read('ca.pem') };
    return connect({ servers: `127.0.0.1:${this.ports.nats}`, authenticator, tls, reconnect: false });
  }
}
