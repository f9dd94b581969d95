import { mkdirSync, readFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { until } from '@concordat/until';
import { Provisioned } from './provisioned';
import { freePort } from './free-port';
import { MemberProcess, ROOT } from './swarm';

const MEMBERS = ['node-0', 'node-1', 'node-2', 'node-3'];
const GUARDS = ['orchestrator', 'security-monitor', 'validator', 'memory-logger'];

/** The options of an HTTPS request. */
export interface Asked {
  readonly method?: 'GET' | 'POST';
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

/**
 * Four members and all guards, configured by `concordat setup provision`. The broker authenticates every process, and
 * all connections use TLS.
 */
export class LockedSwarm {
  private readonly running = new Map<string, MemberProcess>();

  private constructor(readonly provisioned: Provisioned) {}

  /** Starts all processes and waits until they are ready. The settings in `more` apply to every process. */
  static async start(more: Readonly<Record<string, string>> = {}): Promise<LockedSwarm> {
    const swarm = new LockedSwarm(await Provisioned.start(MEMBERS.length));
    try {
      for (const name of MEMBERS) await swarm.run(name, 'consensus-node', more);
      // Start the guards after the members. If all start together, they compete for CPU and time out connecting to the
      // broker.
      await swarm.ready();
      for (const name of GUARDS) await swarm.run(name, name, more);
      await swarm.ready();
    } catch (error) {
      await swarm.stop();
      throw error;
    }
    return swarm;
  }

  get processes(): readonly MemberProcess[] {
    return [...this.running.values()];
  }

  /** The path of the CA certificate that signed all TLS certificates. */
  get authority(): string {
    return this.provisioned.file('client', 'ca.pem');
  }

  /** Returns the URL of a process's API. */
  urlOf(name: string): string {
    const found = this.running.get(name);
    if (found === undefined) throw new RangeError(`no ${name}`);
    return found.url;
  }

  /** Sends an HTTPS request to a process, and returns the response's status and body. */
  ask(
    name: string,
    path: string,
    { body, ...options }: Asked = {},
  ): Promise<{ readonly status: number; readonly text: string }> {
    const ca = readFileSync(this.authority);
    return new Promise((done, fail) => {
      const asking = request(`${this.urlOf(name)}${path}`, { ...options, ca, agent: false }, (answer) => {
        let text = '';
        answer.setEncoding('utf8').on('data', (part: string) => (text += part));
        answer.on('end', () => done({ status: answer.statusCode ?? 0, text }));
      });
      asking.on('error', fail).end(body);
    });
  }

  /** Waits until `/readyz` of every process returns the given status. */
  async ready(status: 200 | 503 = 200): Promise<void> {
    const prints = ({ name }: MemberProcess): Promise<true> =>
      until(`/readyz of ${name} says ${status}`, async () => (await this.ask(name, '/readyz')).status === status);
    try {
      await Promise.all(this.processes.map(prints));
    } catch (error) {
      const logs = this.processes.map((running) => `${running.name}: ${running.log().slice(-1_000)}`);
      throw new Error(logs.join('\n'), { cause: error });
    }
  }

  async stop(): Promise<void> {
    await Promise.all(this.processes.map((running) => running.end('SIGKILL')));
    await this.provisioned.stop();
  }

  private async run(name: string, app: string, more: Readonly<Record<string, string>>): Promise<void> {
    const port = await freePort();
    const folder = join(this.provisioned.folder, 'data', name);
    mkdirSync(folder, { recursive: true });
    const environment = {
      ...this.provisioned.settings(name),
      ...{ NODE_ID: name, HTTP_PORT: String(port), DECISION_STREAM_BYTES: String(16 * 1024 * 1024) },
      ...more,
    };
    const program = join(ROOT, 'dist/apps', app, 'main.cjs');
    const made = new MemberProcess(name, `https://127.0.0.1:${String(port)}`, folder, environment, program);
    this.running.set(name, made);
    made.start();
  }
}
