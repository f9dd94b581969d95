import type { CommittedBlock } from '@concordat/consensus';
import {
  fromBase64Url,
  namedOperators,
  OUTCOMES,
  protocolOf,
  utf8Text,
  violation,
  type Committee,
  type EpochTable,
  type TableAccess,
  type TableChange,
} from '@concordat/protocol';
import { quickJsSandbox } from '@concordat/sandbox';
import {
  encodeStateRequest,
  isFailure,
  isRead,
  readStateRequest,
  SharedState,
  type Result,
} from '@concordat/shared-state';
import { orderedIn, type OrderedRequest } from '../state/executed-requests';
import type { Cluster } from '../world/cluster';

/** Applies the part of a change that the shared state sees before the next epoch: whose keys count. */
function withSigners(table: EpochTable, change: TableChange): EpochTable {
  if (change.kind === 'together') return change.changes.reduce(withSigners, table);
  if (change.kind === 'rotate') {
    const publicKey = fromBase64Url(change.public_key);
    const members = table.members.map((each) => (each.nodeId === change.node_id ? { ...each, publicKey } : each));
    return { ...table, members };
  }
  if (change.kind === 'leave')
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

const NOBODY = { signer: { kind: 'client', publicKey: new Uint8Array(32) }, signerKey: 'c:nobody' } as const;

/**
 * Executes a write that is refused, and counts towards no work limit. The state is then the one on which the first write
 * of a batch executes: it lacks the tickets and records whose time has passed.
 */
export function prepareWrite(state: SharedState, time: number): void {
  state.executorOf(NOBODY, time)(encodeStateRequest({ op: 'expire_tickets', tickets: [] }));
}

function isWrite(value: Uint8Array, { table }: Committee): boolean {
  const request = readStateRequest(value, protocolOf(table));
  return !isFailure(request) && !isRead(request);
}

/** A request, its result and tree steps in the replay, and the newest decided table before it. */
export interface ReplayedRequest {
  readonly request: OrderedRequest;
  readonly result: Result | undefined;
  readonly steps: number;
  readonly newest: EpochTable;
}

/** A position in the replay of a log. */
export interface Replayed {
  readonly state: SharedState;
  readonly time: number;
  readonly sequence: number;
  /** The last request. Absent between batches, and before a batch's first write. */
  readonly executed?: ReplayedRequest;
  readonly isBeforeWrite?: true;
}

/**
 * Executes the log on a new state, and yields it at the start, before each batch's first write, and after each request
 * and batch. The log shows which changes of the member table were refused; the operators' checker verifies those refusals.
 */
export function* replay(cluster: Cluster, blocks: readonly CommittedBlock[]): Generator<Replayed> {
  const basis = { ...cluster.signatures.basis, sandbox: quickJsSandbox };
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
  const { store } = state.clients.parts;
  yield { state, time: 0, sequence: 0 };
  for (const block of blocks) {
    const { sequence, batch, logTime: time } = block;
    if (epochs.at(sequence).epoch !== committee.epoch) {
      committee = epochs.at(sequence);
      table = committee.table;
      state.beginEpoch({ ...basis, committee, tableAccess });
    }
    const executors = new Map(batch?.envelopes.map((each) => [each, state.executorOf(each, time)]));
    let hasWrite = false;
    for (const request of orderedIn(block)) {
      const { envelope, value, result: logged } = request;
      if (!hasWrite && logged !== undefined && isWrite(value, committee)) {
        hasWrite = true;
        prepareWrite(state, time);
        yield { state, time, sequence, isBeforeWrite: true };
      }
      const newest = table;
      if (request.isSystem && request.outcome === OUTCOMES.decided)
        tableAccess.apply((JSON.parse(utf8Text(value)) as { operation: TableChange }).operation);
      wasRefused = logged !== undefined && 'status' in logged && logged.status === 'failed';
      const stepsBefore = store.steps;
      const result = logged && executors.get(envelope)?.(value);
      yield { state, time, sequence, executed: { request, result, steps: store.steps - stepsBefore, newest } };
    }
    state.endBatch();
    yield { state, time, sequence };
  }
}
