import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isId } from '@concordat/protocol';
import {
  CliError,
  EXIT,
  keepOutOfGit,
  localNodeId,
  makeKey,
  proveMemberKey,
  readMemberKey,
  usageError,
} from '@concordat/tooling';
import { type MemberPaths, memberPathsIn, type SwarmState } from '../folder/state-folder';
import { freePorts } from '../processes/ports';
import { StartWait } from '../start/start-wait';
import { following, untilMembersPass } from './health-wait';
import { LocalOperators } from './local-operators';
import { untilItVotes, type ChangedSwarm } from './member-change';
import { statusesOf } from './member-status';

const HOST = '127.0.0.1';

/** A member that was added to a running swarm. */
export interface Added {
  readonly node_id: string;
  /** The first epoch in which the member votes. */
  readonly epoch: number;
  readonly url: string;
  readonly pid: number | null;
  /** Set if the swarm tolerates no further failure. */
  readonly warning?: string | undefined;
}

/**
 * Creates the directory and key of a new member. The default name is the next free node-<n>. Throws a CliError on
 * failure.
 */
export function createMemberPaths(
  { genesis, genesisFile }: Pick<SwarmState, 'genesis' | 'genesisFile'>,
  wanted?: string,
): MemberPaths {
  const folder = dirname(genesisFile);
  const node = wanted ?? nextName(folder);
  const own = join(folder, node);
  if (existsSync(own)) throw usageError(`${own} already exists: \`concordat up\` runs this member.`);
  keepOutOfGit(folder, [node]);
  mkdirSync(own, { mode: 0o700 });
  const paths = memberPathsIn(folder, genesis, node);
  makeKey(paths.keyFile, genesis.table.signatureScheme);
  return paths;
}

function nextName(folder: string): string {
  const taken = readdirSync(folder).filter(isId);
  for (let index = 0; ; index++) {
    const name = localNodeId(index);
    if (!taken.includes(name)) return name;
  }
}

/**
 * Starts a new member and makes it join the running swarm. Rejects with a CliError on failure. If the join request was
 * already sent, the new process keeps running, because the swarm may still decide the request.
 */
export async function addMember(wanted: string | undefined, { swarm, state, token }: ChangedSwarm): Promise<Added> {
  const voter = (await statusesOf(swarm)).find((one) => one.state === 'ready')?.member;
  if (voter === undefined) throw new CliError(EXIT.no, 'NO_QUORUM', 'no member is ready to decide on adding a member.');
  const operators = await LocalOperators.of({ state, url: voter.url, token });
  const [port = 0] = await freePorts(1, HOST);
  const paths = createMemberPaths(state, wanted);
  const member = swarm.add(paths, port);
  let isAsked = false;
  try {
    const [laggard] = await untilMembersPass([member], following, new StartWait());
    if (laggard !== undefined)
      throw new CliError(
        EXIT.no,
        'NOT_HEALTHY',
        `${paths.nodeId} is not following the other members: ${laggard.reason}`,
      );
    const proof = proveMemberKey(state.genesis, paths.nodeId, readMemberKey(paths.keyFile));
    isAsked = true;
    const { effective_epoch: epoch, warning } = await operators.approve({ kind: 'join', ...proof });
    await untilItVotes(member);
    return {
      node_id: paths.nodeId,
      epoch,
      url: member.url,
      pid: member.process.pid ?? null,
      warning,
    };
  } catch (thrown) {
    if (!isAsked) await swarm.drop(member);
    throw thrown;
  }
}
