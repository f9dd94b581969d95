/** The body of a function, and its output or the code of its error. */
export interface FaultyFunction {
  readonly body: string;
  readonly outcome: { readonly output: unknown } | { readonly code: string };
}

const LOOP = 'for (;;);';
const RECURSION = 'const descend = () => descend() + 1; descend();';
const EXHAUSTION = 'for (const kept = []; ; ) kept.push(new ArrayBuffer(1 << 20));';

const caught = (body: string): string => `try { ${body} } catch { return 'caught'; } finally { return 'finally'; }`;
const limited = (body: string): FaultyFunction => ({ body, outcome: { code: 'APP_LIMIT' } });
const notJson = (value: string): FaultyFunction => ({ body: `return ${value};`, outcome: { code: 'APP_ERROR' } });
const returns = (body: string, output: unknown): FaultyFunction => ({ body, outcome: { output } });

/** The functions of each application, in the order in which the test calls them. */
export const FAULTY_APPS: Readonly<Record<string, Readonly<Record<string, FaultyFunction>>>> = {
  limits: {
    loop: limited(LOOP),
    recursion: limited(RECURSION),
    exhaustion: limited(EXHAUSTION),
    caughtLoop: limited(caught(LOOP)),
    caughtRecursion: limited(caught(RECURSION)),
    caughtExhaustion: limited(caught(EXHAUSTION)),
    builtInLoop: limited(caught(`/(a+)+b/.test('a'.repeat(64));`)),
    builtInRecursion: limited(caught(`JSON.parse('['.repeat(100_000));`)),
  },
  memory: {
    changePrototypes: returns(
      'Object.prototype.leak = 1; Array.prototype.at = () => 2; return [{}.leak, [7].at(0)];',
      [1, 2],
    ),
    readPrototypes: returns('return [typeof {}.leak, [7].at(0)];', ['undefined', 7]),
    keepGlobals: returns('return [++counter, (globalThis.kept = (globalThis.kept ?? 0) + 1)];', [1, 1]),
    readGlobals: returns('return [counter, typeof kept];', [0, 'undefined']),
  },
  results: {
    nan: notJson('NaN'),
    bigint: notJson('1n'),
    closure: notJson('() => 1'),
    promise: notJson('Promise.resolve(1)'),
    map: notJson('new Map([[1, 2]])'),
    cycle: notJson('((cycle) => (cycle.self = cycle))({})'),
  },
  version1: {
    locales: returns(
      `return [(1234.5).toLocaleString(), 'i'.toLocaleUpperCase(), 'ä'.localeCompare('z') > 0, new Date(0).toLocaleString()];`,
      ['1234.5', 'I', true, '01/01/1970, 12:00:00 AM'],
    ),
  },
  host: {
    dates: returns(
      `return [new Date(2024, 6, 1), Date.parse('1970-01-02T00:00'), new Date(0).getTimezoneOffset(), String(new Date(0))];`,
      ['2024-07-01T00:00:00.000Z', 86_400_000, 0, 'Thu Jan 01 1970 00:00:00 GMT+0000 (Coordinated Universal Time)'],
    ),
    locales: { body: 'return (1234.5).toLocaleString();', outcome: { code: 'APP_ERROR' } },
    floats: returns(
      'return [0.1 + 0.2, Math.sin(1e22), Math.pow(10, 308), Math.log(3), 1e-323 / 2];',
      [0.30000000000000004, -0.8522008497671888, 1e308, 1.0986122886681096, 5e-324],
    ),
    nanBits: returns(
      `const { buffer } = Float64Array.of(counter / counter, Math.sqrt(-1), -(Infinity - Infinity));
       return [...new BigUint64Array(buffer)].map((bits) => bits.toString(16));`,
      ['7ff8000000000000', '7ff8000000000000', '7ff8000000000000'],
    ),
  },
};

/**
 * Returns a module that has each function as a query and as a call. The call writes before it can fail, and stores a
 * valid output, so a member with another outcome gets another state digest.
 */
export function moduleOf(functions: Readonly<Record<string, FaultyFunction>>): string {
  const entries = Object.entries(functions);
  const calls = entries.map(
    ([name, { outcome }]) => `${name}(_, { store }) {
      store.put('${name}', 'started');
      const output = queries.${name}();
      ${'output' in outcome ? `store.put('${name}', output);` : ''}
      return output;
    }`,
  );
  return `let counter = 0;
    export const queries = { ${entries.map(([name, { body }]) => `${name}() { ${body} }`).join()} };
    export const calls = { ${calls.join()} };`;
}

/** Each call uses `size` units of one resource, and writes if that is within the limit. */
export const SIZED_CODE = `
  const descend = (size) => (size === 0 ? 0 : descend(size - 1) + 1);
  const sized = (use) => ({ size }, { store }) => {
    use(size);
    store.put('size', size);
  };
  export const calls = {
    steps: sized((size) => { while (size-- > 0); }),
    depth: sized(descend),
    memory: sized((size) => new ArrayBuffer(size * 8)),
  };`;
