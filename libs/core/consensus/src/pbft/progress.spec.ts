import { Epochs, memberIndex, nodeId, portableHash, sequence } from '@concordat/protocol';
import { Context } from '../member/context';
import { ReplayFilter } from '../member/replay-filter';
import { Pool } from '../pool';
import { DEFAULT_REPLICA_CONFIG } from '../replica-config';
import { testCommittee, testLedger } from '../testing/fixtures';
import { Progress } from './progress';

function progressAtEpochEnd(): Progress {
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
  );
  context.certifiedBoundary = sequence(48);
  const progress = new Progress(context);
  progress.update();
  return progress;
}

it.each([
  ['gives a reachable leader four timeouts', true, [false, false, false, true]],
  ['gives an unreachable leader one timeout', false, [true]],
])('while an epoch ends, a PBFT member %s', (_, isReachable, expected) => {
  const progress = progressAtEpochEnd();
  const touch = { isOutOfTouch: false, isReachable: () => isReachable };
  expect(expected.map(() => progress.isLeadersFault(touch))).toEqual(expected);
});
