import { quickJsSandbox, SANDBOX_2_LIMITS, SANDBOX_LIMITS } from '@concordat/sandbox';
import { APP_BOUNDS, type RunObserver, type Sandbox } from '@concordat/shared-state';
import type { TestRun } from './types';

const grouped = (count: number): string => count.toLocaleString('en-US');

/** Returns the cost of a run as a part of a line. */
export function costText({ steps, instructions, instructionsMax }: TestRun): string {
  const percent = Math.min(100, (100 * instructions) / instructionsMax);
  return `${grouped(steps)} steps, ${percent.toFixed(1)} % of the limit of ${grouped(instructionsMax)} instructions`;
}

/** Records the cost and the console output of one request. */
export class RunMeter {
  run = { steps: 0, instructions: 0, instructionsMax: 0, logs: [] as string[] };

  readonly sandbox: Sandbox = {
    inspect: (program, onLog) => {
      const loaded = quickJsSandbox.inspect(program, onLog);
      this.run.instructions = loaded.instructions;
      this.run.instructionsMax = (program.sandbox === 2 ? SANDBOX_2_LIMITS : SANDBOX_LIMITS).module_instructions;
      this.run.steps = Math.ceil(loaded.instructions / APP_BOUNDS.instructionsPerStep);
      return loaded;
    },
    run: (...call) => {
      const ended = quickJsSandbox.run(...call);
      this.run.instructions = ended.instructions;
      return ended;
    },
  };

  readonly observer: RunObserver = {
    onRun: () => () => undefined,
    onFailure: () => undefined,
    onLog: (_level, text) => void this.run.logs.push(text),
    onResult: ({ steps }) => void (this.run.steps = steps),
  };

  begin(): void {
    this.run = { steps: 0, instructions: 0, instructionsMax: SANDBOX_LIMITS.instructions, logs: [] };
  }
}
