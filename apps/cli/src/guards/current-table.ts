import type { StateClient } from '@concordat/client/internal';
import { type Epochs, operatorThresholdOf } from '@concordat/protocol';
import { CliError, EXIT, fetchEpochs, readGenesisFile } from '@concordat/tooling';
import { apiOf } from '../member-api';
import { type ServerOptions, type Session } from '../session';

const THRESHOLD_TIMEOUT_MS = 3_000;

/** Fetches and verifies the newest epochs and all from `since` on, at least up to one that a quorum has confirmed. */
export async function currentEpochs(swarm: StateClient, genesisFile: string, since = Infinity): Promise<Epochs> {
  const genesis = readGenesisFile(genesisFile);
  const { epoch } = await swarm.confirmedEpoch();
  const epochs = await fetchEpochs(swarm, genesis, { since });
  if (epochs.newest.epoch >= epoch) return epochs;
  throw new CliError(
    EXIT.unreachable,
    'UNREACHABLE',
    `the contacted member has not reached epoch ${epoch}: try again, or pass another --server.`,
  );
}

/**
 * Returns true if one operator's signature is not enough. It asks a member whose address is known, and otherwise uses
 * the genesis. The result only selects how a command proceeds; the receivers enforce the threshold.
 */
export async function needsSeveralOperators(
  options: ServerOptions & { readonly genesis: string },
  session: Session,
): Promise<boolean> {
  const member = options.server ?? session.setting('CONCORDAT_URL') ?? session.target.urlsOf('member')[0];
  try {
    if (member !== undefined) {
      const status = await apiOf(options, session).call('get_cluster_status', {}, { timeoutMs: THRESHOLD_TIMEOUT_MS });
      return (status.operator_threshold ?? 1) > 1;
    }
  } catch (thrown) {
    if (!(thrown instanceof CliError)) throw thrown;
  }
  return operatorThresholdOf(readGenesisFile(options.genesis).table) > 1;
}
