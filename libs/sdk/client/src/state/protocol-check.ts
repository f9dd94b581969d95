import { type EpochTable, protocolOf } from '@concordat/protocol';
import type { Proofs } from '../swarm/proofs';
import { callLimitsOf, type Channel, order } from './channel';
import { StateError } from './state-error';
import type { CallOptions } from './types';

/** A feature that older protocols lack. */
interface Feature {
  readonly isIn: (table: EpochTable) => boolean;
  /** The beginning of the error message, which names the feature and its protocol. */
  readonly requirement: string;
}

/** The parts of a client that execute a request. `checks` is absent if the client has no genesis. */
export interface RequestParts {
  readonly channel: Pick<Channel, 'execute' | 'confirmEpoch'>;
  readonly checks?: { readonly proofs: Proofs } | undefined;
}

/** Rejects with CHANGE_REFUSED if the swarm's protocol lacks a feature. Without a genesis, the member checks instead. */
export async function checkProtocol(
  { channel, checks }: RequestParts,
  { isIn, requirement }: Feature,
  options: CallOptions,
): Promise<void> {
  if (checks === undefined || isIn(checks.proofs.epochs.newest.table)) return;
  await channel.confirmEpoch?.(callLimitsOf(options));
  const { table } = checks.proofs.epochs.newest;
  if (isIn(table)) return;
  // The confirmation may be older than an upgrade. The response to a read names the current epoch.
  await order(channel, { op: 'get', key: '~epoch' }, options);
  if (isIn(checks.proofs.epochs.newest.table)) return;
  throw new StateError(
    'CHANGE_REFUSED',
    `${requirement}, but this swarm uses protocol ${protocolOf(table)}: see \`concordat member upgrade\``,
  );
}
