import { Epochs, memberIndex, nodeId, portableHash, sequence } from '@concordat/protocol';
import { Context } from '../member/context';
import { ReplayFilter } from '../member/replay-filter';
import { Timeouts } from '../member/timeouts';
import { Pool } from '../pool';
import { DEFAULT_REPLICA_CONFIG } from '../replica-config';
import { testCommittee, testLedger } from '../testing/fixtures';
import { Progress } from './progress';

/** Returns how long a member waits before it blames the leader, while an epoch ends. */
function waitedMs(roundTripMs: number, isReachable: boolean): number {
  const committee = testCommittee();
  const pool = new Pool({ envelopesMax: 1, bytesMax: 1, members: committee.n });
  const epochs = new Epochs(portableHash, committee.table);
  const context = new Context(
    committee,
    memberIndex(1),
    portableHash,
    DEFAULT_REPLICA_CONFIG,
    pool,
    testLedger(committee),
    epochs,
    nodeId('node-1'),
    new ReplayFilter(1n),
    undefined,
    new Timeouts(DEFAULT_REPLICA_CONFIG, () => roundTripMs),
  );
  context.certifiedBoundary = sequence(48);
  const progress = new Progress(context);
  progress.update();
  const touch = { isOutOfTouch: false, isReachable: () => isReachable };
  for (let expiries = 0; expiries < 1_000; expiries++) if (progress.isLeadersFault(touch)) break;
  return context.drain().reduce((sum, effect) => sum + (effect.kind === 'startTimer' ? effect.delayMs : 0), 0);
}

it.each([
  ['gives a reachable leader four timeouts', 0, true, 2_000],
  ['gives a reachable leader four raised timeouts if the quorum is distant', 100, true, 2_400],
  ['gives an unreachable leader only the configured timeout', 100, false, 500],
])('while an epoch ends, a PBFT member %s', (_, roundTripMs, isReachable, expectedMs) => {
  expect(waitedMs(roundTripMs, isReachable)).toBe(expectedMs);
});
