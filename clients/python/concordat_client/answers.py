"""Types of what members answer. At run time they are plain dictionaries."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Literal, TypedDict

Json = Mapping[str, Any]


class Signature(TypedDict):
    """One member's signature, in base64url."""

    node_id: str
    signature: str


class BatchPlace(TypedDict):
    """Where an envelope stands in its batch."""

    time: int
    count: int
    index: int
    header_path: list[str]
    path: list[str]


class _Quorum(TypedDict, total=False):
    """PBFT has `commits`, or `prepares` by its fast path; HotStuff has `chain` and `votes`."""

    commits: list[Signature]
    prepares: list[Signature]
    chain: dict[str, Any]
    votes: list[Signature]


class Certificate(_Quorum):
    """Proves a decision to whoever has the genesis (specification 9.8)."""

    format: str
    swarm_id: str
    epoch: int
    table_hash: str
    proposal_id: str
    view: int
    sequence: int
    batch_digest: str
    envelope: str
    request_index: int
    batch: BatchPlace


class Decision(TypedDict):
    """A decided proposal.

    `value_text` is the value as it was proposed, to the last character; `value_is_exact` is False where that says more
    than `decided_value` can. Bytes that are no JSON have no text, and `decided_value` has them as {"$base64url": ...}.
    """

    proposal_id: str
    status: Literal["decided"]
    decided_value: Any
    value_text: str | None
    value_is_exact: bool
    duration_ms: float | None
    view: int
    votes_received: int
    byzantine_detected: list[str]
    certificate: Certificate


class Outcome(TypedDict):
    """What became of one request of a batch."""

    proposal_id: str
    status: Literal["decided", "expired", "rejected"]
    category: str
    value: Any
    value_text: str | None
    value_is_exact: bool


class Batch(TypedDict):
    """An executed batch. `watch(after=cursor)` goes on behind it."""

    cursor: int
    sequence: int
    view: int
    digest: str
    log_time: int
    decisions: list[Outcome]


class Status(TypedDict):
    """The swarm as one member sees it."""

    status: str
    swarm: str
    swarm_id: str
    epoch: int
    epoch_ends_at: int | None
    next_epoch: dict[str, Any] | None
    current_view: int
    current_leader: str
    view_changes_count: int
    total_nodes: int
    healthy_nodes: int
    byzantine_nodes: int
    byzantine_threshold: int
    quorum: int
    can_tolerate_more_failures: bool
    consensus_possible: bool
    connectivity: dict[str, Any]
    node_statuses: list[dict[str, Any]]
    executed_sequence: int
    stable_sequence: int
    oldest_waiting: str | None


class Why(TypedDict):
    """Why a proposal is not decided."""

    proposal_id: str
    status: str
    phase: str
    view: int
    leader: str
    sequence: int | None
    have: dict[str, Any]
    need: int
    missing: list[dict[str, str]]
    links_down: list[dict[str, str]]
    timer: dict[str, Any] | None
    reasons: list[str]
    what_would_help: list[str]
