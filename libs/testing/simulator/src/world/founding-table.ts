import { createEpochTable, type EpochTable, type Hash } from '@concordat/protocol';
import { nodeName } from './epoch-history';
import type { SimulatedKey } from '../keys/key-scheme';
import type { FoundingOperators } from '../operators/draws';
import type { ScheduleOptions } from '../schedules/schedule';
import { stubBlsKey } from '../keys/stub-shares';

/** A capacity of the client table whose shares one schedule can fill. */
const SMALL_CLIENT_TABLE = 512;

/**
 * Creates the member table of a simulated swarm's first epoch. The table has an operator if the schedule needs one for
 * membership changes, tickets or clients. `several` replaces that operator.
 */
export function foundingTable(
  hash: Hash,
  options: ScheduleOptions,
  keys: readonly SimulatedKey[],
  operator?: SimulatedKey,
  several?: FoundingOperators,
): EpochTable {
  const { engine, certificateForm, f, checkpointInterval, windowSize, logTimeBoundMs, membership } = options;
  const { observers, weights, leaderElection, changes } = membership;
  const nodes = keys.map((key, index) => ({
    nodeId: nodeName(index),
    publicKey: key.publicKey,
    weight: weights[index] ?? 1,
    ...(certificateForm === 'bls-aggregate' ? { bls: stubBlsKey(hash, key) } : {}),
  }));
  const needsOperator = options.tickets || options.admittedClients || options.applications || options.passkeys === true;
  return createEpochTable({
    members: nodes,
    protocol: options.protocol,
    weightedVoting: weights.length > 0,
    operators:
      operator !== undefined && (observers > 0 || changes.length > 0 || needsOperator) ? [operator.publicKey] : [],
    ...(options.clientFocus === 'records' && { clientsMax: SMALL_CLIENT_TABLE }),
    ...(several && {
      operators: [...several.honest, ...several.hostile].map(({ publicKey }) => publicKey),
      operatorThreshold: several.threshold,
    }),
    ...{ engine, certificateForm, leaderElection, f, checkpointInterval, windowSize, logTimeBoundMs },
  });
}
