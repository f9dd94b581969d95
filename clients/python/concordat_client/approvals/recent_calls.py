"""What this process remembers about its recent calls of protected functions."""

from __future__ import annotations

import collections
import json
import weakref
from collections.abc import Callable, Hashable
from typing import Any, TypeVar, cast

from ..actions.action_call import ActionCall
from .captured_values import Callee, compare_callees, uncovered_name
from .invocation import Invocation
from .local_swarm import notify
from .options import ApprovalOptions

ENTRIES_MAX = 15_000
# A remembered closure keeps its variables in memory.
CLOSURES_MAX = 1_000
NAME_THE_TENANT = "If it serves several tenants, name the tenant in the option `key`"
T = TypeVar("T")

_entries: collections.OrderedDict[Hashable, Any] = collections.OrderedDict()
_closures: collections.OrderedDict[Hashable, Callee] = collections.OrderedDict()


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


def check_same_closure(swarm_id: str, call: ActionCall, callee: Callee) -> None:
    """Raises TypeError if another closure of the same function has made this call with other data, such as a tenant.

    Prints a warning if that cannot be decided.
    """
    if call.keyed_by == "call":
        return
    first = _closures.setdefault((swarm_id, call.key, call.digest, call.caller and call.caller.id), callee)
    if len(_closures) > CLOSURES_MAX:
        _closures.popitem(last=False)
    if first.function is callee.function and first.instance is callee.instance:
        return
    is_same, conflict = compare_callees(first, callee, bool(call.resource))
    if conflict:
        advice = (
            "" if call.resource else ". If both calls are one action, name what it affects in the option `resource`"
        )
        raise TypeError(
            f"another closure or instance of {call.kind}, with another value of `{conflict}`, has made the same call, "
            f"so this call did not run. {NAME_THE_TENANT}{advice}"
        )
    if not is_same:
        shared = "have made the same call, and share its approval and its result"
        notify_once(swarm_id, f"two closures or instances of {call.kind} {shared}. {NAME_THE_TENANT}")


def notify_of_closure(swarm_id: str, call: ActionCall, callee: Callee) -> None:
    """Says that a stored result may be another closure's. The process that ran the action may have been another one."""
    if name := uncovered_name(callee, json.dumps([call.key, call.resource, call.arguments], ensure_ascii=False)):
        problem = f"its ticket does not cover `{name}`, which the function reads"
        notify_once(swarm_id, f"a call of {call.kind} returns a stored result, but {problem}. {NAME_THE_TENANT}")


def notify_once(swarm_id: str, message: str) -> None:
    """Prints a message unless it was printed recently. A program that polls or resumes would repeat it."""
    occurrence = object()
    if _first(("message", swarm_id, message), occurrence) is occurrence:
        notify(message)
