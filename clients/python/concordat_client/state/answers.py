"""Types of what the shared state answers. At run time they are plain dictionaries."""

from __future__ import annotations

from typing import Any, Literal, TypedDict


class Entry(TypedDict):
    """A key as it stands. `revision` is that of its last change; `version` counts its writes from 1."""

    key: str
    value: str
    revision: int
    created: int
    version: int
    lease: int | None


class _Proven(TypedDict, total=False):
    proof: dict[str, Any]


class Found(_Proven):
    """A key at a revision of the whole state; no entry where it is absent. A proven read has `proof`."""

    revision: int
    entry: Entry | None


class Listed(TypedDict):
    """A page of keys. With `more`, the next page begins `after` its last key."""

    revision: int
    entries: list[Entry]
    more: bool


class Deleted(TypedDict):
    revision: int
    deleted: int


class Transacted(TypedDict):
    """`results`: for each step of the branch that ran, `entry` of a get, `deleted` of a delete, nothing of a put."""

    revision: int
    succeeded: bool
    results: list[dict[str, Any]]


class _Changed(TypedDict, total=False):
    value: str
    created: int
    version: int
    lease: int | None


class Change(_Changed):
    """A put has the fields of an Entry. Of a lock, `key` is the name, and the revision of `acquired` the fence."""

    kind: Literal["put", "delete", "acquired", "released"]
    key: str
    revision: int


class Claim(TypedDict):
    """A lease in the queue of a lock. It has no fence while it waits."""

    lease: int
    owner: str
    value: str
    fence: int | None


class LockState(TypedDict):
    """A lock with the first 100 of its holders and of its waiters."""

    name: str
    permits: int
    held: int
    waiting: int
    holders: list[Claim]
    waiters: list[Claim]
