import type { Signed } from '@concordat/protocol';
import { stateRecord, type DurableRecord } from '../replica';
import type { Checkpoints } from './checkpoints';
import type { Context } from './context';
import type { Engine } from './engine';
import type { Snapshots } from './snapshots';
import type { Reconfiguration } from './reconfiguration';

/** What a new file of the vote log begins with: all that a restart needs of the files before it (Spec §6). */
export function logBase(
  { ledger, stable, evidence }: Context,
  engine: Engine,
  checkpoints: Checkpoints,
  snapshots: Snapshots,
  reconfiguration: Reconfiguration,
): { records: DurableRecord[]; votes: Signed[] } {
  const { certificate } = checkpoints;
  const start = reconfiguration.start();
  const proofs = evidence.map((proof): DurableRecord => ({ kind: 'evidence', evidence: proof }));
  if (start !== undefined) return { records: [...reconfiguration.past(), ...start, ...proofs], votes: [] };
  // The newest that it told of: older decisions are given up once that is stable, and others may count on it. The stable one too: members
  // that are far behind ask for it.
  const held = snapshots.from(stable);
  const states =
    held.length > 0 ? held : [{ sequence: ledger.executed, bytes: ledger.encode(), pages: ledger.pages() }];
  const records: DurableRecord[] = [...reconfiguration.past(), ...states.map(stateRecord)];
  if (certificate !== undefined) records.push({ kind: 'stable', certificate });
  const own = engine.base();
  records.push(...own.records, ...proofs);
  const checkpoint = checkpoints.ownAt(stable);
  return { records, votes: checkpoint === undefined ? [...own.votes] : [...own.votes, checkpoint] };
}
