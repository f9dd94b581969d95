import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  utimesSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { until } from '@concordat/until';
import { Passes } from '../passes.mjs';
import { runPart } from '../run-part.mjs';
import type { Check, Workspace } from '../types';
import { hashOf } from '../workspace.mjs';
import { suiteCheck } from './testing/checks';

const FIRST = 'libs/core/a/src/first.spec.ts';
const SECOND = 'libs/core/a/src/second.spec.ts';
const FILES = [
  FIRST,
  SECOND,
  'libs/core/a/src/a.ts',
  'libs/core/b/src/b.ts',
  'libs/core/c/src/c.ts',
  'package-lock.json',
];
const project = (name: string, ...imports: string[]) => ({
  name,
  root: `libs/core/${name}`,
  tags: [],
  closure: [name, ...imports],
  readByTests: [],
});

let root: string;
let files: Set<string>;

function write(file: string, text: string): void {
  mkdirSync(dirname(join(root, file)), { recursive: true });
  writeFileSync(join(root, file), text);
  files.add(file);
}

/** Returns the passes as a new run sees them. A file's text is its hash. */
function readPasses(seed = '1'): Passes {
  const workspace: Workspace = {
    root,
    readAtMs: Math.max(...[...files].map((file) => statSync(join(root, file)).ctimeMs)),
    projects: [project('a', 'b'), project('b'), project('c')],
    hashes: new Map([...files].map((file) => [file, readFileSync(join(root, file), 'utf8')])),
    tableFiles: new Map(),
  };
  return new Passes(workspace, { seed });
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'concordat-passes-'));
  files = new Set();
  for (const file of FILES) write(file, 'old');
  symlinkSync(resolve(__dirname, '../..'), join(root, 'tools'));
});
afterEach(() => rmSync(root, { recursive: true }));

it('the hash of a file changes with its content and its permission to execute, but not with its time', () => {
  const path = join(root, FIRST);
  const hashes = [hashOf(path)];
  writeFileSync(path, 'new');
  hashes.push(hashOf(path));
  chmodSync(path, 0o755);
  hashes.push(hashOf(path));
  utimesSync(path, 1, 1);
  expect(new Set(hashes).size).toBe(3);
  expect(hashOf(path)).toBe(hashes[2]);
});

describe('a stored pass', () => {
  const check = suiteCheck(FIRST);

  it.each([
    [FIRST, false],
    ['libs/core/a/src/a.ts', false],
    ['libs/core/a/src/added.ts', false],
    ['libs/core/b/src/b.ts', false],
    ['package-lock.json', false],
    ['unknown/file', false],
    ['libs/core/c/golden/messages.json', false],
    [SECOND, true],
    ['libs/core/c/src/c.ts', true],
    ['docs/guide.md', true],
  ])('after a change of %s counts: %s', (file, counts) => {
    readPasses().add([{ check, wallMs: 1 }]);
    write(file, 'new');
    expect(readPasses().has(check)).toBe(counts);
  });

  it('does not count after an input was deleted', () => {
    readPasses().add([{ check, wallMs: 1 }]);
    files.delete('libs/core/b/src/b.ts');
    expect(readPasses().has(check)).toBe(false);
  });

  it('does not count if a crash has left its file empty', () => {
    readPasses().add([{ check, wallMs: 1 }]);
    const folder = join(root, '.concordat/checks/passes');
    for (const name of readdirSync(folder)) writeFileSync(join(folder, name), '');
    expect(readPasses().has(check)).toBe(false);
  });

  it('of a mutant counts only for the same patch', () => {
    const mutantWith = (replace: string) => {
      const patches = [{ file: 'libs/core/a/src/a.ts', find: 'old', replace }];
      const mutant = { name: 'a', patches, killers: [{ kind: 'test', file: FIRST }] };
      return { name: 'mutant a', group: 'mutants', step: check.step, runs: 'sources', mutant } as Check;
    };
    readPasses().add([{ check: mutantWith('one'), wallMs: 1 }]);
    expect(readPasses().has(mutantWith('one'))).toBe(true);
    expect(readPasses().has(mutantWith('other'))).toBe(false);
  });

  it('counts only for the same check, command and seed', () => {
    readPasses().add([{ check, wallMs: 1 }]);
    expect(readPasses().has(check)).toBe(true);
    expect(readPasses().has(suiteCheck(SECOND))).toBe(false);
    expect(readPasses().has({ ...check, step: { ...check.step, command: ['node', 'other.mjs'] } })).toBe(false);
    expect(readPasses('2').has(check)).toBe(false);
  });

  it.each([
    ['libs/core/b/src/b.ts', false],
    ['libs/core/c/src/c.ts', true],
  ])('after %s was changed and restored during the run counts: %s', async (file, counts) => {
    const passes = readPasses();
    const lastWriteMs = statSync(join(root, 'package-lock.json')).ctimeMs;
    await until('the file has a later time', () => {
      write(file, 'old');
      return statSync(join(root, file)).ctimeMs > lastWriteMs;
    });
    passes.add([{ check, wallMs: 1 }]);
    expect(readPasses().has(check)).toBe(counts);
  });
});

describe('a part of the full run', () => {
  const pass = (spec: string) =>
    `fs.appendFileSync(process.env.TEST_PROGRESS, JSON.stringify({ name: '${spec}', wallMs: 7 }) + '\\n');`;
  const report = (failed: number) => {
    const suites = [{ name: FIRST }, { name: SECOND }];
    return `fs.writeFileSync(process.env.TEST_REPORT, '${JSON.stringify({ passed: 1, failed, suites })}');`;
  };
  const checksWith = (code: string) => [FIRST, SECOND].map((spec) => suiteCheck(spec, 'units', code));
  const run = (checks: Check[]) =>
    runPart({ name: 'part', group: 'units', checks }, { root, env: process.env, passes: readPasses() });
  const stored = (checks: Check[]) => checks.map((check) => readPasses().has(check));

  it.each([
    ['both suites pass', pass(FIRST) + pass(SECOND) + report(0), [true, true]],
    ['one suite fails', pass(FIRST) + report(1), [true, false]],
    ['the step crashes after one suite', `${pass(FIRST)} process.exit(1)`, [true, false]],
    ['the step fails after both suites', `${pass(FIRST) + pass(SECOND) + report(0)} process.exit(1)`, [false, false]],
    ['the step runs no test', '0', [false, false]],
  ])('replaces the earlier passes if %s', async (_, code, expected) => {
    const checks = checksWith(code);
    readPasses().add(checks.map((check) => ({ check, wallMs: 1 })));
    await run(checks);
    expect(stored(checks)).toEqual(expected);
  });

  it('stores a pass while the step still runs, so that an interrupted run keeps it', async () => {
    const stop = join(root, 'stop');
    const checks = checksWith(`${pass(FIRST)} setInterval(() => fs.existsSync('${stop}') && process.exit(1), 10)`);
    const running = run(checks);
    await until('the first pass is stored', () => stored(checks)[0]);
    writeFileSync(stop, '');
    await running;
    expect(readPasses().latest(checks[0]!)?.wallMs).toBe(7);
  });
});

it('a step ends with all its processes if the run is killed', async () => {
  const inner = `console.log('running'); setTimeout(() => console.log('still running'), 60000)`;
  const outer = `child_process.spawnSync(process.execPath, ['-e', ${JSON.stringify(inner)}], { stdio: 'inherit' })`;
  const step = JSON.stringify({ name: 'step', command: ['node', '-e', outer] });
  const task = `import('./tools/checks/run-steps.mjs').then(({ forkStep }) => forkStep(${step}, '${root}', process.env, 1))`;
  const runner = spawn(process.execPath, ['-e', task], { cwd: root, stdio: ['ignore', 'pipe', 'inherit'] });
  let output = '';
  runner.stdout.on('data', (text) => {
    output += String(text);
    runner.kill('SIGKILL');
  });
  // The pipe closes when the last process that has inherited it ends.
  await once(runner, 'close');
  expect(output).toBe('running\n');
});

describe('the lock for downloads', () => {
  const lock = JSON.stringify(resolve(__dirname, '../../../scripts/setup-lock.mjs'));
  const start = (task: string) =>
    spawn(process.execPath, ['-e', `import(${lock}).then(({ exclusively }) => exclusively(() => { ${task} }, '.'))`], {
      cwd: root,
      stdio: 'inherit',
    });

  it('admits one process at a time, also after its holder was killed', async () => {
    await once(start('process.kill(process.pid, 9)'), 'exit');
    const task = `fs.mkdirSync('inside'); Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300); fs.rmdirSync('inside')`;
    await once(start('0'), 'exit');
    const exits = await Promise.all([start(task), start(task), start(task)].map((child) => once(child, 'exit')));
    expect(exits).toEqual(Array(3).fill([0, null]));
  });
});
