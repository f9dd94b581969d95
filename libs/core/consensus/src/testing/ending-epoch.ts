import { Epochs, memberIndex, nodeId, portableHash, sequence } from '@concordat/protocol';
import { Context } from '../member/context';
import { ReplayFilter } from '../member/replay-filter';
import type { Timeouts } from '../member/timeouts';
import { Pool } from '../pool';
import { DEFAULT_REPLICA_CONFIG } from '../replica-config';
import { testCommittee, testLedger } from './fixtures';

/** Returns the context of a member that waits for its leader to end the epoch. */
export function contextOfEndingEpoch(timeouts: Timeouts, committee = testCommittee()): Context {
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
    timeouts,
  );
  context.certifiedBoundary = sequence(48);
  return context;
}
