import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { Worker, type WorkerOptions } from 'node:worker_threads';
import { type AnswerOf, type InputOf } from '@concordat/api';
import { ApiError } from '@concordat/nats';

/** A demonstration that is asked for. */
export type DemoQuestion = InputOf<'run_demo'> & { readonly seed: number };
/** How it went. */
export type DemoAnswer = AnswerOf<'run_demo'>;

/** The part of a thread that gives one answer. A Worker is one. */
export interface DemoThread {
  once(event: 'message', listener: (answer: DemoAnswer) => void): unknown;
  once(event: 'error', listener: (error: Error) => void): unknown;
  once(event: 'exit', listener: () => void): unknown;
  terminate(): unknown;
}

/** Bundle of the thread, beside that of the member. */
const BUNDLE = 'demo.cjs';
/** A hundred agents keep one core busy for some ten seconds; it may be shared. */
const RUN_MAX_MS = 60_000;
/** Enough for a hundred agents. */
const MEMORY = { maxOldGenerationSizeMb: 192, maxYoungGenerationSizeMb: 16 };
/** A pause after each, so many times as long as it took: who asks again and again leaves the member half of a core at least. */
const REST_TIMES = 1;
const SEEDS = 2 ** 32;

const startThread = (options: WorkerOptions): DemoThread => new Worker(join(__dirname, BUNDLE), options);

const failed = (reason: string): ApiError => new ApiError(503, 'DEMO_FAILED', `the demonstration ${reason}`);

/** Where demonstrations run: one at a time, each in a thread of its own that ends with it. */
export class DemoStage {
  private isTaken = false;

  constructor(
    private readonly start = startThread,
    private readonly runMaxMs = RUN_MAX_MS,
    private readonly restTimes = REST_TIMES,
  ) {}

  /** Runs one. Rejects with an ApiError while another one runs, when it takes too long, and when it breaks down. */
  async run(asked: InputOf<'run_demo'>): Promise<DemoAnswer> {
    if (this.isTaken) throw new ApiError(429, 'DEMO_BUSY', 'another demonstration runs: ask again in a moment');
    this.isTaken = true;
    const startMs = performance.now();
    const question: DemoQuestion = { ...asked, seed: asked.seed ?? randomInt(SEEDS) };
    let thread: DemoThread | undefined;
    let timer: NodeJS.Timeout | undefined;
    try {
      return await new Promise<DemoAnswer>((done, fail) => {
        const late = `took longer than ${this.runMaxMs / 1_000} s: ask for fewer agents`;
        timer = setTimeout(() => fail(failed(late)), this.runMaxMs);
        thread = this.start({ workerData: question, resourceLimits: MEMORY });
        thread.once('message', done);
        thread.once('error', (error) => fail(failed(`broke down: ${error.message}`)));
        thread.once('exit', () => fail(failed('ended without an answer')));
      });
    } finally {
      clearTimeout(timer);
      await thread?.terminate();
      const restMs = this.restTimes * (performance.now() - startMs);
      if (restMs === 0) this.isTaken = false;
      else setTimeout(() => (this.isTaken = false), restMs).unref();
    }
  }
}
