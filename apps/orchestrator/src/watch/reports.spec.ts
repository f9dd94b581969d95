import { type SuspectedThreat } from '@concordat/guards';
import { utf8Bytes } from '@concordat/protocol';
import { Reports } from './reports';

const threat: SuspectedThreat = {
  ...{ id: 't1', certainty: 'suspected', kind: 'slow-leader', level: 'medium', members: ['n1', 'nobody'] },
  ...{ reasons: [], since: 0, seen: 0, over: false, score: 0.5 },
};
const reportsOf = (counts = true): Reports =>
  new Reports({
    notes: {
      read: () =>
        counts
          ? ({ at: 0, content: threat, sender: 'monitor', isOperator: false } as never)
          : { refused: 'it is signed by nobody' },
    },
    isMember: (name) => name === 'n1',
    monotonicMs: () => 0,
  });
const said = (bytes: number): Uint8Array => utf8Bytes(JSON.stringify('x'.repeat(bytes)));

it('the threat response service accepts only validly signed threat reports, and drops suspects that are not cluster members', () => {
  expect(reportsOf().read(said(1))).toEqual({ threat: { ...threat, members: ['n1'] }, sender: 'monitor' });
  expect(reportsOf(false).read(said(1))).toBeUndefined();
});

it('the threat response service drops threat reports from a monitoring service that exceeds its rate limit', () => {
  const reports = reportsOf();
  const heard = Array.from({ length: 2_000 }, () => reports.read(said(1_000))).filter((report) => report !== undefined);
  expect(heard.length).toBeGreaterThan(500);
  expect(heard.length).toBeLessThan(1_100);
});
