import { FIRST_PROTOCOL, protocolOf, supports, type ProtocolFeature } from '@concordat/protocol';
import type { Proofs } from '../swarm/proofs';
import { callLimitsOf, type Channel, order } from './channel';
import { StateError } from './state-error';
import type { CallOptions } from './types';

/** A feature that a call needs. */
export interface Requirement {
  readonly feature: ProtocolFeature;
  /** The error message up to the word "protocol", such as "applications require". */
  readonly text: string;
}

/** The parts of a client that execute a request. `checks` is absent if the client has no genesis. */
export interface RequestParts {
  readonly channel: Pick<Channel, 'execute' | 'confirmEpoch' | 'timeoutMs'>;
  readonly checks?: { readonly proofs: Proofs } | undefined;
}

/** Returns false if the swarm's protocol lacks a feature. Without a genesis, it returns true, and the member checks. */
export async function hasFeature(
  { channel, checks }: RequestParts,
  feature: ProtocolFeature,
  options: CallOptions,
): Promise<boolean> {
  const isSupported = (): boolean => checks === undefined || supports(checks.proofs.epochs.newest.table, feature);
  if (isSupported()) return true;
  await channel.confirmEpoch?.(callLimitsOf(options, channel));
  if (isSupported()) return true;
  // The confirmation may be older than an upgrade. The response to a read names the current epoch.
  await order(channel, { op: 'get', key: '~epoch' }, options);
  return isSupported();
}

/** Rejects with CHANGE_REFUSED if the swarm's protocol lacks a feature. */
export async function checkProtocol(
  parts: RequestParts,
  { feature, text }: Requirement,
  options: CallOptions,
): Promise<void> {
  if (parts.checks === undefined || (await hasFeature(parts, feature, options))) return;
  const { table } = parts.checks.proofs.epochs.newest;
  throw new StateError(
    'CHANGE_REFUSED',
    `${text} protocol ${FIRST_PROTOCOL[feature]}, but this swarm uses protocol ${protocolOf(table)}: see \`concordat member upgrade\``,
  );
}
