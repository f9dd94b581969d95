import { type ChildProcessByStdio } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type Readable, type Writable } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { stdioUpstream, type Upstream } from '@concordat/agent-tools';
import { cliMain } from '@concordat/tooling';
import { spawn } from 'cross-spawn';
import { notStarted } from '../lock/child';
import { startSupervisor, type Supervisor } from '../lock/supervisor';
import { type Surroundings } from '../output/output';

/** How long the server gets to exit after its input has closed, and again after SIGTERM. */
const GRACE_MS = 1000;

export interface ServerProcess {
  readonly upstream: Upstream;
  /** Returns the exit code or the signal, once the server has exited. */
  readonly status: () => string;
}

/** `spawn` throws some errors and emits others. After either, an open supervisor would keep this process alive. */
async function spawnServer(
  [command = '', ...args]: readonly string[],
  env: Surroundings['env'],
  supervisor: Supervisor,
): Promise<ChildProcessByStdio<Writable, Readable, null>> {
  try {
    const child = spawn(command, args, {
      stdio: ['pipe', 'pipe', 'inherit'],
      env,
      detached: process.platform !== 'win32',
      windowsHide: true,
    });
    if (child.pid !== undefined) supervisor.update({ pid: child.pid });
    await once(child, 'spawn');
    return child;
  } catch (thrown) {
    supervisor.close();
    throw notStarted(command, thrown);
  }
}

/**
 * Starts an MCP server. A supervisor stops the server and its descendants when the proxy ends, also by `kill -9`.
 * Rejects with a CliError if the command cannot start.
 */
export async function startServer(argv: readonly string[], env: Surroundings['env']): Promise<ServerProcess> {
  const mark = `CONCORDAT_HOLD_${randomBytes(8).toString('hex')}`;
  const supervisor = startSupervisor(cliMain);
  supervisor.update({ mark, graceMs: GRACE_MS, killAtMs: Number.MAX_SAFE_INTEGER });
  // A tool may show its environment to the model, so the server does not get the swarm's token or the paths of keys.
  // Windows ignores the case of their names.
  const inherited = Object.entries(env).filter(([name]) => !/^CONCORDAT_(?!HOLD_)/i.test(name));
  const child = await spawnServer(argv, { ...Object.fromEntries(inherited), [mark]: '1' }, supervisor);
  // A descendant could otherwise keep the output open, and hide that the server has exited.
  const exited = once(child, 'exit').then(() => supervisor.close());
  const close = async (): Promise<void> => {
    child.stdin.end();
    await Promise.race([exited, pause(GRACE_MS, undefined, { ref: false })]);
    supervisor.close();
    await supervisor.outcome;
    child.kill('SIGKILL');
    await exited;
    child.stdout.destroy();
  };
  return {
    upstream: stdioUpstream(child.stdin, child.stdout, close),
    status: () => child.signalCode ?? `exit code ${String(child.exitCode)}`,
  };
}
