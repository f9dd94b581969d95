import { type AnswerOf } from '@concordat/api';
import { EXIT, renderFields, renderTable } from '@concordat/tooling';
import { type Command } from 'commander';
import { roomFields } from '../../clients/room-text';
import { apiOf } from '../../member-api';
import { serverOption, type ServerOptions, type Session } from '../../session';
import { diskFields } from './disk-text';

/** Registers `concordat status`. Exits with 0 if the swarm can make decisions. */
export function registerStatus(program: Command, session: Session): void {
  program
    .command('status')
    .description(
      "Show the swarm's members, leader and health, as seen by one member. Exits with 0 if the swarm can make decisions.",
    )
    .addOption(serverOption())
    .action(
      session.action(async (options: ServerOptions) => {
        const status = await apiOf(options, session).call('get_cluster_status');
        session.output.result(status, () => describeStatus(status));
        return status.consensus_possible ? EXIT.done : EXIT.no;
      }),
    );
}

function describeEpoch({ epoch, next_epoch: next }: AnswerOf<'get_cluster_status'>): string {
  if (next === null) return String(epoch);
  return `${epoch}; epoch ${next.epoch} begins with sequence ${next.first_sequence}`;
}

function describeStatus(status: AnswerOf<'get_cluster_status'>): string {
  const links = status.connectivity.links_down;
  const { ticket_room: room, observers = [] } = status;
  const idle = status.node_statuses.flatMap(({ node_id: node, not_voting_because: why }) =>
    typeof why === 'string' ? [`${node}: ${why}`] : [],
  );
  const fields = renderFields([
    ['members', `${status.healthy_nodes} of ${status.total_nodes} healthy`],
    ['decisions', status.consensus_possible ? 'possible' : 'not possible: no quorum'],
    ['contacted member', status.status],
    ['quorum', status.quorum],
    ['faults tolerated', status.byzantine_threshold],
    ['can lose one more', status.can_tolerate_more_failures ? 'yes' : 'no'],
    ['leader', status.current_leader],
    ['epoch', describeEpoch(status)],
    ['view changes', status.view_changes_count],
    ['proven Byzantine', status.byzantine_nodes],
    ['not voting', idle.length === 0 ? undefined : idle],
    ['observers', observers.length === 0 ? undefined : observers.map(({ node_id: node }) => node)],
    ['links down', links.length === 0 ? undefined : links.map(({ from, to }) => `${from} to ${to}`)],
    ...diskFields(status.disk),
    ...(room ? roomFields(room.holder, room) : []),
    ...status.problems.map(({ message }) => ['problem', message] as const),
  ]);
  const members = renderTable(
    ['node', 'state', 'role', 'reputation', 'isolated', 'decisions'],
    status.node_statuses.map((node) => [
      node.node_id,
      node.state,
      node.is_leader ? 'leader' : 'member',
      node.reputation_score,
      node.isolated ? 'yes' : 'no',
      node.total_decisions,
    ]),
  );
  return `${fields}\n${members}`;
}
