import { type CommandProcess, type ProcessEnd } from './command-process';
import { type Family, send } from './family';
import { GroupProbe } from './group-probe';
import { processTable, terminalPlace } from './process-table';
import { FATAL_SIGNALS, inheritance, noteSignal } from './wrapper-process';

const FORWARDED: readonly NodeJS.Signals[] = [...FATAL_SIGNALS, 'SIGWINCH'];
/** A terminal sends these to its whole foreground group. */
const OF_TERMINAL: readonly NodeJS.Signals[] = ['SIGINT', 'SIGQUIT', 'SIGWINCH'];
const ENDING: readonly NodeJS.Signals[] = ['SIGINT', 'SIGQUIT', 'SIGTERM'];

/**
 * Has each signal reach the processes that it would reach without this wrapper, once. A signal for this process goes to the command alone. A
 * signal for the process group has reached the command already, and many programs take a second one for "do not clean up".
 */
export class SignalForwarder {
  private readonly probe = new GroupProbe(FORWARDED);
  private readonly received = new Set<NodeJS.Signals>();
  /** Signals that arrived while the command was starting. */
  private readonly early = new Set<NodeJS.Signals>();
  private pid: number | undefined;
  private family: Family | undefined;
  private hasEnded = false;

  /** Listens from now on. Create it before the command starts. */
  constructor() {
    for (const signal of FORWARDED) process.on(signal, this.onSignal);
  }

  /** The probe starts after the command, so every signal that it reports has reached the command too. */
  forwardTo({ pid, ended }: CommandProcess, family: Family): void {
    this.pid = pid;
    this.family = family;
    void ended.then(() => (this.hasEnded = true));
    this.probe.start();
    for (const signal of this.early) send(pid, signal);
  }

  /** Whether a signal has ended the command early. SIGHUP often asks for a reload, so it counts only if the command has failed. */
  hasInterrupted({ exitCode, isBySignal }: ProcessEnd): boolean {
    const isAskedToEnd = ENDING.some((signal) => this.received.has(signal));
    return isBySignal || isAskedToEnd || (this.received.has('SIGHUP') && exitCode !== 0);
  }

  stop(): void {
    for (const signal of FORWARDED) process.removeListener(signal, this.onSignal);
    this.probe.stop();
  }

  private readonly onSignal = (signal: NodeJS.Signals): void => {
    if (FATAL_SIGNALS.includes(signal)) noteSignal(signal);
    if (!inheritance().ignored.includes(signal)) this.received.add(signal);
    if (this.pid === undefined) this.early.add(signal);
    else void this.forward(signal, this.pid);
  };

  private async forward(signal: NodeJS.Signals, pid: number): Promise<void> {
    const isForGroup =
      (await this.probe.wasSentToGroup(signal)) ?? (OF_TERMINAL.includes(signal) && terminalPlace() === 'foreground');
    if (this.hasEnded) return;
    if (!isForGroup && FATAL_SIGNALS.includes(signal)) this.family?.remember();
    if (!isForGroup) send(pid, signal);
    // A command that leads a group of its own has missed the group's signal.
    else if (processTable()?.some((each) => each.pid === pid && each.group === pid) === true) send(-pid, signal);
  }
}
