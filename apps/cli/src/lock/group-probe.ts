import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { constants } from 'node:os';
import { createInterface } from 'node:readline';
import { type Readable, type Writable } from 'node:stream';

/** A copy that a parent such as npm forwards arrives within this time after the group's signal, and counts as the same signal. */
const SAME_SIGNAL_MS = 100;
const ANSWER_MS_MAX = 2_000;
/** On a busy machine this process may handle its own copy that long after the report. An older report is of a signal to the shell alone. */
const REPORT_AGE_MS_MAX = 5_000;

/** Prints the number of each signal, and answers each empty line with one. `read` also fails when a signal interrupts it. */
const scriptFor = (numbers: readonly number[]): string =>
  `trap '' PIPE XFSZ
for n in ${numbers.join(' ')}; do trap "got=1; echo $n" $n; done
while :; do got=; if read -r line; then echo; elif [ -z "$got" ]; then exit; fi; done`;

/**
 * Finds out whether a signal was sent to this process alone or to its whole process group, which Node.js does not report. The probe is an idle
 * shell in the same group: it receives only the signals that were sent to the group.
 */
export class GroupProbe {
  private shell: ChildProcessByStdio<Writable, Readable, null> | undefined;
  private readonly lastSeenMs = new Map<number, number>();
  /** Reports that no signal of this process has been matched with yet. */
  private readonly unmatched = new Set<number>();
  /** One for each question that the shell has not answered yet, oldest first. */
  private readonly waiting: (() => void)[] = [];

  constructor(private readonly signals: readonly NodeJS.Signals[]) {}

  /** Starts the shell. Without one, as on Windows, `wasSentToGroup` resolves with undefined. */
  start(): void {
    const script = scriptFor(this.signals.map((signal) => constants.signals[signal]));
    const shell = spawn('/bin/sh', ['-c', script], { stdio: ['pipe', 'pipe', 'ignore'], env: {} });
    shell.on('error', () => undefined);
    if (shell.pid === undefined) return;
    this.shell = shell;
    shell.stdin.on('error', () => undefined);
    createInterface({ input: shell.stdout }).on('line', (line) => {
      if (line === '') this.waiting.shift()?.();
      else this.record(Number(line));
    });
    shell.once('exit', (_, signal) => {
      if (this.shell !== shell) return;
      this.shell = undefined;
      // The signal came before the shell had set its traps.
      if (signal !== null && this.signals.includes(signal)) {
        this.record(constants.signals[signal]);
        this.start();
      }
      for (const answer of this.waiting.splice(0)) answer();
    });
  }

  /** Call it when the signal arrives. The shell runs its traps before it answers, so its report comes first. */
  async wasSentToGroup(signal: NodeJS.Signals): Promise<boolean | undefined> {
    const { shell } = this;
    if (shell === undefined) return undefined;
    const arrivedMs = performance.now();
    // Ctrl-Z stops the shell too.
    shell.kill('SIGCONT');
    await new Promise<void>((resolve) => {
      this.waiting.push(resolve);
      setTimeout(resolve, ANSWER_MS_MAX).unref();
      shell.stdin.write('\n');
    });
    const number = constants.signals[signal];
    const ageMsMax = this.unmatched.delete(number) ? REPORT_AGE_MS_MAX : SAME_SIGNAL_MS;
    return (this.lastSeenMs.get(number) ?? -Infinity) >= arrivedMs - ageMsMax;
  }

  private record(number: number): void {
    this.lastSeenMs.set(number, performance.now());
    this.unmatched.add(number);
  }

  /** Ends the shell. It also ends by itself when this process dies, because its input closes. */
  stop(): void {
    this.shell?.kill('SIGKILL');
    this.shell = undefined;
  }
}
