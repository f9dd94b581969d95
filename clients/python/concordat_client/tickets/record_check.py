"""Detects a record that is damaged, or that belongs to another action. TypeScript computes the same checks."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping
from typing import Any

from .arguments import result_digest

# The length of each half of a record's `check`, in hex digits. A user's column may have little room.
HALF_DIGITS = 16


class UnreadableRecordError(ValueError):
    """A store's record is not JSON."""


def parse_record(text: str) -> Any:
    """Returns a stored outcome, or "begun"."""
    try:
        record = json.loads(text)
    except ValueError:
        record = None
    # None must not look like a missing record, for which the effect would run.
    if record != "begun" and not (record and isinstance(record, dict)):
        raise UnreadableRecordError("the store's record of this ticket is damaged")
    return record


def hash_of(digits: int, *parts: object) -> str:
    """Returns the first `digits` hex digits of a hash of the parts."""
    state = hashlib.sha256()
    for part in parts:
        data = str(part).encode("utf-8", "replace")
        state.update(b"%d:%b" % (len(data), data))
    return state.hexdigest()[:digits]


def _run_hash(origin_id: str, run: Mapping[str, Any]) -> str:
    return hash_of(HALF_DIGITS, origin_id, run["id"], run["kind"], run["key"], run["digest"])


def _check_of(run: str, record: Mapping[str, Any]) -> str:
    texts = (record.get(name) or "" for name in ("result", "python_types", "reason"))
    return run + hash_of(HALF_DIGITS, run, record["outcome"], record.get("cost"), *texts)


def with_check(record: Mapping[str, Any], origin_id: str, run: Mapping[str, Any]) -> Any:
    """Adds the `check` that binds a record to a run, which has a ticket's `id`, `kind`, `key` and `digest`."""
    return {**record, "check": _check_of(_run_hash(origin_id, run), record)}


def rechecked(record: Mapping[str, Any]) -> Any:
    """Updates the `check` of a record that was changed on its way into the store."""
    return {**record, "check": _check_of(record["check"][:HALF_DIGITS], record)} if "check" in record else record


def _is_json(text: Any) -> bool:
    try:
        json.loads(text or "null")
    except (TypeError, ValueError):
        return False
    return True


def is_intact(record: Mapping[str, Any], origin_id: str, run: Mapping[str, Any]) -> bool:
    """Returns whether a record is the unchanged record of this run.

    Records of version 0.4.0 have no `check`, and a user's own store may not keep it. Only the swarm's digest, which is
    the run's `result`, covers those.
    """
    result = record.get("result") or ""
    if record.get("outcome") not in ("done", "failed", "no_effect") or not isinstance(result, str):
        return False
    if run.get("result") and result_digest(result.encode("utf-8", "replace").decode()) != run["result"]:
        return False
    if isinstance(record.get("check"), str):
        return bool(record["check"] == _check_of(_run_hash(origin_id, run), record))
    return _is_json(result) and _is_json(record.get("python_types"))
