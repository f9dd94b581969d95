import type { CommittedBlock } from '@concordat/consensus';
import {
  fromBase64Url,
  namedOperators,
  violation,
  type Committee,
  type EpochTable,
  type TableAccess,
  type TableChange,
} from '@concordat/protocol';
import { SharedState } from '@concordat/shared-state';
import { requestsIn } from '../state/executed-requests';
import type { Cluster } from '../world/cluster';

/** Applies the part of a change that the shared state sees before the next epoch: whose approvals count. */
function withSigners(table: EpochTable, change: TableChange): EpochTable {
  if (change.kind === 'together') return change.changes.reduce(withSigners, table);
  if (change.kind === 'leave' || change.kind === 'rotate')
    return { ...table, members: table.members.filter(({ nodeId }) => nodeId !== change.node_id) };
  if (change.kind !== 'operators') return table;
  const { add = [], remove = [], threshold = table.operatorThreshold ?? 1 } = change;
  const operators = [...namedOperators(table).filter(({ key }) => !remove.includes(key)), ...add];
  return {
    ...table,
    operators: operators.map(({ key }) => fromBase64Url(key)),
    operatorNames: operators.map(({ name }) => name),
    operatorThreshold: threshold,
  };
}

/**
 * Executes the log on a new state, and yields that state at the start and after each state request. The log shows which
 * changes of the member table were refused; the operators' checker verifies those refusals.
 */
export function* replay(
  cluster: Cluster,
  blocks: readonly CommittedBlock[],
): Generator<{ readonly state: SharedState; readonly time: number }> {
  const { basis } = cluster.signatures;
  const { epochs } = cluster.history;
  let committee: Committee = cluster.committee;
  let table = committee.table;
  let wasRefused = false;
  const tableAccess: TableAccess = {
    newest: () => table,
    check: () => (wasRefused ? violation('table_invalid') : undefined),
    apply: (change) => (table = withSigners(table, change)),
  };
  const state = new SharedState({ ...basis, committee, tableAccess });
  yield { state, time: 0 };
  for (const block of blocks) {
    const { sequence, batch, logTime: time } = block;
    if (epochs.at(sequence).epoch !== committee.epoch) {
      committee = epochs.at(sequence);
      table = committee.table;
      state.beginEpoch({ ...basis, committee, tableAccess });
    }
    const executors = new Map(batch?.envelopes.map((each) => [each, state.executorOf(each, time)]));
    for (const { envelope, value, result } of requestsIn(block)) {
      if (result === undefined) continue;
      wasRefused = 'status' in result && result.status === 'failed';
      executors.get(envelope)?.(value);
      yield { state, time };
    }
    state.endBatch();
  }
}
