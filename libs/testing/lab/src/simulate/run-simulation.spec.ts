import { nothingSwept, runSweep, shrinkSchedule } from '@concordat/simulator';
import { runSimulation } from './run-simulation';

jest.mock('@concordat/simulator', () => ({
  ...jest.requireActual<object>('@concordat/simulator'),
  runSweep: jest.fn(),
  shrinkSchedule: jest.fn(),
}));

describe('a simulation that finds a violation', () => {
  it('reports it before the reduction of the schedule begins', async () => {
    const events: string[] = [];
    const failure = { seed: 5, rule: 'agreement', member: 2, atMs: 1, text: 'differs', traceHash: 'f0', report: '' };
    jest.mocked(runSweep).mockReturnValue({ ...nothingSwept(), failures: [failure] });
    jest.mocked(shrinkSchedule).mockImplementation(() => {
      events.push('reduction');
      return { seed: 5, options: {}, report: '' } as never;
    });
    await runSimulation(
      { engine: 'pbft', clients: {}, firstSeed: 5, count: 1, minutes: undefined, jobs: 1 },
      { update: jest.fn(), succeed: jest.fn(), stop: () => void events.push('end of progress') },
      (message) => void events.push(message),
    );
    expect(events).toEqual([
      'end of progress',
      expect.stringContaining('seed 5 violates agreement: differs'),
      'reduction',
    ]);
  });
});
