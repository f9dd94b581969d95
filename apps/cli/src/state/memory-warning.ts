import { roundedSizeText } from '../arguments/size';
import { type Session } from '../session';
import { type OfflineOptions, withSwarm } from './connection';

/** Warns if the contacted member could not store a shared state of this size. Connects as `withWrite` does. */
export async function warnOfMemory(bytes: number, options: OfflineOptions, session: Session): Promise<void> {
  const { timeoutMs, out } = options;
  const status = await withSwarm(
    options,
    session,
    // The change itself reports a member that does not respond.
    (swarm) => swarm.call('get_cluster_status', {}, { timeoutMs }).catch(() => undefined),
    out === undefined ? 'operator' : 'client',
  );
  const memory = status?.memory;
  if (memory === undefined || bytes <= memory.state_bytes_max) return;
  session.output.warning(
    `the contacted member has ${roundedSizeText(memory.limit_bytes)} of memory, and can store a shared state of ${roundedSizeText(memory.state_bytes_max)}. It could crash before the state reaches ${roundedSizeText(bytes)}: give every member more memory, or choose a lower limit. After the change, \`concordat status\` says how much a member needs.`,
  );
}
