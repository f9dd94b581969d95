import { findRoundedNumber } from '@concordat/protocol';
import { fail, isFailure, StoreRefusal, type Failure, type SandboxStore } from '@concordat/shared-state';
import { Interpreter } from '../interpreter';
import { CHARGES, SANDBOX_2_LIMITS } from '../limits';
import { printable, respond, textOf, type Message } from '../messages';
import { correctBigIntComparison } from './bigint-comparison';
import { positionOf, withDetails } from './error-details';
import { PlainJson, VALUE_BYTES } from './plain-json';
import { PRELUDE_2 } from './prelude';

/** The offsets of the engine's measure of its heap, and of the value at which it next collects cyclic garbage. */
const RUNTIME = { heapSize: 20, collectionThreshold: 108 } as const;
const COLLECTION_INTERVAL = 256 * 1024;
const NUMBER_UNITS = 40;

/** Version 2 of the sandbox (Spec §19.4). */
export class Interpreter2 extends Interpreter {
  private readonly plainJson: PlainJson;
  private readonly locate: number;

  constructor(instrumented: Uint8Array) {
    super(correctBigIntComparison(instrumented), { prelude: PRELUDE_2, extraEntries: 3, limits: SANDBOX_2_LIMITS });
    const [locate = 0, object = 0, array = 0] = this.extraEntries;
    const { memory } = this.machine;
    this.locate = locate;
    this.plainJson = new PlainJson(this.machine, this.runtime, {
      object: memory.word(object),
      array: memory.word(array),
    });
  }

  /** If a module ended just below the threshold, each of its calls would pay for a collection of the whole heap. */
  protected override afterEvaluation(): void {
    const { memory } = this.machine;
    const threshold = memory.word(this.runtime + RUNTIME.heapSize) + COLLECTION_INTERVAL;
    // `write` adds the highest byte, which is zero.
    memory.write(this.runtime + RUNTIME.collectionThreshold, Uint8Array.of(threshold, threshold >> 8, threshold >> 16));
  }

  protected override checkInput(input: string): Failure | undefined {
    this.machine.charge(input.length * CHARGES.character);
    const rounded = findRoundedNumber(input, true);
    if (rounded === undefined) return undefined;
    // Checking a number can take as long as parsing it in the engine, for which only an accepted input pays.
    this.machine.charge(input.length * CHARGES.refusedCharacter);
    return fail('APP_ERROR', 'app_input_rounded', { number: printable(rounded, NUMBER_UNITS) });
  }

  protected override conclude<Outcome extends object>(outcome: Outcome, message: Message): Outcome | Failure {
    return isFailure(outcome) ? withDetails(outcome, message) : super.conclude(outcome, message);
  }

  protected override respond(values: number, store: SandboxStore): string | undefined {
    const message = this.messageOf(values);
    try {
      return this.execute(message, values, store);
    } catch (error) {
      if (!(error instanceof StoreRefusal) || error.failure.reason === 'app_crashed') throw error;
      const [, stack] = this.ask(this.locate, values);
      throw new StoreRefusal({ ...error.failure, ...positionOf(textOf(stack)) });
    }
  }

  private execute(message: Message, values: number, store: SandboxStore): string | undefined {
    const [kind, first, second] = message;
    switch (kind) {
      case 'put_plain': {
        const key = this.plainJson.of(values + VALUE_BYTES);
        const json = key && this.plainJson.of(values + 2 * VALUE_BYTES);
        if (json === undefined) return 'false';
        store.put(textOf(key), json);
        return undefined;
      }
      case 'log':
        this.onLog(textOf(first), textOf(second));
        return undefined;
      case 'unsupported':
        throw new StoreRefusal(fail('APP_ERROR', 'app_unsupported', { message: printable(textOf(first)) }));
      case 'unsafe_integer':
        throw new StoreRefusal(fail('APP_ERROR', 'app_unsafe_integer', { number: printable(textOf(first)) }));
      default:
        return respond(message, store);
    }
  }
}
