import { votesOf } from '@concordat/audit-log';
import { type ListedTicket } from '@concordat/client/internal';

/** A client id, with the name that it had when the ticket was logged. */
export interface Participant {
  readonly id: string;
  readonly name: string | null;
}

/** A vote. `key` is the approver's device or key that signed it, and `label` is her name in the policy. */
export interface RowVote {
  readonly approve: boolean;
  readonly approver: Participant;
  readonly key: Participant;
  readonly label: string;
  readonly reason: string;
  /** Null if the vote was cast before protocol 6. */
  readonly time: string | null;
}

/** A ticket as `concordat audit log tickets --json` prints it. Null marks what is private or was not logged. */
export interface TicketRow {
  readonly id: number;
  readonly time: string;
  /** When the ticket ended, or before protocol 6 when its end was logged. Null if it is open. */
  readonly ended_at: string | null;
  readonly kind: string;
  readonly key: string | null;
  readonly state: string;
  readonly cost: number | null;
  readonly cost_max: number;
  readonly requester: Participant;
  readonly votes: readonly RowVote[];
  readonly executor: Participant | null;
  readonly ended_by: Participant | null;
  readonly policy: string;
  readonly policy_version: number;
  readonly resource: string | null;
  readonly arguments: string | null;
  readonly digest: string;
  readonly purpose: string | null;
  readonly reason: string | null;
  /** The index of the ticket's entry in the audit log. */
  readonly entry: number;
  readonly receipt: object | null;
}

const isoTime = (time: number | undefined): string | null => (time === undefined ? null : new Date(time).toISOString());

/** Takes every field that it can from the ticket that the members signed, and not from the logger's summary. */
export function rowOf(listed: ListedTicket): TicketRow {
  const { note, ticket } = listed;
  const source = ticket ?? note;
  const { key = null, resource = null, purpose = null, reason = null } = ticket ?? {};
  const named = (id: string): Participant => ({ id, name: note.names?.[id] ?? null });
  return {
    id: source.id,
    time: new Date(listed.time).toISOString(),
    ended_at: isoTime(listed.endedAt),
    kind: source.kind,
    key,
    state: source.state,
    cost: source.cost,
    cost_max: source.cost_max,
    requester: named(source.requester),
    votes: votesOf(listed).map((vote) => ({
      approve: vote.approve,
      approver: named(vote.voter),
      key: named(vote.key ?? vote.voter),
      label: vote.name,
      reason: vote.reason,
      time: isoTime(vote.at),
    })),
    executor: source.executor === null ? null : named(source.executor),
    ended_by: source.ended_by === null ? null : named(source.ended_by),
    policy: source.policy,
    policy_version: source.policy_version,
    resource,
    arguments: listed.arguments,
    digest: source.digest,
    purpose,
    reason,
    entry: listed.entry.index,
    receipt: (listed.isSigned ? note.receipt : undefined) ?? null,
  };
}
