import { type Findings, isAnswered, linkedServers, type Probes, type Survey } from '@concordat/nats';
import { subjectsOf } from '@concordat/protocol';
import { type MembershipPort } from './member-port';

/**
 * Scores each NATS server by the number of servers with which it can exchange votes. Servers that are linked to the
 * server `anchor` get an extra half point. This breaks ties, so that members that use the same anchor move to the same
 * group of servers.
 */
export function scoreLinks(links: ReadonlyMap<string, readonly string[]>, anchor: string): Map<string, number> {
  return new Map([...links].map(([server, linked]) => [server, linked.length + (linked.includes(anchor) ? 0.5 : 0)]));
}

/** Scores each NATS server by the number of other members that respond through it. */
async function surveyReach(member: MembershipPort, probes: Probes, current: string, survey: Survey): Promise<Findings> {
  const { nodeId, committee, genesis } = member;
  const subjects = subjectsOf(genesis.swarm);
  const links = await linkedServers(probes, [subjects.direct(nodeId, nodeId, 'status')]);
  const groupSize = (server: string): number => links.get(server)?.length ?? 0;
  // In the first survey, consider only servers in a group at least as large as the current server's group. When a NATS
  // cluster splits, the members on the smaller side therefore move first. A server that drops all messages always
  // scores 0.
  const groupSizeMin = Math.max(1, survey.isFirst ? groupSize(current) : 0);
  const others = committee.table.members.map((other) => other.nodeId).filter((other) => other !== nodeId);
  const results = await Promise.all(
    [...probes].map(async ([server, connection]) => {
      const answers = await Promise.all(others.map((other) => isAnswered(connection, subjects.api('health', other))));
      const answering = others.filter((_, index) => answers[index]);
      return { server, answering, score: groupSize(server) >= groupSizeMin ? 1 + answering.length : 0 };
    }),
  );
  const here = results.find(({ server }) => server === current)?.answering ?? [];
  return {
    scores: new Map(results.map(({ server, score }) => [server, score])),
    // This survey runs when the member cannot reach a quorum. If a quorum still responds to test requests through the
    // current server, the scores do not explain the problem.
    isUnexplained: committee.isQuorum([nodeId, ...here].flatMap((name) => committee.indexOf(name) ?? [])),
  };
}

/** Scores the NATS servers by whether test messages pass between them on the subjects of this member's votes. */
async function surveyVotes(member: MembershipPort, probes: Probes, current: string, survey: Survey): Promise<Findings> {
  const { nodeId, committee, genesis } = member;
  const subjects = subjectsOf(genesis.swarm);
  const voteSubjects =
    committee.table.engine === 'pbft'
      ? [subjects.consensus(nodeId, 'prepare'), subjects.consensus(nodeId, 'commit')]
      : [subjects.direct(nodeId, nodeId, 'vote')];
  const links = await linkedServers(probes, voteSubjects);
  // Sort the servers by id, not by address. Members may use different addresses for the same server, but all see the
  // same id.
  const idOf = (server: string): string => probes.get(server)?.info?.server_id ?? '';
  const working = [...links].filter(([, linked]) => linked.length > 0).map(([server]) => server);
  const [lowest = current] = working.sort((a, b) => (idOf(a) < idOf(b) ? -1 : 1));
  const anchor = survey.isReturn || survey.switches > 0 ? current : lowest;
  return { scores: scoreLinks(links, anchor), isUnexplained: survey.trouble === 'stalled' };
}

/**
 * Scores the NATS servers that the member could use. If the member cannot reach a quorum, the score counts the members
 * that respond through each server. Otherwise the score reflects whether votes pass between the servers.
 */
export const surveyServers = (
  member: MembershipPort,
  probes: Probes,
  current: string,
  survey: Survey,
): Promise<Findings> =>
  survey.trouble === 'cut-off'
    ? surveyReach(member, probes, current, survey)
    : surveyVotes(member, probes, current, survey);
