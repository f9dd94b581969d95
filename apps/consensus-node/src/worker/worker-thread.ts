import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { type BallotWorker } from './ballot-worker';
import { type KeyMakerPort, type KeyWork } from './key-maker';

/** The tasks that a worker thread can run, one at a time. */
export type WorkerTasks = Pick<BallotWorker, 'validate' | 'tally' | 'count'> & {
  /** Creates this member's dealing (contribution) for the key that the thread was started to generate. */
  readonly deal: () => Uint8Array;
  readonly onDealing: (dealer: number, dealing: Uint8Array) => Awaited<ReturnType<KeyMakerPort['validate']>>;
};

/** A task as it is sent to the thread. */
export interface WorkerTask {
  readonly name: keyof WorkerTasks;
  readonly inputs: readonly unknown[];
}

/** The thread's response to a task. Responses arrive in the order of the tasks. */
export type WorkerAnswer = { readonly done: unknown } | { readonly failed: string };

/** The data with which a worker thread is started. */
export interface WorkerStart {
  /** The key in whose generation the thread takes part, if any. */
  readonly key?: KeyWork;
}

/** The bundle of the worker thread, in the same directory as the member's bundle. */
const BUNDLE = 'worker.cjs';

/** A worker thread for tasks that would delay the member's votes on the main thread. */
export class WorkerThread {
  private readonly worker: Worker;
  private readonly waiting: ((answer: WorkerAnswer) => void)[] = [];
  /** The reason why the thread has ended. Once it is set, every task fails. */
  private ended: string | undefined;

  constructor(start: WorkerStart) {
    this.worker = new Worker(join(__dirname, BUNDLE), { workerData: start });
    // The thread must not keep a stopping process alive.
    this.worker.unref();
    this.worker.on('message', (answer: WorkerAnswer) => this.waiting.shift()?.(answer));
    this.worker.on('error', (error: Error) => this.fail(error.message));
    this.worker.on('exit', () => this.fail('the thread has ended'));
  }

  /** True if the thread has ended. */
  get hasEnded(): boolean {
    return this.ended !== undefined;
  }

  /** Runs a task. Rejects if the task throws, or if the thread has ended or ends before the task completes. */
  run<N extends keyof WorkerTasks>(
    name: N,
    ...inputs: Parameters<WorkerTasks[N]>
  ): Promise<ReturnType<WorkerTasks[N]>> {
    return new Promise((done, fail) => {
      this.waiting.push((answer) =>
        'done' in answer
          ? done(answer.done as ReturnType<WorkerTasks[N]>)
          : fail(new Error(`${name} failed in the worker thread: ${answer.failed}`)),
      );
      if (this.ended === undefined) this.worker.postMessage({ name, inputs } satisfies WorkerTask);
      else this.fail(this.ended);
    });
  }

  /** Stops the thread, and abandons any work in progress. */
  stop(): void {
    void this.worker.terminate();
  }

  private fail(reason: string): void {
    this.ended ??= reason;
    for (const settle of this.waiting.splice(0)) settle({ failed: reason });
  }
}

/** Returns a KeyMakerPort that runs a member's key generation computations in a dedicated worker thread. */
export function keyMakerThread(key: KeyWork): KeyMakerPort {
  const thread = new WorkerThread({ key });
  return {
    deal: () => thread.run('deal'),
    validate: (dealer, dealing) => thread.run('onDealing', dealer, dealing),
    stop: () => thread.stop(),
  };
}
