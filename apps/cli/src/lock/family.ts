import { setTimeout as pause } from 'node:timers/promises';
import { hasVariable, processTable } from './process-table';

const STEP_MS = 25;
/** A process may start another one between a look at the table and its own end. */
const KILL_ROUNDS_MAX = 20;

/** Milliseconds by a clock that nobody sets, and that all processes of a machine share. */
export const machineMs = (): number => Number(process.hrtime.bigint()) / 1e6;

/** False where nobody got it. A negative `pid` is a group. */
export function send(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(pid, signal);
  } catch {
    return false;
  }
}

/**
 * A command and all that it started. A process group alone would not do: a command that shares the terminal has none of its own, and children
 * may leave theirs. A child whose parent has ended is known by a variable that it inherited.
 */
export class Family {
  private known: ReadonlySet<number>;

  constructor(
    private readonly mark: string,
    /** The command. Undefined while it may not have been started. */
    private readonly root?: number,
  ) {
    this.known = new Set(root === undefined ? [] : [root]);
  }

  /** Those that run now. */
  members(): number[] {
    const table = processTable();
    if (table === undefined) return [...this.known].filter((pid) => send(pid, 0));
    const heads = table.filter(
      ({ pid, group }) => this.known.has(pid) || group === this.root || hasVariable(pid, this.mark),
    );
    const found = new Set(heads.map(({ pid }) => pid));
    for (const member of found) for (const { pid, parent } of table) if (parent === member) found.add(pid);
    this.known = found;
    return [...found];
  }

  /** Asks all to end, and kills those that still run at `killAtMs` of `machineMs`. False when none ran. */
  async end(killAtMs: () => number): Promise<boolean> {
    if (!this.tell('SIGTERM')) return false;
    while (machineMs() < killAtMs() && this.members().length > 0)
      await pause(Math.max(0, Math.min(STEP_MS, killAtMs() - machineMs())));
    for (let round = 0; round < KILL_ROUNDS_MAX && this.tell('SIGKILL'); round++) await pause(1);
    return true;
  }

  private tell(signal: NodeJS.Signals): boolean {
    const members = this.members();
    for (const pid of members) send(pid, signal);
    return members.length > 0;
  }
}
