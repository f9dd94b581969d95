import { type Problem } from '@concordat/service';
import { type StatusPort } from './member-port';

/**
 * Reports each member against which there is evidence, with the way to clear it. Evidence is about a key, so it
 * outlasts an isolation and a release (Spec §8).
 */
export function byzantineProblems(member: StatusPort): Problem[] {
  const { genesis, committee } = member;
  const proven = member.swarm().members.filter(({ state }) => state === 'byzantine');
  return proven.map(({ nodeId, member: index }) => {
    const isIsolated = !committee.isVoter(index);
    const release = isIsolated ? `, and then run \`concordat member release --node-id ${nodeId}\`` : '';
    const replace =
      genesis.local === true
        ? `run \`concordat member replace-node --node-id ${nodeId}\``
        : `replace its key with \`concordat member rotate --node-id ${nodeId} --key NEW_KEY_FILE\` ("Replace a member" in the operator's manual)${release}`;
    const message =
      `${nodeId} ${isIsolated ? 'is isolated, and' : 'has voting rights, but'} its key has signed contradictory messages, so it counts as ` +
      'Byzantine until that key is replaced. A release or a restart does not change that. ' +
      `Find the cause with \`concordat audit evidence\`, remove it, and ${replace}.`;
    return { code: 'byzantine_member', message };
  });
}
