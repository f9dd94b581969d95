import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** The result of one test or example of a release. */
export interface Check {
  readonly name: string;
  /** Absent if the check passed. */
  readonly failure?: string | undefined;
}

/** The parts of Jest's JSON report that this suite reads. */
interface JestReport {
  readonly testResults: readonly {
    readonly name: string;
    readonly status: string;
    readonly message: string;
    readonly assertionResults: readonly { fullName: string; status: string; failureMessages: string[] }[];
  }[];
}

/** Below the timeout of a test, so that the runner's process does not outlive its test. */
const RUN_MS = 570_000;

/** Copies these paths of a checkout into a new directory, which shares the checkout's installed packages. */
export function copyOf(root: string, paths: readonly string[]): string {
  const folder = mkdtempSync(join(tmpdir(), 'checkout-'));
  for (const path of paths) cpSync(join(root, path), join(folder, path), { recursive: true });
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
  return folder;
}

/** Runs a test runner, and returns the `report.json` that it writes. Failed tests are in the report, and do not throw. */
export async function reportOf(folder: string, command: string, args: readonly string[]): Promise<unknown> {
  const failure = await new Promise((resolve) => {
    execFile(command, args, { cwd: folder, timeout: RUN_MS, maxBuffer: Infinity }, resolve);
  });
  try {
    return JSON.parse(readFileSync(join(folder, 'report.json'), 'utf8'));
  } catch (cause) {
    throw new Error(`the tests wrote no report: ${String(failure)}`, { cause });
  }
}

/** Runs Jest in a copied checkout. A file that fails outside its tests, such as in an import, is one failed check. */
export async function runJest(folder: string, args: readonly string[]): Promise<Check[]> {
  const jest = [join(folder, 'node_modules/jest/bin/jest.js'), '--runInBand', '--json', '--outputFile=report.json'];
  const { testResults } = (await reportOf(folder, process.execPath, [...jest, ...args])) as JestReport;
  return testResults.flatMap(({ name, status, message, assertionResults }) => {
    const file = name.replace(/^.*\/|(\.(quick|gate|full))?\.spec\.ts$/g, '');
    const checks = assertionResults
      .filter((test) => test.status !== 'pending')
      .map((test) => ({
        name: `${file}: ${test.fullName}`,
        failure: test.status === 'passed' ? undefined : test.failureMessages.join('\n'),
      }));
    const isUnexplained = status === 'failed' && checks.every(({ failure }) => failure === undefined);
    return isUnexplained ? [...checks, { name: `${file}: the file`, failure: message }] : checks;
  });
}
