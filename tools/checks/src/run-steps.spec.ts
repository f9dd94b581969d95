import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { runSteps } from '../run-steps.mjs';

describe('a background step', () => {
  it.each([
    ['passes at the lowest priority', 'process.exit(19 - os.getPriority())', []],
    ['fails', 'process.exit(3)', ['first: exit code 3']],
    ['is killed', 'process.kill(process.ppid, 9), process.exit()', ['first: the step ended without a report']],
  ])(
    'runs beside the next step, and is reported if it %s',
    async (_, end, failures) => {
      const folder = mkdtempSync(join(tmpdir(), 'concordat-steps-'));
      const waiting = `setTimeout(process.exit, 60000, 9); setInterval(() => fs.existsSync(process.argv[1]) || (${end}), 10)`;
      const steps = [
        { name: 'first', command: ['node', '-e', waiting, folder], background: true },
        { name: 'second', command: ['rmdir', folder] },
      ];
      const report = await runSteps(steps, resolve(__dirname, '../../..'), process.env, () => undefined);
      rmSync(folder, { recursive: true, force: true });
      expect(report).toMatchObject({ passed: 2 - failures.length, failures });
    },
    120_000,
  );
});
