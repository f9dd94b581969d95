import type { CommittedBlock } from '@concordat/consensus';
import { envelopeOf } from '@concordat/consensus/testing';
import { type MemberIndex, sequence } from '@concordat/protocol';
import { WaitsChecker } from './waits';

it.each([
  { state: 8, atMs: 50, waitMs: 50, violations: 0 },
  { state: 8, atMs: 150, waitMs: 150, violations: 1 },
  { state: 7, atMs: 50, waitMs: 900, violations: 1 },
])('an envelope of sequence 8 waits $waitMs ms if its member installs state $state after $atMs ms', (row) => {
  const [lagging, other] = [3 as MemberIndex, 0 as MemberIndex];
  const envelope = envelopeOf('client');
  const blockAt = (at: number) => ({ sequence: at, batch: { envelopes: [envelope] } }) as unknown as CommittedBlock;
  const blame = jest.fn();
  let nowMs = 0;
  const checker = new WaitsChecker(blame, () => nowMs, 100);
  checker.onStable();
  checker.admitted(lagging, envelope);
  checker.executed(other, blockAt(8));
  nowMs = row.atMs;
  checker.installed(lagging, sequence(row.state));
  nowMs = 900;
  checker.executed(lagging, blockAt(row.state + 1));
  expect(checker.longestMs).toBe(row.waitMs);
  expect(blame).toHaveBeenCalledTimes(row.violations);
});
