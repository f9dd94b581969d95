import { execFile } from 'node:child_process';
import { resolve } from 'node:path';
import { COUNTED_FAULTS, PROTOCOL_STEPS, TICKET_EVENTS, whyImpossible, type TicketsSwept } from '@concordat/simulator';

const CLI = resolve(__dirname, '../../dist/apps/cli/main.cjs');

/**
 * The first seed is fixed, so that every run checks the same schedules. CONCORDAT_SEED overrides it, and `npm run soak`
 * uses random seeds.
 */
const FIRST_SEED = Number(process.env['CONCORDAT_SEED'] ?? 1);
/** The number of schedules per engine. A HotStuff schedule takes twice as long as a PBFT schedule. */
const SCHEDULES = { pbft: 9_000, hotstuff: 1_000 };
const TICKET_SCHEDULES = { pbft: 150, hotstuff: 50 };
/** A generous timeout, because the simulation may share the CPU with other suites. */
const SEARCH_TIMEOUT_MS = 6_000_000;

interface Report {
  readonly schedules: number;
  readonly seconds: number;
  readonly per_second: number;
  readonly trace_hash: string;
  readonly mean: Readonly<Record<string, number>>;
  readonly real_signatures: number;
  readonly tickets?: TicketsSwept;
  readonly canary: { readonly unseen: readonly string[] } | null;
  readonly coverage: Readonly<Record<string, Readonly<Record<string, number>>>>;
  readonly surprising: readonly string[];
  readonly violations: readonly { readonly report: string; readonly shrunk?: { readonly report: string } }[];
}

interface Run {
  readonly code: number;
  readonly report: Report;
}

/** Runs `concordat simulate` as a user would. */
function simulate(args: readonly string[], flags: readonly string[] = []): Promise<Run> {
  return new Promise((resolve, reject) => {
    const command = [...flags, CLI, 'simulate', '--json', ...args];
    execFile(process.execPath, command, { maxBuffer: 2 ** 26 }, (error, stdout, stderr) => {
      const code = error === null ? 0 : Number(error.code);
      if (stdout === '') reject(new Error(`exit ${String(code)}: ${stderr}`));
      else resolve({ code, report: JSON.parse(stdout) as Report });
    });
  });
}

describe.each(['pbft', 'hotstuff'] as const)('schedules of %s', (engine) => {
  const count = SCHEDULES[engine];
  let run: Run;

  // Run all schedules in one command, because a process is twice as fast once its JIT compiler has warmed up.
  beforeAll(async () => {
    run = await simulate(['--protocol', engine, '--seed', String(FIRST_SEED), '--count', String(count)]);
  }, SEARCH_TIMEOUT_MS);

  it('break no rule, and the canary is seen', () => {
    const { code, report } = run;
    expect(report.violations.map((violation) => violation.shrunk?.report ?? violation.report)).toEqual([]);
    expect(report.canary?.unseen).toEqual([]);
    expect({ code, schedules: report.schedules }).toEqual({ code: 0, schedules: count });
    expect(report.real_signatures).toBe(count / 200);
  });

  it(`and every fault hit ${engine === 'pbft' ? 'every step that it can hit' : 'some step, and every step was hit'}`, () => {
    const { coverage, surprising } = run.report;
    const hits = (fault: string, step: string): boolean => (coverage[fault]?.[step] ?? 0) > 0;
    const possible = COUNTED_FAULTS.map((fault) => ({
      fault,
      steps: PROTOCOL_STEPS.filter((step) => whyImpossible(fault, step, engine) === undefined),
    })).filter(({ steps }) => steps.length > 0);
    // Do not require every combination of fault and protocol step. There are about 200, and a few thousand schedules
    // miss the rarest ones, such as a flipped bit at the end of an epoch.
    const whole = possible.flatMap(({ fault, steps }) =>
      steps.filter((step) => !hits(fault, step)).map((step) => `${fault} x ${step}`),
    );
    const idle = possible
      .filter(({ fault, steps }) => !steps.some((step) => hits(fault, step)))
      .map(({ fault }) => fault);
    const untouched = [...new Set(possible.flatMap(({ steps }) => steps))].filter(
      (step) => !possible.some(({ fault }) => hits(fault, step)),
    );
    expect(engine === 'pbft' ? whole : [...idle, ...untouched]).toEqual([]);
    expect(surprising).toEqual([]);
  });

  it('none of which are trivial', () => {
    const { mean } = run.report;
    expect(mean['sequences']).toBeGreaterThan(8);
    expect(mean['decided']).toBeGreaterThan(14);
    expect(mean['views']).toBeGreaterThan(1.4);
    expect(mean['faults']).toBeGreaterThan(4.2);
  });
});

describe('schedules with tickets', () => {
  const { pbft, hotstuff } = TICKET_SCHEDULES;
  let runs: readonly Run[];

  // Use only one process per engine. Each new process runs at half speed until its JIT compiler has warmed up.
  beforeAll(async () => {
    const sweep = (engine: string, first: number, count: number): Promise<Run> =>
      simulate(['--tickets', '--protocol', engine, '--seed', String(first), '--count', String(count), '--jobs', '1']);
    runs = await Promise.all([sweep('pbft', FIRST_SEED, pbft), sweep('hotstuff', FIRST_SEED + pbft, hotstuff)]);
  }, SEARCH_TIMEOUT_MS);

  it('break no rule with either engine, each with f liars', () => {
    const violations = runs.flatMap(({ report }) => report.violations);
    expect(violations.map((violation) => violation.shrunk?.report ?? violation.report)).toEqual([]);
    expect(runs.map(({ code, report }) => [code, report.schedules])).toEqual([
      [0, pbft],
      [0, hotstuff],
    ]);
    for (const { report } of runs) expect(report.mean['liars']).toBeGreaterThanOrEqual(1);
  });

  it('reach every state of a ticket and every race', () => {
    expect(TICKET_EVENTS.filter((event) => !runs.some(({ report }) => report.tickets?.[event]))).toEqual([]);
    for (const { report } of runs) expect(report.tickets?.effect_applied).toBeGreaterThan(report.schedules / 2);
  });
});

describe('a seed replays exactly', () => {
  it(
    'under other hash seeds, compilers and heaps: nothing of the machine enters a trace',
    async () => {
      const args = ['--seed', '600', '--count', '15', '--jobs', '1'];
      const runs = await Promise.all([
        simulate(args),
        simulate(args, ['--hash-seed=1', '--random-seed=1', '--no-opt']),
        simulate(args, ['--hash-seed=77', '--random-seed=9', '--max-semi-space-size=1', '--no-lazy']),
      ]);
      const [first] = runs;
      expect(runs.map(({ report }) => report.trace_hash)).toEqual(runs.map(() => first.report.trace_hash));
      expect(runs.map(({ code }) => code)).toEqual([0, 0, 0]);
    },
    SEARCH_TIMEOUT_MS,
  );

  it(
    'alone as among others, and with real signatures',
    async () => {
      const alone = await simulate(['--seed', '800']);
      expect(alone.report).toMatchObject({ schedules: 1, real_signatures: 1, canary: null });
      expect((await simulate(['--seed', '800', '--count', '1'])).report.trace_hash).toBe(alone.report.trace_hash);
      const [both, next] = await Promise.all([
        simulate(['--seed', '800', '--count', '2', '--jobs', '1']),
        simulate(['--seed', '801']),
      ]);
      const folded = BigInt(`0x${alone.report.trace_hash}`) ^ BigInt(`0x${next.report.trace_hash}`);
      expect(both.report.trace_hash).toBe(folded.toString(16).padStart(16, '0'));
    },
    SEARCH_TIMEOUT_MS,
  );
});
