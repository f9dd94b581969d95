import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';

/** One run of an agent whose only tool pays invoices. The tool throws for invoice 500. */
export interface Script {
  /** The kind of the tickets, which also names the run's files. */
  readonly kind: string;
  /** The inputs of the model's tool calls. The calls of one turn are parallel. */
  readonly turns: readonly (readonly object[])[];
  /** Derives the idempotency key from the invoice. */
  readonly isKeyed?: boolean;
  /** Omits the checkpointer, or passes `pause: false`. */
  readonly cannotPause?: boolean;
  /** The model makes only the first turn's calls at each start, always with this id. The report has the last result. */
  readonly callId?: string;
  /** Names the thread and the saved state. The tool reads it from the context, which also has a new token each time. */
  readonly user?: string;
  /** Passes the option `conversation`, which reads this value from the context, and ignores the user. */
  readonly team?: string;
  /** Passes the option `storedResult`, which keeps only the first word. */
  readonly storesFirstWord?: boolean;
  /** Adds the current time and a random id to the schema as defaults. The tool then returns its input. */
  readonly hasDefaults?: boolean;
  /** Uses `kind` as the tool's name, and omits the option. */
  readonly hasDefaultKind?: boolean;
  /** A directory, or the URL of a PostgreSQL database. */
  readonly store?: string;
}

/** `resume` waits for the votes until the run ends. `approve` uses only the framework's own approval. */
export type Action = 'start' | 'resume' | 'approve';

export interface Report {
  /** The tool results that the model received, if the run has ended. */
  readonly told?: readonly string[];
  readonly isPaused?: true;
  readonly error?: string;
}

/** The agents do not inherit the environment. With a developer's API keys, the frameworks would upload traces. */
export const ENV = { HOME: process.env['HOME'], LANGSMITH_TRACING: 'false', OPENAI_AGENTS_DISABLE_TRACING: '1' };

/** A running agent.mjs or agent.py. */
export class AgentProcess {
  private readonly child: ChildProcessWithoutNullStreams;
  private readonly lines: AsyncIterator<string>;
  private readonly closed: Promise<unknown>;
  /** The agent's standard error. */
  errors = '';

  constructor(command: string, args: readonly string[], cwd: string) {
    this.child = spawn(command, args, { cwd, env: ENV });
    this.closed = once(this.child, 'close');
    this.child.stderr.on('data', (chunk: Buffer) => (this.errors += chunk.toString()));
    this.lines = createInterface({ input: this.child.stdout })[Symbol.asyncIterator]();
  }

  async step(script: Script, action: Action, waitMs?: number): Promise<Report> {
    this.child.stdin.write(`${JSON.stringify({ ...script, action, waitMs })}\n`);
    const line = await this.lines.next();
    if (line.done !== true) return JSON.parse(line.value) as Report;
    await this.closed;
    return { error: `the agent has exited: ${this.errors}` };
  }

  async kill(): Promise<void> {
    this.child.kill('SIGKILL');
    await this.closed;
  }
}
