import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

const LIBS = resolve(__dirname, '../../..');

function sourcesIn(folder: string): string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && entry.name.endsWith('.ts') && !entry.name.endsWith('.spec.ts'))
    .map((entry) => join(entry.parentPath, entry.name))
    .filter((path) => !path.includes('/src/testing/'));
}

/**
 * The source files that can affect the hash of a simulation's trace: those of the simulator and of every library that
 * the simulator runs.
 */
const sources = [
  'core/protocol',
  'core/consensus',
  'core/records',
  'core/replica-host',
  'features/modules',
  'testing/simulator',
].flatMap((name) => sourcesIn(join(LIBS, name, 'src')));

/**
 * The APIs that the simulated code must not use, because their results can differ between runs, machines or major
 * versions of Node.js. The features that the code does use are defined exactly by ECMAScript: integer and basic IEEE
 * 754 arithmetic, the insertion order of Map and Set, and stable sorting.
 */
const FORBIDDEN: readonly (readonly [what: string, pattern: RegExp])[] = [
  ['a clock', /\bDate\s*[.(]|\bnew Date\b|\bperformance\s*\.|\bhrtime\b/],
  ['chance', /\bMath\.random\b|\brandomBytes\b|\brandomUUID\b|\bgetRandomValues\b/],
  ['a locale', /\blocaleCompare\b|\btoLocale\w+|\bIntl\b|\btoWellFormed\b|\.normalize\(/],
  [
    'functions whose last bits are the engine’s choice',
    /\bMath\.(sin|cos|tan|a?sinh?|a?cosh?|a?tanh?|atan2|exp|expm1|log|log1p|log2|log10|pow|cbrt|hypot)\b/,
  ],
  ['powers of fractions', /\*\*\s*-|\*\*\s*0?\.\d/],
  ['the order of a collector', /\bWeakRef\b|\bFinalizationRegistry\b/],
  [
    'the order of tasks',
    /\bsetTimeout\b|\bsetImmediate\b|\bsetInterval\b|\bqueueMicrotask\b|\bnew Promise\b|\bPromise\.|\bawait\b|\basync\b(?!')/,
  ],
  [
    'the platform',
    /\bprocess\.(env|argv|hrtime|cwd|pid|nextTick|platform|arch|version|uptime|memoryUsage|cpuUsage|on|once|exit)\b|from 'node:|\brequire\(|\bglobalThis\b|\bnavigator\b|\bSharedArrayBuffer\b|\bAtomics\b/,
  ],
  ['the byte order of the machine', /\bnew (Int|Uint|Float|BigInt|BigUint)(16|32|64)Array\([^)]*\bbuffer\b/],
  ['the text of a stack', /\bcaptureStackTrace\b|\bstackTraceLimit\b/],
  ['for...in', /\bfor\s*\(\s*(const|let|var)\s+\w+\s+in\b/],
];

const withoutComments = (text: string): string => text.replace(/\/\*[\s\S]*?\*\/|\/\/.*$/gm, '');

const faultsIn = (text: string): string[] =>
  FORBIDDEN.filter(([, pattern]) => pattern.test(withoutComments(text))).map(([what]) => what);

describe('the determinism check of simulated code', () => {
  it('finds more than 90 source files to scan', () => expect(sources.length).toBeGreaterThan(90));

  it.each(sources.map((path) => path.slice(LIBS.length + 1)))('finds no nondeterministic API in %s', (path) => {
    expect(faultsIn(readFileSync(join(LIBS, path), 'utf8'))).toEqual([]);
  });

  it.each([
    ['const now = Date.now();', 'a clock'],
    ['const dice = Math.random();', 'chance'],
    ['names.sort((a, b) => a.localeCompare(b));', 'a locale'],
    ['const x = Math.log2(n);', 'functions whose last bits are the engine’s choice'],
    ['const half = n ** 0.5;', 'powers of fractions'],
    ['setImmediate(run);', 'the order of tasks'],
    ["import { hash } from 'node:crypto';", 'the platform'],
    ['const words = new Uint32Array(bytes.buffer);', 'the byte order of the machine'],
    ['for (const key in record) visit(key);', 'for...in'],
  ])('detects the nondeterministic code: %s', (text, what) => expect(faultsIn(text)).toEqual([what]));

  it('allows sorting without a comparator only in files that sort strings', () => {
    const bare = sources.filter((path) => /\.(sort|toSorted)\(\)/.test(withoutComments(readFileSync(path, 'utf8'))));
    // These files sort strings by code unit, which needs no comparator.
    expect(bare.map((path) => path.slice(LIBS.length + 1))).toEqual([
      'core/protocol/src/json/canonical-json.ts',
      'core/consensus/src/deduplication.ts',
      'core/consensus/src/membership/known-keys.ts',
      'testing/simulator/src/checkers/ticket-terms.ts',
      'testing/simulator/src/schedules/canary.ts',
      'testing/simulator/src/checkers/clients/model.ts',
    ]);
  });
});
