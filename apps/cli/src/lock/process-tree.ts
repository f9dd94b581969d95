import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { descriptorTarget } from './descriptors';
import { hasVariable, type Process, processTable, startTimeOf } from './process-table';

const STEP_MS = 25;
/**
 * Maximum number of SIGKILL rounds. One round may not suffice, because a process can fork after the process table was
 * read.
 */
const KILL_ROUNDS_MAX = 20;

/** Returns the time in milliseconds from a monotonic clock that all processes on this machine share. */
export const machineMs = (): number => Number(process.hrtime.bigint()) / 1e6;

/** Sends a signal, and returns false if no process received it. A negative `pid` addresses a process group. */
export function send(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(pid, signal);
  } catch {
    return false;
  }
}

/** Kills a process with its descendants. A signal would end only the cmd.exe that runs a batch file such as `npx`. */
function killWindowsTree(pid: number): void {
  const taskkill = join(process.env['SystemRoot'] ?? 'C:\\Windows', 'System32', 'taskkill.exe');
  spawnSync(taskkill, ['/pid', String(pid), '/t', '/f'], { stdio: 'ignore', windowsHide: true });
}

/** The markers by which a command's descendant processes can be found, even after their parent has exited. */
export interface ProcessMarks {
  /** The name of an environment variable that the command inherits. */
  readonly mark: string;
  /** An inherited file descriptor for a file named `mark`. Unlike the environment variable, it survives `env -i`. */
  readonly markDescriptor?: number;
  /**
   * The process group that the wrapper process (`lock` or `ticket run`) shares with the command. Set only if the
   * wrapper leads that group. `outsiders` lists the processes that were in the group before the command started, such
   * as the other commands of a pipeline.
   */
  readonly sharedGroup?: { readonly id: number; readonly outsiders: readonly number[] };
}

/**
 * A command and all its descendants. A process group cannot identify them: the command shares its caller's group, and
 * children may move to another group.
 */
export class ProcessTree {
  private known: ReadonlySet<number>;
  /** The start times of the processes that `remember` found, by process id. */
  private remembered: ReadonlyMap<number, string | undefined> = new Map();

  constructor(
    private readonly marks: ProcessMarks,
    /** The command's process id. Undefined until the command is known to have started. */
    private readonly root?: number,
  ) {
    this.known = new Set(root === undefined ? [] : [root]);
  }

  /** Returns the ids of the processes in this tree that are running now. */
  members(): number[] {
    const found = this.find();
    this.known = new Set(found);
    return found;
  }

  /**
   * Records the command's current descendants. Call it before sending a signal that may end the command. A child that
   * has dropped the inherited markers can be found only through its parent, so it would be lost when the parent exits.
   */
  remember(): void {
    this.remembered = new Map(this.find().map((pid) => [pid, startTimeOf(pid)]));
  }

  /**
   * Sends SIGTERM to all processes, and SIGKILL to those that still run at `killAtMs` (on the `machineMs` clock).
   * Returns false if no process was running.
   */
  async end(killAtMs: () => number): Promise<boolean> {
    if (!this.signalAll('SIGTERM')) return false;
    while (machineMs() < killAtMs() && this.members().length > 0)
      await pause(Math.max(0, Math.min(STEP_MS, killAtMs() - machineMs())));
    for (let round = 0; round < KILL_ROUNDS_MAX && this.signalAll('SIGKILL'); round++) await pause(1);
    return true;
  }

  private find(): number[] {
    const table = processTable();
    if (table === undefined) return [...this.known].filter((pid) => send(pid, 0));
    const heads = table.filter(
      (each) => this.isKnown(each) || each.group === this.root || this.isMarked(each) || this.isOrphan(each, table),
    );
    const found = new Set(heads.map(({ pid }) => pid));
    for (const member of found) for (const { pid, parent } of table) if (parent === member) found.add(pid);
    return [...found];
  }

  /**
   * Returns true if the process was found earlier. For a process that `remember` recorded, also compares the start
   * time, because the system may have reused the process id since then.
   */
  private isKnown({ pid }: Process): boolean {
    const startTime = this.remembered.get(pid);
    return this.known.has(pid) || (startTime !== undefined && startTime === startTimeOf(pid));
  }

  private isMarked({ pid }: Process): boolean {
    const { mark, markDescriptor } = this.marks;
    if (hasVariable(pid, mark)) return true;
    return markDescriptor !== undefined && descriptorTarget(pid, markDescriptor)?.includes(mark) === true;
  }

  /**
   * Returns true if a process joined the wrapper's group after the command started, and its parent is no longer in that
   * group.
   */
  private isOrphan({ pid, parent, group }: Process, table: readonly Process[]): boolean {
    const { sharedGroup } = this.marks;
    if (group !== sharedGroup?.id || sharedGroup.outsiders.includes(pid)) return false;
    return !table.some((each) => each.pid === parent && each.group === group);
  }

  private signalAll(signal: NodeJS.Signals): boolean {
    const members = this.members();
    if (process.platform === 'win32') members.forEach(killWindowsTree);
    for (const pid of members) send(pid, signal);
    return members.length > 0;
  }
}
