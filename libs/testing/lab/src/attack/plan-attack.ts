import { equalBytes, type Member } from '@concordat/protocol';
import { commandLine, keyFileOf, readMemberKey, usageError } from '@concordat/tooling';
import { type AttackedSwarm } from './attacked-swarm';
import { type Attack } from './attacks';
import { type AttackPlan } from './run-attack';

/** The target, strength and duration of an attack. Each field is an option of `concordat lab attack`. */
export interface AttackOptions {
  /** The data directory of the local swarm. */
  readonly data: string;
  readonly nodeId?: string;
  readonly strength: number;
  /** In seconds. */
  readonly duration: number;
  readonly untilAnswered: boolean;
  /** The broker's URL, for a swarm that `concordat up` does not run. */
  readonly nats?: string;
}

/**
 * Selects the members to use for the attack, and loads their keys. Throws a CliError if a member is unknown, or if its
 * current key is not in the swarm's directory.
 */
export function planAttack(
  attack: Attack,
  { data, nodeId: member, strength, duration, untilAnswered }: AttackOptions,
  swarm: AttackedSwarm,
  selector: string,
): AttackPlan {
  const { table, f } = swarm.committee;
  if (f === 0)
    throw usageError(
      'this swarm tolerates no faulty member, so an attack would stop it. `concordat up --nodes 4` creates a swarm that tolerates one.',
    );
  if (attack.together === true && member !== undefined)
    throw usageError(
      '--node-id cannot be used with the attack "collude", which always uses the last f members of the member table.',
    );
  const chosen =
    member === undefined
      ? table.members.slice(attack.together === true ? -f : -1)
      : table.members.filter(({ nodeId }) => nodeId === member);
  if (chosen.length === 0) throw usageError(`there is no member ${member ?? ''}.`);
  refuseTooMany(
    selector,
    table.members.filter(({ isolated }) => isolated),
    chosen,
    f,
  );
  const members = chosen.map(({ nodeId, publicKey }) => {
    const file = keyFileOf(data, nodeId);
    const key = readMemberKey(file);
    if (!equalBytes(key.publicKey, publicKey))
      throw usageError(`${file} does not contain the current key of ${nodeId}.`);
    return { nodeId, key };
  });
  return { attack, members, strength, durationMs: duration * 1_000, untilAnswered };
}

/**
 * Throws a CliError if the attack would bring the number of faulty members above f, counting isolated members as
 * faulty. Also throws if a chosen member is isolated, because the others would ignore its messages.
 */
function refuseTooMany(selector: string, isolated: readonly Member[], chosen: readonly Member[], f: number): void {
  const [first] = isolated;
  if (first === undefined) return;
  if (new Set([...isolated, ...chosen]).size <= f && !chosen.some((member) => isolated.includes(member))) return;
  const release = commandLine('member', 'release', '--node-id', first.nodeId, '--swarm', selector);
  throw usageError(
    `${first.nodeId} is isolated and already counts as faulty, so this attack would exceed the number of faulty members that the swarm tolerates (${f}). Run \`${release}\` first.`,
  );
}
