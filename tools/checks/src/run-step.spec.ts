import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { summaryOf } from '../report.mjs';
import { runStep } from '../run-step.mjs';
import type { Step } from '../types';

const ROOT = resolve(__dirname, '../../..');
const run = (code: string, more: Partial<Step> = {}) =>
  runStep({ name: 'step', command: ['node', '-e', code], ...more }, ROOT, process.env);
const writing = (report: object) => `fs.writeFileSync(process.env.TEST_REPORT, '${JSON.stringify(report)}');`;

describe('the script that runs one test command and reports its result', () => {
  it('counts a successful command as one passed test', async () => {
    expect(await run('0')).toMatchObject({ passed: 1, failed: 0 });
  });

  it.each([
    ['exits with an error', 'process.exit(3)', {}, 'step: exit code 3'],
    ['is killed', 'process.kill(process.pid, 9)', {}, 'step: SIGKILL'],
    ['does not exist', '', { command: ['no-such-program'] }, 'ENOENT'],
    ['writes no report', '0', { reports: true }, 'step: no test ran'],
    ['reports a failure, but exits with 0', writing({ passed: 1, failed: 1 }), {}, 'step'],
    ['crashes after a clean report', `${writing({ passed: 1 })} process.exit(1)`, {}, 'step: exit code 1'],
    ['omits a suite', writing({ passed: 1 }), { specs: ['a.spec.ts'] }, 'a.spec.ts: the suite did not run'],
  ])('reports a failure if the command %s', async (_, code, more, failure) => {
    const report = await run(code, more);
    expect(report.failures).toEqual([expect.stringContaining(failure)]);
    expect(summaryOf(report)).toMatch(/\n\d passed, 1 failed$/);
  });

  it("counts failed tests, skipped tests and unloadable Jest files as failures, and records each file's CPU time", async () => {
    const rootDir = mkdtempSync(join(tmpdir(), 'concordat-jest-'));
    const busy = 'const from = process.cpuUsage(); while (process.cpuUsage(from).user < 100_000);';
    const tests = `it('passes', () => { ${busy} }); it('throws', () => { throw 1; }); it['skip']('idle', () => {});`;
    writeFileSync(join(rootDir, 'a.spec.js'), tests);
    writeFileSync(join(rootDir, 'b.spec.js'), 'throw new Error();');
    const config = JSON.stringify({
      rootDir,
      transform: {},
      reporters: [join(ROOT, 'tools/jest/reporter.cjs')],
      testRunner: join(ROOT, 'tools/jest/timed-runner.cjs'),
    });
    const report = await run(
      `console.log = () => {}; require('jest').run(['-i', '--config', ${JSON.stringify(config)}])`,
    );
    rmSync(rootDir, { recursive: true });
    expect(report).toMatchObject({ passed: 1, failed: 3 });
    expect(report.suites.find(({ name }) => name.endsWith('a.spec.js'))?.cpuMs).toBeGreaterThanOrEqual(100);
    expect(summaryOf(report)).toMatch(/slowest suites\n.*a\.spec\.js\n[^]*a\.spec\.js: idle \(skipped\)/);
  });
});
