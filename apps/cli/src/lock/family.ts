import { setTimeout as pause } from 'node:timers/promises';
import { descriptorTarget } from './descriptors';
import { hasVariable, type Process, processTable, startTimeOf } from './process-table';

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

/** How a descendant of a command is recognized after its parent has ended. */
export interface Kinship {
  /** The name of a variable that the command inherits. */
  readonly mark: string;
  /** A descriptor that the command inherits, of a file named `mark`. It outlasts `env -i`. */
  readonly markDescriptor?: number;
  /** The process group, if the wrapper leads it. `outsiders` were in it before the command started, such as the rest of a pipeline. */
  readonly sharedGroup?: { readonly id: number; readonly outsiders: readonly number[] };
}

/** A command and all that it started. A process group alone would not do: the command shares its caller's, and children may leave theirs. */
export class Family {
  private known: ReadonlySet<number>;
  /** The start times of the members that `remember` saw, by process id. */
  private remembered: ReadonlyMap<number, string | undefined> = new Map();

  constructor(
    private readonly kinship: Kinship,
    /** The command. Undefined while it may not have been started. */
    private readonly root?: number,
  ) {
    this.known = new Set(root === undefined ? [] : [root]);
  }

  /** Those that run now. */
  members(): number[] {
    const found = this.find();
    this.known = new Set(found);
    return found;
  }

  /** Call it before a signal that may end the command. A child without marks cannot be found once its parent has ended. */
  remember(): void {
    this.remembered = new Map(this.find().map((pid) => [pid, startTimeOf(pid)]));
  }

  /** Asks all to end, and kills those that still run at `killAtMs` of `machineMs`. False when none ran. */
  async end(killAtMs: () => number): Promise<boolean> {
    if (!this.tell('SIGTERM')) return false;
    while (machineMs() < killAtMs() && this.members().length > 0)
      await pause(Math.max(0, Math.min(STEP_MS, killAtMs() - machineMs())));
    for (let round = 0; round < KILL_ROUNDS_MAX && this.tell('SIGKILL'); round++) await pause(1);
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

  /** The command may run on for long after a signal, and another process may get a remembered id. */
  private isKnown({ pid }: Process): boolean {
    const startTime = this.remembered.get(pid);
    return this.known.has(pid) || (startTime !== undefined && startTime === startTimeOf(pid));
  }

  private isMarked({ pid }: Process): boolean {
    const { mark, markDescriptor } = this.kinship;
    if (hasVariable(pid, mark)) return true;
    return markDescriptor !== undefined && descriptorTarget(pid, markDescriptor)?.includes(mark) === true;
  }

  /** Whether a process has joined the wrapper's group since the command started, and has lost its parent. */
  private isOrphan({ pid, parent, group }: Process, table: readonly Process[]): boolean {
    const { sharedGroup } = this.kinship;
    if (group !== sharedGroup?.id || sharedGroup.outsiders.includes(pid)) return false;
    return !table.some((each) => each.pid === parent && each.group === group);
  }

  private tell(signal: NodeJS.Signals): boolean {
    const members = this.members();
    for (const pid of members) send(pid, signal);
    return members.length > 0;
  }
}
