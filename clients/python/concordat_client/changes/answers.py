"""The types of pending changes and their approvals. Times are in milliseconds since 1970."""

from __future__ import annotations

from typing import Any, Literal, TypedDict


class NamedKey(TypedDict):
    """An operator's name or a member's node id, with its public key in base64url."""

    name: str
    key: str


class ChangeSigner(NamedKey):
    """An operator or a member that can approve changes."""

    role: Literal["operator", "member"]


class CountedApproval(ChangeSigner):
    """An approval that counts until `expires_at`."""

    expires_at: int


class ChangeProgress(TypedDict):
    """The approvals of a pending change, and the operators that have not approved it."""

    id: str
    threshold: int
    approvals: list[CountedApproval]
    missing: list[ChangeSigner]


class PendingChange(ChangeProgress):
    """A change that has at least one approval, but not enough."""

    change: dict[str, Any]


class AppliedChange(TypedDict):
    """The record of an applied change, with the names of its approvers."""

    id: str
    revision: int
    time: int
    role: Literal["operator", "member"]
    approvers: list[str]


class WatchedChange(AppliedChange):
    """An applied change, as a watch reports it. `change` is None if it is larger than 32 KiB as JSON."""

    change: dict[str, Any] | None


class ChangeList(TypedDict):
    """The operators, their threshold, and the pending changes, sorted by id."""

    threshold: int
    operators: list[NamedKey]
    changes: list[PendingChange]


class FoundChange(TypedDict):
    """A change if it is pending, and the record of when it was last applied if the swarm still has that record."""

    revision: int
    pending: PendingChange | None
    applied: AppliedChange | None


class ChangeDraft(TypedDict):
    """A change, together with the bounds within which an approval of it is valid."""

    change: dict[str, Any]
    revision: int
    expires_at: int


class ChangeApproval(ChangeDraft):
    """One key's signed approval of a change. Any client may submit it."""

    key: str
    signature: str


class _Warned(TypedDict, total=False):
    # Set if the swarm tolerates no further failure after the change, or if a forced change loses the quorum.
    warning: str


class PendingOutcome(ChangeProgress, _Warned):
    """The change needs more approvals. `last_applied` is set if it repeats a change that was applied before."""

    status: Literal["pending"]
    revision: int
    last_applied: AppliedChange | None


class AppliedOutcome(_Warned):
    """The change was applied. For a change of the member table, `result` has `effective_epoch` and `first_sequence`."""

    status: Literal["applied"]
    revision: int
    id: str
    result: dict[str, Any]
