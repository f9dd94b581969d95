import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { renameFile } from '@concordat/files';
import { CliError, EXIT, makeKey, proveMemberKey, readMemberKey, usageError } from '@concordat/tooling';
import { CLIENT_CHANGES, CLIENT_RECORDS } from '../folder/client-files';
import { LocalOperators } from './local-operators';
import { memberApi } from './member-api';
import { untilItVotes, type ChangedSwarm } from './member-change';
import { type LocalMemberStatus, statusesOf } from './member-status';

/** The name prefix of the directories that contain a replaced member's old files. */
const OLD = 'old-';

/** The result of replacing a member. */
export interface Replaced {
  readonly node_id: string;
  /** The first epoch in which the member votes with its new key. */
  readonly epoch: number;
  /** The directory that contains the member's previous files. */
  readonly old_files: string;
}

/**
 * Replaces an unavailable or Byzantine member of a running swarm: creates a new key and an empty data directory, and has the other
 * members approve the key. The old key never votes again, because its earlier votes are unknown. The old files are
 * kept. Rejects with a CliError on failure, and can then be retried.
 */
export async function replaceMember(nodeId: string, { swarm, state, token }: ChangedSwarm): Promise<Replaced> {
  const statuses = await statusesOf(swarm);
  const own = statuses.find(({ member }) => member.nodeId === nodeId);
  const paths = swarm.places.find((member) => member.nodeId === nodeId);
  if (own === undefined || paths === undefined) throw usageError(`this swarm has no member ${nodeId}.`);
  checkReplaceable(own, statuses);
  const other = statuses.find((one) => one !== own && one.state === 'ready');
  if (other === undefined)
    throw new CliError(EXIT.no, 'NO_QUORUM', `no other member is ready to decide on a new key for ${nodeId}.`);
  const operators = await LocalOperators.of({ state, url: other.member.url, token });
  const oldFiles = freeFolder(dirname(paths.keyFile));
  // The member follows the log without voting until the other members have approved its new key.
  await own.member.process.restart({}, () => {
    setAside(dirname(paths.keyFile), oldFiles);
    makeKey(paths.keyFile, state.genesis.table.signatureScheme);
  });
  const proof = proveMemberKey(state.genesis, nodeId, readMemberKey(paths.keyFile));
  const { node_statuses: nodes } = await memberApi(other.member.url, token).call('get_cluster_status');
  const isMember = nodes.some((node) => node.node_id === nodeId);
  let applied = await operators.approve({ kind: isMember ? 'rotate' : 'join', ...proof });
  if (own.isIsolated) applied = await operators.approve({ kind: 'release', node_id: nodeId });
  await untilItVotes(own.member);
  return { node_id: nodeId, epoch: applied.effective_epoch, old_files: oldFiles };
}

/** Throws a CliError unless the member is out, or is proven Byzantine and the swarm does not need its vote. */
export function checkReplaceable(own: LocalMemberStatus, statuses: readonly LocalMemberStatus[]): void {
  const { nodeId } = own.member;
  if (own.state === 'out') return;
  if (statuses.some(({ health }) => health?.byzantine_nodes.includes(nodeId) === true)) {
    const unready = statuses.filter((one) => one !== own && one.state !== 'ready').length;
    if (unready < (own.health?.byzantine_threshold ?? Infinity)) return;
    throw new CliError(
      EXIT.no,
      'NO_QUORUM',
      `the swarm may have no quorum without ${nodeId}: restore the other members first, or use \`concordat member rotate\`.`,
    );
  }
  if (own.state === 'ready')
    throw usageError(
      `${nodeId} is participating: use \`concordat member rotate\` to change the key of a working member.`,
    );
  throw new CliError(
    EXIT.no,
    'COMING',
    `${nodeId} is still starting or catching up, and shows no sign of lost data: ${own.reason}`,
  );
}

/** Returns the first unused `old-<n>` directory name. */
function freeFolder(own: string): string {
  for (let number = 1; ; number++) {
    const folder = join(own, `${OLD}${number}`);
    if (!existsSync(folder)) return folder;
  }
}

/** Moves a member's files into the directory `to`, except for its logs, its clients and earlier `old-<n>` directories. */
function setAside(own: string, to: string): void {
  mkdirSync(to, { recursive: true, mode: 0o700 });
  for (const name of readdirSync(own))
    if (![OLD, 'member.log', CLIENT_CHANGES, CLIENT_RECORDS].some((kept) => name.startsWith(kept)))
      renameFile(join(own, name), join(to, name));
}
