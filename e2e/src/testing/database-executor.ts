import { type ChildProcess, type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { delimiter, join } from 'node:path';
import { createInterface } from 'node:readline';
import type { PostgresPython } from './ensured';
import type { SwarmAccess } from './shared-swarm';
import { ROOT } from './swarm';

/**
 * A request to an executor process to make one `withTicket` call. The call's effect runs the SQL `statements`. If
 * `hangs` is set, the effect then reports `hanging` and waits.
 */
export interface Order {
  readonly ticket: number;
  readonly invoice: number;
  readonly statements: readonly string[];
  readonly hangs?: boolean;
  /** A file whose creation ends the hanging. */
  readonly hangsUntil?: string;
  /** Runs the statements on another connection, or in a savepoint that is rolled back after an error. */
  readonly via?: 'another connection' | 'savepoint';
  readonly withoutTransaction?: boolean;
  readonly waitMs?: number;
}

/** An executor's response to an `Order`. The code `GONE` means that the process exited before responding. */
export interface OrderAnswer {
  readonly result?: number;
  readonly repeated?: boolean;
  readonly hanging?: boolean;
  readonly code?: string;
}

/**
 * The executor to start. `driver` names a database driver in the executor's script, and `place` is the database's URL
 * or path.
 */
export interface ExecutorPlan {
  readonly language: 'TypeScript' | 'Python';
  readonly driver: string;
  readonly place: string;
}

/** Starts the script `name` of this directory in the plan's language. `home` is also its working directory. */
export function spawnExecutor(
  name: string,
  swarm: SwarmAccess,
  python: PostgresPython,
  { language, driver, place, home }: ExecutorPlan & { readonly home?: string },
): ChildProcessWithoutNullStreams {
  const { folder } = swarm;
  const servers = swarm.members.map(({ url }) => url);
  const plan = JSON.stringify({ client: join(ROOT, 'dist/client/index.cjs'), servers, folder, driver, place });
  const env = {
    ...process.env,
    ...(home !== undefined && { HOME: home, XDG_STATE_HOME: home }),
    PYTHONPATH: [join(ROOT, 'clients/python'), python.path].filter(Boolean).join(delimiter),
    PYTHONPYCACHEPREFIX: join(folder, 'bytecode'),
    PYTHONDONTWRITEBYTECODE: '',
    LD_LIBRARY_PATH: python.libraries,
  };
  const script = join(__dirname, `${name}.${language === 'Python' ? 'py' : 'cjs'}`);
  const child = spawn(language === 'Python' ? python.command : process.execPath, [script, plan], { env, cwd: home });
  // Ignore write errors, because a test may write to a process that was just killed.
  child.stdin.on('error', () => undefined);
  return child;
}

/** A child process that executes any number of tickets concurrently. */
export class DatabaseExecutor {
  /** Resolves when the process has opened its store, or has exited. */
  readonly ready: Promise<OrderAnswer>;
  private readonly child: ChildProcess;
  private readonly gone: Promise<OrderAnswer>;
  private readonly waiting = new Map<number | undefined, ((answer: OrderAnswer) => void)[]>();

  constructor(swarm: SwarmAccess, python: PostgresPython, plan: ExecutorPlan) {
    const child = spawnExecutor('database-executor', swarm, python, plan);
    this.child = child;
    child.stderr.pipe(process.stderr, { end: false });
    this.gone = once(child, 'close').then(() => ({ code: 'GONE' }));
    this.ready = this.answerFor(undefined);
    createInterface({ input: child.stdout }).on('line', (line) => {
      const { ticket, ...answer } = JSON.parse(line) as OrderAnswer & { ticket?: number };
      this.waiting.get(ticket)?.shift()?.(answer);
    });
  }

  execute(order: Order): Promise<OrderAnswer> {
    this.child.stdin?.write(`${JSON.stringify(order)}\n`);
    return this.answerFor(order.ticket);
  }

  async kill(): Promise<void> {
    this.child.kill('SIGKILL');
    await this.gone;
  }

  /** Resolves with the next response for the ticket. */
  answerFor(ticket: number | undefined): Promise<OrderAnswer> {
    const earlier = this.waiting.get(ticket) ?? [];
    const answer = new Promise<OrderAnswer>((resolve) => this.waiting.set(ticket, [...earlier, resolve]));
    return Promise.race([answer, this.gone]);
  }
}
