import { quorumByCount } from '@concordat/protocol';
import { CALM, runSchedule, type ScheduleOptions, type ScheduleResult } from '../index';

jest.mock('../../../../core/protocol/src/epochs/quorum', () => {
  const actual = jest.requireActual<Readonly<Record<string, () => unknown>>>(
    '../../../../core/protocol/src/epochs/quorum',
  );
  return { ...actual, quorumByCount: jest.fn(actual['quorumByCount']) };
});

/**
 * A minimal scenario, found by the simulator, in which nine members disagree if a quorum has only five members (ADR
 * 19). It has one request, no lost or late messages, and one Byzantine member, although the swarm should tolerate two.
 * The simulator must tolerate the undersized certificates, so that the run continues until the members disagree.
 */
const SPLIT: ScheduleOptions = {
  ...CALM,
  members: 9,
  f: 2,
  workload: { ...CALM.workload, clients: 1, envelopes: 1, requestsMax: 1 },
  liars: [{ member: 0, strategy: 'equivocating-leader' }],
  tolerated: ['certificate'],
};

describe('nine members with f = 2 and an equivocating leader', () => {
  const run = (quorum: number): ScheduleResult => {
    jest.mocked(quorumByCount).mockReturnValue(quorum);
    return runSchedule(2, SPLIT);
  };

  it('decide conflicting batches if the quorum size is wrongly set to 2f + 1 = 5', () => {
    const { violations, stats } = run(5);
    const split = violations.find(({ rule }) => rule === 'agreement');
    expect(split?.text).toMatch(/^digest at sequence \d is [0-9a-f]{64}, but [0-9a-f]{64} at member \d$/);
    expect(stats.view).toBe(0);
  });

  it('agree and obtain evidence against the leader if the quorum size is 6', () => {
    const { report, stats } = run(6);
    expect(report).toBe('');
    expect(stats).toMatchObject({ accused: 1, view: 1 });
    expect(stats.decided).toBeGreaterThan(0);
  });
});
