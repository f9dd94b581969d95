import { utf8Bytes } from '@concordat/protocol';
import type { Basis } from '../callers';
import type { OperatorChange } from '../changes/types';
import type { AppClients, DeployApp } from './types';

/** Two lists of this length fit into the size up to which the history shows a change. */
const RECORDED_CLIENTS_MAX = 256;

/** Returns a list of clients, or its length if it is too long to record. */
export const recordedClients = (clients: AppClients): AppClients | number =>
  clients !== 'anybody' && clients.length > RECORDED_CLIENTS_MAX ? clients.length : clients;

/**
 * Returns a valid request as the history and the audit log record it. A deployment has `sha256` in place of its code,
 * and the number of clients in place of a long list.
 */
export function recordedRequest(
  hash: Basis['hash'],
  request: Readonly<Record<string, unknown>>,
): Record<string, unknown> {
  if (request['op'] !== 'deploy_app') return request;
  const { code, callers, readers, ...terms } = request as typeof request & DeployApp;
  return {
    ...terms,
    sha256: hash(utf8Bytes(code)).toHex(),
    callers: recordedClients(callers),
    ...(readers !== undefined && { readers: recordedClients(readers) }),
  };
}

/** Applies `recordedRequest` to the request of a change, if it has one. */
export function recordedChange(hash: Basis['hash'], change: OperatorChange): OperatorChange {
  if (change.kind !== 'state') return change;
  return { ...change, request: { ...recordedRequest(hash, change.request), op: change.request.op } };
}
