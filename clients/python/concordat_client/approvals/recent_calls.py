"""What this process remembers about its recent calls of protected functions."""

from __future__ import annotations

import collections
import weakref
from collections.abc import Callable, Hashable
from typing import Any, TypeVar, cast

from ..actions.action_call import ActionCall
from .invocation import Invocation
from .local_swarm import notify
from .options import ApprovalOptions

ENTRIES_MAX = 15_000
T = TypeVar("T")

_entries: collections.OrderedDict[Hashable, Any] = collections.OrderedDict()
# The references are weak, because a closure may hold secrets.
_owners: collections.OrderedDict[Hashable, list[Callable[[object], bool]]] = collections.OrderedDict()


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


def _identity_test(value: object) -> Callable[[object], bool]:
    """Returns a function that recognizes the value, and does not keep it in memory."""
    try:
        reference = weakref.ref(value)
    except TypeError:  # It is None, or its class has `__slots__`.
        address = id(value)
        return lambda other: id(other) == address
    return lambda other: reference() is other


def remember_owner(swarm_id: str, call: ActionCall, owner: tuple[object, ...]) -> None:
    """Records what runs an action: a function and its instance, or a framework's tool."""
    _owners[swarm_id, call.kind, call.key] = [_identity_test(each) for each in owner]
    if len(_owners) > ENTRIES_MAX:
        _owners.popitem(last=False)


def notify_of_other_owner(swarm_id: str, call: ActionCall, owner: tuple[object, ...]) -> None:
    """Warns once per kind if a stored result goes to another owner than the first one in this process.

    That is right for a retry, and wrong for another tenant; only the caller can know which.
    """
    first = _owners.get((swarm_id, call.kind, call.key))
    if first is None:
        remember_owner(swarm_id, call, owner)
    elif not all(is_same(each) for is_same, each in zip(first, owner)):
        notify_once(
            swarm_id,
            f"a call of {call.kind} returns the stored result of another function object or instance, because both "
            "have the same key. If they act for different tenants, name the tenant in the option `key`",
        )


def notify_once(swarm_id: str, message: str) -> None:
    """Prints a message unless it was printed recently. A program that polls or resumes would repeat it."""
    occurrence = object()
    if _first(("message", swarm_id, message), occurrence) is occurrence:
        notify(message)
