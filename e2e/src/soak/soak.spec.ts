import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { until } from '@concordat/until';
import { MIX, SINGLE_WORKLOADS } from '../schedules/workload-cases';
import { cutPower } from '../testing/process-tree';
import { ROOT } from '../testing/swarm';
import { SeedLog } from './seed-log';
import { findSeededSuites, JEST } from './seeded-suites';
import { soak, type SoakPlan } from './soak';

/** Creates a repository with one commit, whose simulator is the given program. */
function checkoutWith(simulator: string): SoakPlan & { readonly commit: string } {
  const root = mkdtempSync(join(tmpdir(), 'checkout-'));
  const git = (...args: string[]): string => execFileSync('git', args, { cwd: root, encoding: 'utf8' }).trim();
  mkdirSync(join(root, 'dist/apps/cli'), { recursive: true });
  writeFileSync(join(root, 'dist/apps/cli/main.cjs'), simulator);
  git('init', '--quiet');
  git('add', '.');
  git('-c', 'user.name=test', '-c', 'user.email=test@example.com', 'commit', '--quiet', '--message=test');
  const logFile = join(root, 'logs/soak.log');
  return { root, logFile, minutes: 0, options: ['--tickets'], commit: git('rev-parse', 'HEAD') };
}

function entriesOf(logFile: string): Record<'commit' | 'event' | 'command', string>[] {
  const lines = readFileSync(logFile, 'utf8').trimEnd().split('\n');
  return lines.map((line) => {
    const [, commit = '', event = '', command = ''] = line.split('\t');
    return { commit, event, command };
  });
}

describe('the log of a soak run', () => {
  it('has the commit and the command of a simulator that hangs, after the run is killed', async () => {
    const plan = checkoutWith(`
      require('node:fs').writeFileSync('arguments', process.argv.slice(2).join(' '));
      setInterval(() => {}, 1_000);`);
    const program = `
      import { bundled } from '${pathToFileURL(join(ROOT, 'scripts/bundled.mjs')).href}';
      (await bundled('e2e', 'src/soak/soak.ts')).soak(${JSON.stringify(plan)}, console.log);`;
    const run = spawn(process.execPath, ['--input-type=module', '-e', program], { stdio: 'ignore' });
    const exited = once(run, 'exit');
    const args = await until('the simulator runs', () => readFileSync(join(plan.root, 'arguments'), 'utf8') || false);
    cutPower(run.pid!);
    await exited;
    expect(args).toMatch(/--tickets --seed \d+ --count \d+$/);
    expect(entriesOf(plan.logFile)).toEqual([
      { commit: plan.commit, event: 'started', command: `node dist/apps/cli/main.cjs ${args}` },
    ]);
  });

  it('keeps the different seeds of two runs whose simulator crashes', () => {
    const plan = checkoutWith("process.kill(process.pid, 'SIGKILL');");
    for (let run = 0; run < 2; run++) expect(() => soak(plan, jest.fn())).toThrow('no report');
    const entries = entriesOf(plan.logFile);
    expect(entries.map(({ event }) => event)).toEqual(['started', 'failed', 'started', 'failed']);
    expect(new Set(entries.map(({ command }) => command)).size).toBe(2);
  });

  it('has a line that repeats the command in a shell, and marks a checkout with changes', () => {
    const { root, logFile, commit } = checkoutWith('');
    writeFileSync(join(root, 'dist/apps/cli/main.cjs'), 'console.log(process.env.SEEDS, process.argv.slice(2));');
    const command = { args: ['dist/apps/cli/main.cjs', "it's $HOME", ''], variables: { SEEDS: '7 8' } };
    const { output } = new SeedLog(root, logFile).run(command, 'pipe');
    const last = entriesOf(logFile).at(-1)!;
    expect(output).toContain('7 8');
    expect(last).toMatchObject({ commit: `${commit}-dirty`, event: 'passed' });
    expect(execFileSync('sh', ['-c', last.command], { cwd: root, encoding: 'utf8' })).toBe(output);
  });
});

/** Returns the plan of a whole run in which each checklist has one event, and Jest finds one seeded suite. */
function wholeRunWith(mixedHits: number): SoakPlan {
  const events = Object.fromEntries(SINGLE_WORKLOADS.map(({ field }) => [field, { event: 1 }]));
  const coverage = { coverage: {}, uncovered: [], surprising: [] };
  const report = { schedules: 1_000_000, ...coverage, ...events, mixed: { event: mixedHits } };
  const plan = checkoutWith(`console.log('${JSON.stringify(report)}');`);
  const jestFile = join(plan.root, JEST);
  mkdirSync(dirname(jestFile), { recursive: true });
  writeFileSync(jestFile, "if (process.argv.includes('--listTests')) console.log(process.cwd() + '/a.spec.ts');");
  writeFileSync(join(plan.root, 'a.spec.ts'), "import 'fast-check';");
  return { ...plan, options: [] };
}

describe('a soak run', () => {
  it('without options runs each search with both engines, and then the suites', () => {
    const plan = wholeRunWith(1);
    soak(plan, jest.fn());
    const passed = entriesOf(plan.logFile).flatMap(({ event, command }) => (event === 'passed' ? command : []));
    for (const engine of ['pbft', 'hotstuff'])
      for (const { flags } of [{ flags: [] }, ...SINGLE_WORKLOADS, MIX])
        expect(passed).toContainEqual(expect.stringContaining(['--engine', engine, ...flags, '--seed'].join(' ')));
    expect(passed.slice(-3)).toEqual([
      expect.stringMatching(/^CONCORDAT_SEED=\d+ node .* a\.spec\.ts$/),
      expect.stringMatching(/^TWINS_STRIDE=1 node .*twins/),
      expect.stringMatching(/^ATTACKED_NODES=7 node .*attacks/),
    ]);
  });

  it('fails if a search leaves its checklist incomplete', () => {
    expect(() => soak(wholeRunWith(0), jest.fn())).toThrow(/^mixed: .* did not reach these cases: event$/);
  });

  it.each([
    ['a violation', { violations: [{ rule: 'agreement', replay: 'lab simulate --seed 5' }] }, 'lab simulate --seed 5'],
    ['an undetected planted defect', { violations: [], canary: { unseen: ['one-vote'] } }, 'one-vote'],
  ])('fails if the simulator reports %s', (_, report, message) => {
    const plan = checkoutWith(`console.log('${JSON.stringify(report)}'); process.exitCode = 1;`);
    expect(() => soak(plan, jest.fn())).toThrow(message);
  });

  it('gives a fresh seed to property tests, and to suites that read the seed directly or through an import', () => {
    const suites = findSeededSuites(ROOT);
    expect(suites).toEqual(
      expect.arrayContaining([
        'apps/consensus-node/src/access/proof-model.gate.spec.ts',
        'libs/testing/simulator/src/attack/spliced-messages.full.spec.ts',
        'e2e/src/chaos.spec.ts',
        'e2e/src/ticket-databases.full.spec.ts',
      ]),
    );
    expect(suites).not.toContain('e2e/src/schedules/workloads.spec.ts');
  });
});
