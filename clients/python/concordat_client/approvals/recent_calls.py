"""What this process remembers about its recent calls of protected functions."""

from __future__ import annotations

import collections
import weakref
from collections.abc import Callable, Hashable
from typing import Any, TypeVar, cast

from .invocation import Invocation
from .local_swarm import notify
from .options import ApprovalOptions

ENTRIES_MAX = 15_000
T = TypeVar("T")

_entries: collections.OrderedDict[Hashable, Any] = collections.OrderedDict()


def _first(key: Hashable, value: T) -> T:
    """Returns the first value that was given for the key."""
    first = _entries.setdefault(key, value)
    if len(_entries) > ENTRIES_MAX:
        _entries.popitem(last=False)
    return cast(T, first)


def _reference(instance: object) -> Callable[[], object]:
    try:
        return weakref.ref(instance)
    except TypeError:  # Its class has `__slots__`.
        return lambda: instance


def check_same_callee(swarm_id: str, call: Invocation, options: ApprovalOptions) -> None:
    """Raises TypeError if the default kind or key gives a call the ticket of another function or instance.

    The call would otherwise use the other's approval, or return its result without running.
    """
    action = swarm_id, call.action.kind, call.action.key
    if not options.get("kind") and (first := _first(("function", action), call.name)) != call.name:
        raise TypeError(
            f"{first} has made the same call as {call.name}, and they cannot share a ticket: "
            "give each its own option `kind`"
        )
    if call.instance is None or options.get("key") is not None or options.get("resource") is not None:
        return
    if _first(("instance", action), _reference(call.instance))() is not call.instance:
        raise TypeError(
            f"another instance has made the same call of {call.action.kind}, and they cannot share a ticket: "
            "name the instance in the option `resource` or `key`"
        )


def notify_once(swarm_id: str, message: str) -> None:
    """Prints a message unless it was printed recently. A program that polls or resumes would repeat it."""
    occurrence = object()
    if _first(("message", swarm_id, message), occurrence) is occurrence:
        notify(message)
