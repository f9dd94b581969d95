import { execFile } from 'node:child_process';
import { CLI } from '../testing/command-line';
import type { Report } from './report';

/** The simulator gives these flags to its worker processes, but `--jobs 1` starts none. They save CPU time. */
const V8_FLAGS = ['--max-semi-space-size=64', '--min-semi-space-size=32', '--single-threaded-gc', '--always-sparkplug'];

/** Runs `concordat lab simulate` as a user would. Fails if it finds a violation or misses its planted defect. */
export async function simulate(args: readonly (string | number)[], nodeFlags: readonly string[] = []): Promise<Report> {
  const command = [...nodeFlags, CLI, 'lab', 'simulate', '--json', ...args.map(String)];
  const { error, stdout } = await new Promise<{ error: Error | null; stdout: string }>((resolve) => {
    execFile(process.execPath, command, { maxBuffer: 2 ** 26 }, (error, stdout) => resolve({ error, stdout }));
  });
  if (stdout === '') throw new Error('the simulator printed no report', { cause: error });
  const report = JSON.parse(stdout) as Report;
  expect(report.violations.map(({ replay, rule, text }) => `${replay}: ${rule}: ${text}`)).toEqual([]);
  expect(report.canary?.unseen ?? []).toEqual([]);
  expect(error).toBeNull();
  return report;
}

/** Runs `count` schedules from the seed `first` on, in one process. */
async function sweep(engine: string, flags: readonly string[], first: number, count: number): Promise<Report> {
  const args = ['--engine', engine, ...flags, '--seed', first, '--count', count, '--jobs', 1];
  const report = await simulate(args, V8_FLAGS);
  expect(report).toMatchObject({ schedules: count, canary: { unseen: [] } });
  return report;
}

/** Runs one process per engine, because each process runs at half speed until its JIT compiler has warmed up. */
export const sweepBothEngines = (flags: readonly string[], pbft: number, hotstuff: number): Promise<Report[]> =>
  Promise.all([sweep('pbft', flags, 1, pbft), sweep('hotstuff', flags, pbft + 1, hotstuff)]);
