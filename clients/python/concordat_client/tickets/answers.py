"""Types of tickets, policies, budgets and halts, all plain dictionaries. Times are log time, in ms since 1970."""

from __future__ import annotations

from typing import Any, Literal, TypedDict, get_args

End = Literal["done", "failed", "no_effect"]
OpenState = Literal["asked", "granted", "started", "unsure"]
TicketState = Literal[OpenState, "refused", "revoked", "lapsed", End]
OPEN_STATES: tuple[str, ...] = get_args(OpenState)
TICKET_STATES: tuple[str, ...] = get_args(TicketState)


class _OptionalVoteFields(TypedDict, total=False):
    key: str
    at: int


class Vote(_OptionalVoteFields):
    """One approver's vote on a ticket. `voter` is the approver's client id, and `name` is their name in the policy.

    `key` is the client id of the key that signed the vote, present only if it differs from `voter`. `at` is the
    time of the vote, from protocol 6 on.
    """

    voter: str
    name: str
    approve: bool
    reason: str


class _OptionalTicketFields(TypedDict, total=False):
    arguments_bytes: int
    settled_early: bool
    ended_at: int
    cost_from: str
    partial: Literal["shrunk", "hidden"]
    party: str


class Ticket(_OptionalTicketFields):
    """A single-use approval for one action, from the request to the recorded outcome.

    `id` is the revision at which the ticket was requested, `fence` the revision at which it was started, and
    `revision` that of its last change. `arguments` is canonical JSON, or None if the requester kept the arguments
    out of the log with a salt. It is also None above 16 KiB: `arguments_bytes` then has the size, and
    `tickets.arguments_of` returns the text. `result` is the digest of the result. `cost_from` is present if the
    members took `cost_max` from the arguments, and is the JSON pointer to it. `party` is present if the requester has
    no key, and ownership ends at its party: it names the member that signed the request. `ended_at` is present
    if the ticket ended in protocol 6 or later.

    A ticket with `partial` has `shrunk` to a record, or is `hidden` from a restricted client. It has only `id`,
    `state` and `kind`, and the `key`, `resource` and `digest` that the request presented, if they match. A `shrunk`
    one also has `started_at`, and `requester` if that is an admitted client. The other fields are empty, 0 or None.
    """

    id: int
    revision: int
    state: TicketState
    kind: str
    key: str
    resource: str
    requester: str
    digest: str
    arguments: str | None
    purpose: str
    cost_max: int
    policy: str
    policy_version: int
    budget: str | None
    exclusive: bool
    asked_at: int
    expires_at: int
    votes: list[Vote]
    waiting_for: list[str]
    executor: str | None
    store: str | None
    fence: int | None
    started_at: int | None
    use_by: int | None
    settle_by: int | None
    cost: int | None
    result: str | None
    ended_by: str | None
    reason: str


class RequestTerms(TypedDict, total=False):
    """The optional fields of `Tickets.request`."""

    resource: str
    purpose: str | None
    cost_max: int | None
    life: float | None
    again: Ticket | int | str | None
    salt: str | None


class TicketPage(TypedDict):
    """A page of tickets, newest first.

    Pass `next` as `before` to get the next page, and continue until `next` is None. A page can be empty even if more
    pages follow.
    """

    revision: int
    tickets: list[Ticket]
    next: int | None


class EqualTickets(TypedDict):
    """The result of `Tickets.equal`, newest first. A partial ticket among them has no key.

    `more` is True if the action has more tickets that have run or wait. `indexed` is False while the members still
    index the tickets that ended before the upgrade to protocol 5.
    """

    tickets: list[Ticket]
    more: bool
    indexed: bool


class EarlierRejection(_OptionalVoteFields):
    """An approver's vote against another ticket, with the `state` and `asked_at` of that `ticket`.

    `action` is `same` if both tickets have the same digest. Otherwise they share only the ticket key, and it is
    `other`, or `unknown` if private arguments prevent a comparison. The other fields are those of a `Vote`.
    """

    ticket: int
    state: TicketState
    action: Literal["same", "other", "unknown"]
    asked_at: int
    voter: str
    name: str
    reason: str


class EarlierRejections(TypedDict):
    """The result of `Tickets.rejections`: up to 10 `votes`, oldest ticket first, and the number of `omitted` ones.

    `complete` is False if not all tickets were searched, so that an empty list does not mean that nobody rejected.
    """

    votes: list[EarlierRejection]
    omitted: int
    complete: bool


class _ActionOptions(TypedDict, total=False):
    resource: str
    salt: str | None


class TicketAction(_ActionOptions):
    """The action that a ticket approves, with the fields of `Tickets.request`."""

    kind: str
    arguments: object


class TicketReceipt(TypedDict):
    """A ticket's state after one of its changes, signed by f + 1 members. `verify_receipt` verifies it offline."""

    format: str
    swarm_id: str
    epoch: int
    table_hash: str
    ticket: Ticket
    attestations: list[dict[str, str]]


class _OptionalTerms(TypedDict, total=False):
    cost_from: str
    tiers: list[dict[str, Any]]
    unit: dict[str, Any]
    remember_ms: int
    shrink_early: bool


class Policy(_OptionalTerms):
    """One version of the rules for some kinds of tickets, with defaults filled in."""

    name: str
    version: int
    kinds: list[str]
    requesters: list[str] | Literal["anybody"]
    approvers: list[dict[str, Any]]
    caps: list[dict[str, Any]]
    rule: Literal["majority", "two_thirds", "unanimous"] | int
    executors: list[str]
    budget: str | None
    exclusive: bool
    life_ms: int
    settle_ms: int
    receipt_ms: int
    keep_ms: int
    halt_after: int


class Budget(TypedDict):
    """A limit on the total cost of tickets. `reserved` sums the `cost_max` of granted, started and unsure tickets."""

    name: str
    limit: int
    window_ms: int
    window_start: int
    spent: int
    reserved: int


class Halt(TypedDict):
    """A halt, which blocks requesting and starting tickets.

    `name` is the affected ticket kind or client id. `by` is the id of the operator who set the halt, or "" if a
    policy's `halt_after` triggered it.
    """

    scope: Literal["all", "kind", "agent"]
    name: str
    reason: str
    by: str
    revision: int


class _Changed(TypedDict, total=False):
    ticket: Ticket
    name: str
    terms: Policy | Budget | Halt | None


class TicketChange(_Changed):
    """One change: either the updated `ticket`, or the `terms` of a policy, budget or halt.

    `name` identifies the terms, such as `policy/pay`. `terms` is None when a halt has ended.
    """

    revision: int
