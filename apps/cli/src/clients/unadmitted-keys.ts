import { type CallOptions } from '@concordat/client';
import { type StateClient } from '@concordat/client/internal';
import { nativeHash } from '@concordat/crypto';
import { clientId, fromBase64Url } from '@concordat/protocol';
import { keysOf } from '@concordat/shared-state';
import { cellText } from '@concordat/tooling';
import { existingApp } from '../applications/deployed';

/** A key that has rights, but that a closed swarm refuses. */
export interface UnadmittedKey {
  readonly id: string;
  /** The places that list the key, such as `approver in the policy pay`. */
  readonly uses: readonly string[];
}

export const unadmittedText = ({ id, uses }: UnadmittedKey): string =>
  `the key ${id}, which no party admitted (${cellText(uses)})`;

/**
 * Finds the keys in policies, namespaces and applications that no party admitted. Operators' and members' keys need no
 * admission. The list of namespaces is one member's unverified response.
 */
export async function unadmittedKeys(swarm: StateClient, options: CallOptions): Promise<UnadmittedKey[]> {
  const [policies, { namespaces }, { operators }] = await Promise.all([
    swarm.tickets.policies(options),
    swarm.call('get_state_usage', {}),
    swarm.changes.list(options),
  ]);
  const uses = new Map<string, string[]>();
  const add = (ids: readonly string[] | 'anybody', use: string): void => {
    for (const id of ids === 'anybody' ? [] : ids) uses.set(id, [...(uses.get(id) ?? []), use]);
  };
  for (const { name, requesters, approvers, executors } of policies) {
    add(requesters, `requester in the policy ${name}`);
    add(approvers.flatMap(keysOf), `approver in the policy ${name}`);
    add(executors, `executor in the policy ${name}`);
  }
  for (const { prefix, writers, readers = [] } of namespaces) {
    add(writers, `writer of '${prefix}'`);
    add(readers, `reader of '${prefix}'`);
  }
  for (const { name } of await swarm.apps.list(options)) {
    const app = await existingApp(swarm, name, options);
    add(app?.callers ?? [], `caller of the application ${name}`);
    add(app?.readers ?? [], `reader of the application ${name}`);
  }
  for (const { key } of operators) uses.delete(clientId(nativeHash, fromBase64Url(key)));
  for (const key of swarm.clients.memberKeys ?? []) uses.delete(clientId(nativeHash, key));
  const clients = await swarm.clients.getMany([...uses.keys()], options);
  return [...uses].flatMap(([id, places], index) => (clients[index] === null ? { id, uses: places } : []));
}
