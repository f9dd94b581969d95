import { StoreRefusal, type Sandbox, type SandboxCall, type SandboxStore } from '../applications/sandbox';
import { fail } from '../results';

/** One step of a scripted function: a store operation, a throw, or a read of the call's context. */
export type ScriptStep =
  | readonly ['get' | 'delete', key: string]
  | readonly ['put', key: string, json: string]
  | readonly ['list', prefix: string, after?: string, limit?: number]
  | readonly ['require', key: string]
  | readonly ['context'];

/** The instructions that the function `loop` is charged. */
const LOOP_INSTRUCTIONS = 50_000_000;

/** Runs one step. `require` fails like an application that throws, unless its key exists. */
function runStep(step: ScriptStep, { caller, time }: SandboxCall, store: SandboxStore): unknown {
  if (step[0] === 'context') return { caller, time };
  if (step[0] === 'list') return store.list(step[1], step[2], step[3]);
  if (step[0] === 'put') store.put(step[1], step[2]);
  else if (step[0] !== 'require') return store[step[0]](step[1]);
  else if (store.get(step[1]) === undefined)
    throw new StoreRefusal(fail('APP_ERROR', 'app_threw', { message: 'missing' }));
  return null;
}

/**
 * A sandbox for tests of the state. Each module except the empty one has the functions `run` and `loop`, whose input is
 * a list of steps.
 */
export const scriptedSandbox: Sandbox = {
  inspect: ({ code }) => ({
    instructions: 0,
    outcome:
      code === ''
        ? fail('APP_ERROR', 'invalid_app_module', { message: 'it is empty' })
        : { calls: ['run', 'loop'], queries: ['run'] },
  }),
  run(_, call, store) {
    const instructions = call.name === 'loop' ? LOOP_INSTRUCTIONS : 0;
    try {
      const results = (JSON.parse(call.input) as ScriptStep[]).map((step) => runStep(step, call, store));
      return { instructions, outcome: { output: JSON.stringify(results) } };
    } catch (error) {
      if (error instanceof StoreRefusal) return { instructions, outcome: error.failure };
      throw error;
    }
  },
};
