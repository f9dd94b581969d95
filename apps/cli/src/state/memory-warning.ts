import { type CallOptions } from '@concordat/client';
import { type StateClient } from '@concordat/client/internal';
import { roundedSizeText } from '../arguments/size';
import { type Session } from '../session';
import { type OfflineOptions, withSwarm } from './connection';

/** Returns a warning if the contacted member could not store a shared state of this size. */
export async function memoryWarnings(
  swarm: StateClient,
  bytes: number,
  { timeoutMs }: Pick<CallOptions, 'timeoutMs'>,
): Promise<string[]> {
  // The change itself reports a member that does not respond.
  const status = await swarm
    .call('get_cluster_status', {}, timeoutMs === undefined ? {} : { timeoutMs })
    .catch(() => undefined);
  const memory = status?.memory;
  if (memory === undefined || bytes <= memory.state_bytes_max) return [];
  return [
    `the contacted member has ${roundedSizeText(memory.limit_bytes)} of memory, and can store a shared state of ${roundedSizeText(memory.state_bytes_max)}. It could crash before the state reaches ${roundedSizeText(bytes)}: give every member more memory, or choose a lower limit. After the change, \`concordat status\` says how much a member needs.`,
  ];
}

/** Prints that warning. Connects as `withWrite` does. */
export async function warnOfMemory(bytes: number, options: OfflineOptions, session: Session): Promise<void> {
  const signer = options.out === undefined ? 'operator' : 'client';
  const warnings = await withSwarm(options, session, (swarm) => memoryWarnings(swarm, bytes, options), signer);
  for (const warning of warnings) session.output.warning(warning);
}
