import { errorMessage } from '@concordat/protocol';

/** A grace period after a stop signal, during which the service keeps serving so that load balancers can notice. */
interface StopNotice {
  /** The length of the grace period. 0 means that the service stops immediately. */
  readonly delayMs: number;
  /** Makes the service report that it is no longer ready. */
  give(): void;
}

/** A running service. */
export interface Running {
  readonly notice: StopNotice;
  /** The additional time that the service may take to drain when it stops, in milliseconds. */
  readonly drainMs: number;
  /** Stops accepting work, finishes the work in progress, and closes all resources. Rejects with the first failure. */
  stop(): Promise<void>;
}

/** The exit codes of the process. */
const EXIT = { stopped: 0, failed: 1, refused: 2 } as const;
const STOP_TIMEOUT_MS = 1_900;

/**
 * Runs one service as this process, until SIGTERM or SIGINT. SIGINT (Ctrl-C) or a second signal skips the grace period.
 *
 * If the service cannot start, fails, or does not stop in time, the process prints one line to standard error and exits
 * immediately. It does not wait for pending disk and network operations, because a failed service must not send any
 * more messages.
 *
 * Nest's `enableShutdownHooks` is not used: it has no deadline, and it ignores a second signal.
 */
export function runProcess(name: string, start: (onFatal: (message: string) => void) => Promise<Running>): void {
  const die = (message: string, code: number = EXIT.failed): never => {
    process.stderr.write(`${name}: ${message.replaceAll('\n', ' ')}\n`);
    process.exit(code);
  };
  let hurry = (): void => undefined;
  const noticed = async ({ notice }: Running): Promise<void> => {
    if (notice.delayMs === 0) return;
    notice.give();
    await new Promise<void>((resolve) => {
      hurry = resolve;
      setTimeout(resolve, notice.delayMs);
    });
  };
  const stopOn = async (starting: Promise<Running>, signal: string): Promise<never> => {
    const dieAfter = (ms: number): NodeJS.Timeout =>
      setTimeout(() => die(`did not stop within ${ms} ms of ${signal}`), ms).unref();
    const startTimer = dieAfter(STOP_TIMEOUT_MS);
    try {
      const running = await starting;
      clearTimeout(startTimer);
      if (signal === 'SIGTERM') await noticed(running);
      dieAfter(STOP_TIMEOUT_MS + running.drainMs);
      await running.stop();
    } catch (thrown) {
      die(errorMessage(thrown));
    }
    process.exit(EXIT.stopped);
  };
  process.on('uncaughtException', (error) => die(`${error.name}: ${error.message}`));
  process.on('unhandledRejection', (thrown) => die(errorMessage(thrown)));
  const starting = start((message) => die(message));
  let stopping = false;
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    process.on(signal, () => {
      if (stopping) hurry();
      else void stopOn(starting, signal);
      stopping = true;
    });
  }
  starting.catch((thrown: unknown) => die(errorMessage(thrown), EXIT.refused));
}
