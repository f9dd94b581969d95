import { nothingSwept, type Clients } from '@concordat/simulator';
import { describeSimulation, reportOf, type SimulateReport } from './report';

const ALL = { sharedState: true, tickets: true, operators: true, unorderedReads: true };

function reportWith(clients: Clients): SimulateReport {
  const failures = [{ seed: 7, rule: 'watch', member: 0, atMs: 1, text: '', traceHash: '', report: '' }];
  const run = { firstSeed: 5, elapsedMs: 1, jobs: 1, canary: undefined, shrunk: undefined };
  return reportOf({ ...run, engine: 'hotstuff', clients, swept: { ...nothingSwept(), failures } });
}

describe('the report of simulations that combine several workloads', () => {
  it.each([
    ['shared_state', 'fenced'],
    ['tickets', 'granted'],
    ['operators', 'applied_join'],
    ['unordered_reads', 'accepted_lock'],
    ['mixed', 'approved_finish'],
  ])(
    'includes a workload\'s event counts in JSON and text output only if that workload is enabled (section "%s")',
    (field, event) => {
      expect(reportWith(ALL)).toHaveProperty([field, event], 0);
      expect(describeSimulation(reportWith(ALL))).toContain(event);
      expect(reportWith({})).not.toHaveProperty(field);
    },
  );

  it('gives a command that replays a violation with the same engine and workloads', () => {
    const report = reportWith(ALL);
    const replay =
      'concordat lab simulate --engine hotstuff --shared-state --tickets --operators --unordered-reads --seed 7';
    expect(report.violations).toMatchObject([{ replay }]);
    expect(describeSimulation(report)).toContain(replay);
  });
});
