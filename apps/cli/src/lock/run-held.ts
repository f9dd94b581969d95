import { now } from '@concordat/client/internal';
import { cellText, CliError, EXIT, type ExitCode } from '@concordat/tooling';
import { type Surroundings } from '../output/output';
import { newProcessMarks, startCommand } from './child';
import { machineMs } from './process-tree';
import { type SupervisorUpdate, type Supervisor } from './supervisor';

/** A lock that this process holds. */
export interface Hold {
  readonly name: string;
  readonly fence: number;
  readonly lease: number;
  readonly ttlMs: number;
  /** Aborts when the lease is lost. */
  readonly signal: AbortSignal;
  /** Returns the milliseconds for which the lease is certain to remain valid on all honest members. */
  readonly leftMs: () => number;
}

const GRACE_MS_MAX = 5_000;
/**
 * The maximum safety margin between killing the command and the expiry of the lease. The margin is needed because the
 * supervisor's timer may fire late, and finding the command's processes takes time.
 */
const MARGIN_MS_MAX = 500;
const UPDATE_INTERVAL_MS_MAX = 1_000;

/** Returns the times at which the command receives SIGTERM and SIGKILL unless the lease is renewed. */
export function deadlines(
  { ttlMs, leftMs, signal }: Pick<Hold, 'ttlMs' | 'leftMs' | 'signal'>,
  nowMs = machineMs(),
): Required<Pick<SupervisorUpdate, 'termAtMs' | 'killAtMs' | 'graceMs' | 'computedAt'>> {
  const computedAt = { machineMs: nowMs, wallMs: now().wallMs };
  const killAtMs = nowMs + (signal.aborted ? 0 : leftMs()) - Math.min(ttlMs / 20, MARGIN_MS_MAX);
  const graceMs = Math.min(ttlMs / 5, GRACE_MS_MAX);
  return { termAtMs: killAtMs - graceMs, killAtMs, graceMs, computedAt };
}

const lost = ({ name }: Hold, what: string): CliError =>
  new CliError(EXIT.lockLost, 'LOCK_LOST', `the lease of the lock "${cellText(name)}" ${what}.`);

interface DeadlineUpdates {
  /**
   * Returns true if the lease was lost before its last deadline, for example while the machine was suspended. The
   * command can then exit without the lock before the supervisor acts.
   */
  readonly isLostEarly: () => boolean;
  readonly stopSending: () => void;
}

/** Sends new deadlines to the supervisor periodically, and immediately when the lease is lost. */
function keepSendingDeadlines(hold: Hold, supervisor: Supervisor): DeadlineUpdates {
  let heldUntilMs = 0;
  const sendDeadlines = (): void => {
    const update = deadlines(hold);
    if (hold.leftMs() > 0) heldUntilMs = update.killAtMs;
    supervisor.update(update);
  };
  const timer = setInterval(sendDeadlines, Math.min(hold.ttlMs / 20, UPDATE_INTERVAL_MS_MAX));
  hold.signal.addEventListener('abort', sendDeadlines);
  sendDeadlines();
  return {
    isLostEarly: () => hold.leftMs() === 0 && machineMs() < heldUntilMs,
    stopSending: () => {
      clearInterval(timer);
      hold.signal.removeEventListener('abort', sendDeadlines);
    },
  };
}

/**
 * Runs a command, and stops it if the lock is lost. Resolves with the command's exit code when the lock can be
 * released. Rejects with a CliError if the command cannot start or the lock is lost.
 */
export async function runHeld(
  hold: Hold,
  argv: readonly string[],
  supervisor: Supervisor,
  inherited: Surroundings['env'],
): Promise<ExitCode> {
  if (deadlines(hold).termAtMs <= machineMs())
    throw lost(hold, 'expired before the command started: try a longer --ttl');
  const marks = newProcessMarks();
  const lockVariables = { FENCE: String(hold.fence), CONCORDAT_LOCK: hold.name, CONCORDAT_LEASE: String(hold.lease) };
  supervisor.update({ ...marks, ...deadlines(hold) });
  const { isLostEarly, stopSending } = keepSendingDeadlines(hold, supervisor);
  const {
    pid,
    family: tree,
    exit,
    stopForwarding,
  } = await startCommand(argv, { ...inherited, ...lockVariables }, marks).catch((thrown: unknown) => {
    stopSending();
    throw thrown;
  });
  supervisor.update({ pid });
  const endTree = (): Promise<boolean> => {
    const latestMs = machineMs() + deadlines(hold).graceMs;
    return tree.end(() => Math.min(latestMs, deadlines(hold).killAtMs));
  };
  try {
    // The supervisor can exit while the command still runs, in two cases. First, the supervisor may be killed. Second,
    // this process may have been suspended before it started the command. The supervisor's deadline then passed while
    // there was no command to stop, and the supervisor exited.
    const first = await Promise.race([exit, supervisor.outcome]);
    if (typeof first === 'string' && (await endTree()))
      throw lost(hold, 'is no longer watched by the supervisor process, so the command was stopped');
    const { exitCode, wasInterrupted } = await exit;
    const wasLost = isLostEarly();
    // If the command was interrupted, stop its remaining children too: they were not meant to outlive it.
    if (wasInterrupted) await endTree();
    supervisor.update(wasLost ? deadlines(hold) : { isDone: true });
    if ((await supervisor.outcome) === 'acted')
      throw lost(hold, 'was revoked or not renewed in time, so the command was stopped');
    if (wasLost) throw lost(hold, 'was revoked or not renewed in time, so the command may have run without the lock');
    return exitCode;
  } finally {
    stopSending();
    stopForwarding();
  }
}
