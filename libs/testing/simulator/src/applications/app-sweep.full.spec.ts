import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { runSchedule } from '../schedules/run-schedule';
import { FIRST_CODE } from './board-code';

describe('a simulation with applications', () => {
  it('deploys the task board of the documentation', () => {
    expect(FIRST_CODE).toBe(readFileSync(resolve(__dirname, '../../../../../docs/examples/task-board.mjs'), 'utf8'));
  });

  it('violates no invariant, and has the same trace when the sandbox has already run the code', () => {
    const { report, applications, traceHash } = runSchedule(1, { applications: true });
    expect(report).toBe('');
    expect(applications).toContain('upgraded_with_data');
    expect(runSchedule(1, { applications: true }).traceHash).toBe(traceHash);
  }, 120_000);

  it('violates no invariant if the calls of one agent reach the work limit of a batch', () => {
    expect(runSchedule(134564100, { applications: true, engine: 'hotstuff' }).report).toBe('');
  }, 120_000);
});
