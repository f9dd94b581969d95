import { type Sandbox } from '@concordat/shared-state';

const FUNCTIONS = ['echo', 'caller', 'throws', 'slow', 'fill'];

/** The input at which the host fails. */
export const HOST_FAILS = 'the host fails';

/** A sandbox in which every module has the same calls and queries, which do what their names say. */
export const echoSandbox: Sandbox = {
  inspect: () => ({ instructions: 0, outcome: { calls: FUNCTIONS, queries: FUNCTIONS } }),
  run(_, { name, input, caller }, store) {
    if (input.includes(HOST_FAILS)) throw new RangeError('out of memory');
    if (name === 'fill') for (const key of 'abcd') store.put(key, input);
    if (name === 'slow') return { instructions: 50_000_000, outcome: { output: 'null' } };
    if (name === 'throws')
      return { instructions: 0, outcome: { error: 'APP_ERROR', reason: 'app_threw', params: { message: 'sold out' } } };
    return { instructions: 0, outcome: { output: name === 'echo' ? input : JSON.stringify(caller) } };
  },
};
