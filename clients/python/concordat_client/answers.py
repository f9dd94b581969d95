"""Types of the members' responses. At run time they are plain dictionaries."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Literal, TypedDict

Json = Mapping[str, Any]


class Signature(TypedDict):
    """One member's signature, in base64url."""

    node_id: str
    signature: str


class BatchPlace(TypedDict):
    """The position of an envelope in its batch, with the Merkle paths that prove it."""

    time: int
    count: int
    index: int
    header_path: list[str]
    path: list[str]


class _Quorum(TypedDict, total=False):
    """The members' signatures in a certificate.

    A PBFT certificate has `commits`, or `prepares` if all members voted in the first round. A HotStuff certificate
    has `chain` and `votes`.
    """

    commits: list[Signature]
    prepares: list[Signature]
    chain: dict[str, Any]
    votes: list[Signature]


class Certificate(_Quorum):
    """Proof of a decision, which anyone with the genesis can verify offline (specification 9.8)."""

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

    `value_text` is the exact JSON text that was proposed, and `decided_value` is that text parsed. `value_is_exact`
    is False if parsing lost information, such as digits or duplicate keys. If the proposed bytes are not JSON,
    `value_text` is None and `decided_value` is {"$base64url": ...}. `duration_ms`, `votes_received` and
    `byzantine_detected` are diagnostics from one member.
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
    """The outcome of one request in a batch."""

    proposal_id: str
    status: Literal["decided", "expired", "rejected"]
    category: str
    value: Any
    value_text: str | None
    value_is_exact: bool


class _Unverified(TypedDict, total=False):
    view: int


class Batch(_Unverified):
    """An executed batch. Pass its `cursor` to `watch(after=cursor)` to resume with the next batch.

    Only an unverified watch has `view`: honest members can decide one batch in different views.
    """

    cursor: int
    sequence: int
    digest: str
    log_time: int
    decisions: list[Outcome]


class Status(TypedDict):
    """The status of the swarm, as reported by one member."""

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
    """One member's explanation of why a proposal is not decided yet."""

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
