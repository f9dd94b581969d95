"""The types of applications (specification 19). At run time they are plain dictionaries."""

from __future__ import annotations

from typing import Any, Literal, TypedDict


class _OptionalSummary(TypedDict, total=False):
    sandbox: int


class AppSummary(_OptionalSummary):
    """A deployed application. `version` counts its deployments, and `sha256` is the hash of its code.

    A removed application is listed until all of its keys are deleted. `sandbox` is absent for version 1.
    """

    name: str
    status: Literal["active", "paused", "restoring", "removed"]
    version: int
    sha256: str
    quota_bytes: int
    used_bytes: int


class _OptionalDetails(TypedDict, total=False):
    idempotency: dict[str, int]
    lone_pause: bool
    previous: dict[str, Any]
    pause: dict[str, Any]
    restore: dict[str, Any]


class AppDetails(AppSummary, _OptionalDetails):
    """An application with its code, functions and permissions. `created` is the revision of its first deployment."""

    created: int
    code: str
    calls: list[str]
    queries: list[str]
    callers: Literal["anybody"] | list[str]
    readers: Literal["anybody"] | list[str]


class AppChange(TypedDict):
    """A change of an application's data. `key` is as the application names it, and `value` is None after a delete."""

    revision: int
    kind: Literal["put", "delete"]
    key: str
    value: Any
