import { dropOldest } from '@concordat/protocol';
import { type CodeRequest, runsCode, type StateOperation } from '@concordat/shared-state';

/** The steps of an application that take about as long as one small write, which is the unit of cost. */
const STEPS_PER_UNIT = 500;
const SMOOTHING = 1 / 4;
export const FUNCTIONS_MAX = 8_192;
/** Parsing an input of this length does not make a function slow. */
const SHORT_INPUT_LENGTH = 1_024;

/** Runs with a long input count as another function. Any caller could otherwise make a function slow for all callers. */
export const nameOf = ({ op, app, function: name, input = '' }: CodeRequest): string =>
  `${op}/${app}/${name}/${input.length > SHORT_INPUT_LENGTH ? 'long' : 'short'}`;

/** Predicts the cost of running applications' functions from their recent runs. */
export class FunctionCosts {
  /** Only the functions that cost at least one unit are listed. */
  private readonly averages = new Map<string, number>();

  get isEmpty(): boolean {
    return this.averages.size === 0;
  }

  of(requests: readonly StateOperation[]): number {
    if (this.isEmpty) return 0;
    return Math.floor(requests.filter(runsCode).reduce((sum, each) => sum + (this.averages.get(nameOf(each)) ?? 0), 0));
  }

  record(request: CodeRequest, steps: number): void {
    const cost = steps / STEPS_PER_UNIT;
    if (this.isEmpty && cost < 1) return;
    const name = nameOf(request);
    const before = this.averages.get(name) ?? cost;
    const average = before + SMOOTHING * (cost - before);
    if (average < 1) this.averages.delete(name);
    else this.averages.set(name, average);
    dropOldest(this.averages, FUNCTIONS_MAX);
  }
}
