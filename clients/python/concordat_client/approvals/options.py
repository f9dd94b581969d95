"""The options of `require_approval`."""

from __future__ import annotations

import os
from collections.abc import Callable, Sequence
from typing import Any, TypedDict

from ..aio.swarm import AsyncSwarm
from ..state.requests import check_seconds
from ..swarm import Swarm
from ..tickets.answers import Ticket
from ..tickets.approval import OnWaiting
from ..tickets.arguments import check_identifier
from ..tickets.outcomes import Selector, check_selector
from ..tickets.stores import TicketStore


class ApprovalOptions(TypedDict, total=False):
    """The options of `require_approval`, which describes them. None selects the default."""

    kind: str | None
    key: str | Callable[..., str] | None
    repeat: bool | None
    reuse: bool | None
    omit: str | Sequence[str] | None
    cost: int | Callable[..., int] | None
    resource: str | Callable[..., str] | None
    purpose: str | Callable[..., str] | None
    again: Ticket | int | str | None
    context: str | os.PathLike[str] | None
    swarm: Swarm | AsyncSwarm | str | os.PathLike[str] | None
    store: TicketStore | str | os.PathLike[str] | None
    stored_result: Selector | None
    wait: float | None
    timeout: float | None
    on_waiting: OnWaiting | None


def check_options(kind: str, options: ApprovalOptions) -> None:
    """Rejects unusable options. A misspelt `key` or `cost` would remove a protection."""
    names = ApprovalOptions.__annotations__
    for name, value in options.items():
        if name not in names:
            raise TypeError(f"{name}: unknown option; the options are {', '.join(names)}")
        if name in ("wait", "timeout") and value is not None:
            check_seconds(name, value)
    if kind in ("", "<lambda>"):
        raise TypeError('kind: the function has no name, so pass an option such as kind="pay"')
    check_identifier("kind", kind)
    check_selector(options.get("stored_result"))
    for name in "repeat", "reuse":
        if not isinstance(options.get(name), (bool, type(None))):
            raise TypeError(f"{name}: must be True or False")
    if options.get("repeat") and options.get("key") is not None:
        raise TypeError("repeat: makes each call a new action, so it cannot be combined with `key`")
    swarm = options.get("swarm")
    if not _is_path(options.get("context")):
        raise TypeError("context: must be the name or path of a context; to leave out parameters, use `omit`")
    if swarm is not None and options.get("context") is not None:
        raise TypeError("context: selects the swarm, so it cannot be combined with `swarm`")
    client = swarm.blocking if isinstance(swarm, AsyncSwarm) else swarm
    if not _is_path(client) and not (isinstance(client, Swarm) and client.genesis):
        raise TypeError("swarm: must be a directory, or a Swarm or AsyncSwarm with `genesis` and `key`")
    store = options.get("store")
    if not _is_path(store) and getattr(without_transaction(store), "rolls_back", True):
        raise TypeError(
            "store: must be a directory, a `file_store` or a `postgres_store`. Another database store would run the "
            "function again after a rollback: use it with `tickets.await_approval` and `with_ticket`"
        )


def check_identified(caller: str, options: ApprovalOptions) -> None:
    """Raises TypeError unless the options say whether equal calls are one action. `with_options` may still add them."""
    if options.get("key") is None and options.get("repeat") is None:
        raise TypeError(
            f"{caller} needs the option `key` or `repeat`: set `key` to name the action, `repeat=True` to run each "
            "call, or `repeat=False` to run only the first of all calls with equal arguments"
        )


def _is_path(value: object) -> bool:
    return value is None or isinstance(value, (str, os.PathLike))


def without_transaction(store: object) -> Any:
    """Returns the view of a store that does not roll back, if it has one."""
    return getattr(store, "without_transaction", None) or store


def fixed_purpose(options: ApprovalOptions) -> str:
    """Returns the purpose if it is the same for all calls. The products of a factory may differ in nothing else."""
    purpose = options.get("purpose")
    return purpose if isinstance(purpose, str) else ""


def omitted_names(options: ApprovalOptions) -> Sequence[str]:
    names = options.get("omit") or ()
    return [names] if isinstance(names, str) else names
