import { CliError, commandLine, EXIT } from '@concordat/tooling';
import { type LocalSwarm } from '../local-swarm';
import { dataIsUnchanged, TIMEOUT_ADVICE } from '../start/timeout-advice';
import { type StartWait } from '../start/start-wait';
import { type LocalMemberStatus } from './member-status';

/** A member that is not participating in the swarm. */
export interface Missing {
  readonly nodeId: string;
  readonly reason: string;
  /** Advice for the user. Undefined if no action is needed. */
  readonly help: string | undefined;
}

/** Returns the members that are not participating, each with a reason and advice. */
export const missingOf = (statuses: readonly LocalMemberStatus[], folder: string): Missing[] =>
  statuses
    .filter(({ state }) => state !== 'ready')
    .map((status) => ({
      nodeId: status.member.nodeId,
      reason: status.reason,
      help: helpFor(status, folder),
    }));

/**
 * Returns advice for an unavailable member. If the member's vote log is lost, only a new key is safe, because the
 * member no longer knows what the old key has signed.
 */
function helpFor(
  { member: { nodeId }, isIsolated, answers, state }: LocalMemberStatus,
  folder: string,
): string | undefined {
  if (state !== 'out') return undefined;
  const replace = commandLine('member', 'replace-node', '--node-id', nodeId, '--data', folder);
  if (isIsolated) return `give it a new key so that it can vote again: ${replace}`;
  return answers ? undefined : `if its key or its data are lost or damaged, replace it: ${replace}`;
}

/** Formats an unavailable member for JSON output. */
export const missingValue = ({ nodeId, reason, help }: Missing): object => ({
  node_id: nodeId,
  reason,
  help: help ?? null,
});

/** Describes an unavailable member in one sentence. */
export const missingText = ({ nodeId, reason, help }: Missing): string =>
  `${nodeId} is not participating: ${reason.replace(/\.$/, '')}${help === undefined ? '' : `; ${help}`}`;

/**
 * Creates the error for a swarm without a quorum, including the last log lines of one member that exited. It does not
 * suggest replacing members, because that needs a quorum. Only a member can tell whether its data is damaged, so the
 * error never suggests deleting anything.
 */
export function noQuorum(
  missing: readonly Missing[],
  swarm: Pick<LocalSwarm, 'deathsOf' | 'lastLinesOf'>,
  folder: string,
  wait: StartWait,
): CliError {
  const ended = missing.filter(({ nodeId }) => swarm.deathsOf(nodeId) !== undefined);
  const [first] = ended;
  const who = missing.map((one) => missingText({ ...one, help: undefined }));
  const way =
    first === undefined
      ? TIMEOUT_ADVICE
      : `Fix the problems above, and repeat the command. If these members' keys or data are lost, a successor swarm can continue from the decided state (\`${commandLine('operator', 'sign-succession', '--help')}\`).`;
  const timeout = wait.hasTimedOut ? `, and ${wait.timeoutText}` : '';
  const logLines = first === undefined ? [] : [swarm.lastLinesOf(first.nodeId)];
  const code = ended.length === missing.length ? 'MEMBER_ENDED' : 'NO_QUORUM';
  const lines = [
    `too few members are participating to form a quorum, so nothing can be decided${timeout}.`,
    ...who,
    `${dataIsUnchanged(folder)} ${way}`,
    ...logLines,
  ];
  return new CliError(EXIT.no, code, lines.filter((line) => line !== '').join('\n'));
}
