import type { ListedDecision, NodeStatus, PageAnswer, SwarmStatus } from '../model/answers';

/** Returns the status of a swarm of `count` members, all healthy unless `changes` overrides their fields. */
export function swarm(
  count: number,
  changes: Readonly<Record<number, Partial<NodeStatus>>> = {},
  status: Partial<SwarmStatus> = {},
): SwarmStatus {
  const nodes = Array.from({ length: count }, (_, index): NodeStatus => ({
    node_id: `node-${index}`,
    state: 'healthy',
    is_leader: index === 0,
    reputation_score: 1,
    isolated: false,
    weight: 1,
    protocol: 7,
    total_decisions: 7,
    not_voting_because: null,
    ...changes[index],
  }));
  const f = Math.floor((count - 1) / 3);
  const reachable = nodes.filter(({ state }) => state !== 'unreachable');
  const quorum = Math.ceil((count + f + 1) / 2);
  const weight = reachable.reduce((sum, node) => sum + node.weight, 0);
  return {
    total_nodes: count,
    byzantine_threshold: f,
    quorum,
    consensus_possible: weight >= quorum,
    can_tolerate_more_failures: weight > quorum,
    connectivity: {
      groups: [{ members: reachable.map((node) => node.node_id), weight, quorum: weight >= quorum }],
      links_down: [],
      one_way: [],
    },
    node_statuses: nodes,
    current_leader: 'node-0',
    current_view: 0,
    view_changes_count: 0,
    swarm: 'test',
    swarm_id: '0'.repeat(64),
    epoch: 0,
    executed_sequence: 7,
    ...{ status: 'healthy', healthy_nodes: reachable.length, byzantine_nodes: 0, stable_sequence: 0 },
    ...{ epoch_ends_at: null, next_epoch: null, oldest_waiting: null, fast_path_share: null },
    problems: [],
    disk: {
      ...{ used_bytes: 0, limit_bytes: null, limit_age_ms: null, limit_sequences: null, free_bytes: null },
      ...{ reserve_bytes: 0, accepts_writes: true, bytes_per_day: 0, days_left: null },
    },
    memory: { limit_bytes: 2 ** 30, state_bytes_max: 2 ** 28 },
    ...status,
  };
}

/** Returns the response of a server that has only the swarm's status, and no other data. */
export const answerWith = (status: SwarmStatus | null, more: Partial<PageAnswer> = {}): PageAnswer => ({
  ...{ served_by: 'node-0', elsewhere: [], status, decisions: null, protection: null, threats: null },
  ...{ log: null, log_heads: null, local: null },
  ...more,
});

/** Returns a decision with the given duration. */
export const decision = (id: string, durationMs: number | null): ListedDecision => ({
  ...{ proposal_id: id, category: 'general', value: '1', view: 0, duration_ms: durationMs, vote_count: 3 },
  timestamp: '2026-01-01T00:00:00.000Z',
});
