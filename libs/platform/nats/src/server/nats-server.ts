import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createConnection } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { settledWithin, withDeadline } from '../deadline';

/** The reason why a nats-server did not start. */
export type NatsServerFailure = 'port_in_use' | 'exited' | 'timeout';

/** Thrown if a nats-server does not start. The message ends with the server's last log lines. */
export class NatsServerError extends Error {
  override readonly name = 'NatsServerError';

  constructor(
    readonly code: NatsServerFailure,
    message: string,
  ) {
    super(message);
  }
}

/** Options of startNatsServer. */
export interface NatsServerOptions {
  /** Path of the binary; see findNatsServer. */
  readonly binary: string;
  /** The client port. The default, 'free', selects an unused port. */
  readonly port?: number | 'free';
  /** The storage directory for JetStream. Without it, JetStream is disabled. */
  readonly storeDir?: string;
  /** The maximum message size. The default is the server's default, 1 MiB. */
  readonly maxPayloadBytes?: number;
  /**
   * Additional lines for the configuration file, such as authorization, TLS or a monitoring port. Do not set a log
   * file, because the log is read from stderr.
   */
  readonly config?: string;
  /** How long to wait until the server accepts connections. The default is 10000, and Infinity sets no limit. */
  readonly startTimeoutMs?: number;
  /** Cancels the start, and kills the process. It has no effect on a server that has started. */
  readonly signal?: AbortSignal;
  /** Called when the process exists, before it accepts connections. */
  readonly onSpawn?: (pid: number, exited: Promise<void>) => void;
  /** Called for every line that the server logs. */
  readonly onLog?: (line: string) => void;
}

/** A running nats-server on 127.0.0.1. */
export interface NatsServer {
  readonly url: string;
  readonly port: number;
  readonly pid: number;
  /** Resolves when the process has ended, for whatever reason. */
  readonly exited: Promise<void>;
  /** Sends `signal` (by default SIGTERM) and waits until the process exits. Sends SIGKILL after five seconds. */
  stop(signal?: NodeJS.Signals): Promise<void>;
}

const LINES_KEPT = 20;
const STOP_TIMEOUT_MS = 5_000;
const LISTENING = /Listening for client connections on .*:(\d+)\s*$/;

function configText(options: NatsServerOptions): string {
  const { port = 'free', storeDir, maxPayloadBytes, config } = options;
  const lines = ['host: "127.0.0.1"', `port: ${port === 'free' ? -1 : port}`];
  if (maxPayloadBytes !== undefined) lines.push(`max_payload: ${maxPayloadBytes}`);
  if (storeDir !== undefined) lines.push(`jetstream { store_dir: ${JSON.stringify(storeDir)} }`);
  if (config !== undefined) lines.push(config);
  return `${lines.join('\n')}\n`;
}

/** Resolves with the port once the server logs that it is listening. Rejects if the server exits first. */
function listeningPort(
  child: ChildProcess,
  exited: Promise<void>,
  lines: string[],
  options: NatsServerOptions,
): Promise<number> {
  return new Promise((resolve, reject) => {
    let rest = '';
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      const parts = (rest + text).split('\n');
      rest = parts.pop() ?? '';
      for (const line of parts) {
        lines.push(line);
        if (lines.length > LINES_KEPT) lines.shift();
        options.onLog?.(line);
        const port = LISTENING.exec(line)?.[1];
        if (port !== undefined) resolve(Number(port));
      }
    });
    void exited.then(() => {
      const output = lines.join('\n');
      const inUse = output.includes('address already in use');
      const what = inUse ? `port ${String(options.port)} is in use` : 'nats-server exited during startup';
      reject(new NatsServerError(inUse ? 'port_in_use' : 'exited', `${what}: ${output}`));
    });
  });
}

/** Resolves when the server greets a client. */
function greeting(port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = createConnection(port, '127.0.0.1');
    socket.once('data', () => {
      socket.destroy();
      resolve();
    });
    socket.once('error', reject);
    socket.once('end', () => reject(new Error('closed without a greeting')));
  });
}

/**
 * Starts a nats-server on 127.0.0.1 and waits until it accepts clients. The server ends on `stop()` or when this
 * process exits normally. It keeps running if a signal kills this process, so signal handlers must call `stop()`.
 * Rejects with a NatsServerError.
 */
export async function startNatsServer(options: NatsServerOptions): Promise<NatsServer> {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-nats-'));
  const configFile = join(folder, 'nats-server.conf');
  writeFileSync(configFile, configText(options), { mode: 0o600 });
  let child: ChildProcess;
  try {
    child = spawn(options.binary, ['-c', configFile], { stdio: ['ignore', 'ignore', 'pipe'] });
  } catch (error) {
    rmSync(folder, { recursive: true, force: true });
    const advice = 'set NATS_SERVER_BIN to the binary of nats-server for this system';
    throw new NatsServerError('exited', `${options.binary} cannot be run (${(error as Error).message}): ${advice}`);
  }
  const lines: string[] = [];
  const kill = (): boolean => child.kill('SIGKILL');
  process.once('exit', kill);
  const exited = new Promise<void>((resolve) => {
    child.once('error', (error) => lines.push(error.message));
    child.once('close', () => {
      process.removeListener('exit', kill);
      rmSync(folder, { recursive: true, force: true });
      resolve();
    });
  });
  const stop = async (signal: NodeJS.Signals = 'SIGTERM'): Promise<void> => {
    child.kill(signal);
    if (await settledWithin(exited, STOP_TIMEOUT_MS)) return;
    kill();
    await exited;
  };
  const timeoutMs = options.startTimeoutMs ?? 10_000;
  const late = (): Error =>
    new NatsServerError('timeout', `nats-server not ready in ${timeoutMs} ms: ${lines.join('\n')}`);
  options.signal?.addEventListener('abort', kill);
  try {
    if (child.pid !== undefined) options.onSpawn?.(child.pid, exited);
    const ready = listeningPort(child, exited, lines, options).then(async (port) => greeting(port).then(() => port));
    const port = await (timeoutMs === Infinity ? ready : withDeadline(ready, timeoutMs, late));
    return { url: `nats://127.0.0.1:${port}`, port, pid: child.pid ?? 0, exited, stop };
  } catch (error) {
    await stop('SIGKILL');
    throw error;
  } finally {
    options.signal?.removeEventListener('abort', kill);
  }
}
