"""The options of `require_approval`, and the ticket request that they give for one call."""

from __future__ import annotations

import copy
import inspect
import json
import os
from collections.abc import Callable
from typing import Any, TypedDict

from ..aio.swarm import AsyncSwarm
from ..state.requests import check_name, check_seconds
from ..swarm import Swarm
from ..tickets.answers import RequestTerms, Ticket
from ..tickets.approval import OnWaiting
from ..tickets.arguments import action_digest, arguments_text, check_cost, check_identifier
from ..tickets.stores import TicketStore

JSON_TYPES = (type(None), bool, int, float, str, list, tuple, dict)


class ApprovalOptions(TypedDict, total=False):
    """The options of `require_approval`, which describes them. None selects the default."""

    kind: str | None
    key: str | Callable[..., str] | None
    cost: int | Callable[..., int] | None
    resource: str | Callable[..., str] | None
    purpose: str | Callable[..., str] | None
    again: Ticket | int | str | None
    swarm: Swarm | AsyncSwarm | str | os.PathLike[str] | None
    store: TicketStore | str | os.PathLike[str] | None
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
    swarm = options.get("swarm")
    client = swarm.blocking if isinstance(swarm, AsyncSwarm) else swarm
    if not _is_path(client) and not (isinstance(client, Swarm) and client.genesis):
        raise TypeError("swarm: must be a directory, or a Swarm or AsyncSwarm with `genesis` and `key`")
    store = options.get("store")
    if not _is_path(store) and getattr(store, "rolls_back", True):
        raise TypeError(
            "store: must be a directory or a `file_store`. A database store would run the function again after a "
            "rollback: use it with `tickets.await_approval` and `with_ticket`"
        )


def _is_path(value: object) -> bool:
    return value is None or isinstance(value, (str, os.PathLike))


def _receiver_of(function: Callable[..., object], signature: inspect.Signature) -> str | None:
    """Returns the name of an unbound method's parameter `self` or `cls`."""
    owner = getattr(function, "__qualname__", "").rpartition(".")[0]
    first = next(iter(signature.parameters), None)
    is_method = owner and not owner.endswith("<locals>") and not inspect.ismethod(function)
    return first if is_method and first in ("self", "cls") else None


class Invocation:
    """One call of a protected function, with a copy of its arguments.

    The caller can modify the originals during the wait, and the function must still receive what the approvers saw.
    """

    def __init__(
        self,
        function: Callable[..., object],
        kind: str,
        options: ApprovalOptions,
        args: tuple[Any, ...],
        kwargs: dict[str, Any],
    ) -> None:
        self._signature = inspect.signature(function)
        bound = self._signature.bind(*args, **kwargs)
        bound.apply_defaults()
        receiver = _receiver_of(function, self._signature)
        self._receiver = {receiver: bound.arguments.pop(receiver)} if receiver else {}
        self.name = f"{getattr(function, '__module__', '')}.{getattr(function, '__qualname__', '')}"
        self.instance = self._receiver[receiver] if receiver else getattr(function, "__self__", None)
        if receiver and type(self.instance) in JSON_TYPES:
            raise TypeError(
                f"{self.name} received an argument in place of `{receiver}`: call `run`, `request` and "
                "`with_options` on the class, as in Bank.pay.run(bank, 17)"
            )
        # Validate before copying, because the error of `deepcopy` would not name the parameter.
        arguments_text(self._by_name(bound.arguments))
        self._values = copy.deepcopy(bound.arguments)
        self.kind = kind
        self.arguments = json.loads(arguments_text(self._by_name(self._values)))
        self.terms = RequestTerms(
            resource=self._option(options.get("resource"), ""),
            purpose=self._option(options.get("purpose"), ""),
            cost_max=self._option(options.get("cost"), 0),
            again=options.get("again"),
        )
        digest = action_digest(kind, self.terms["resource"], self.arguments, None)
        self.key = self._option(options.get("key"), f"call/{digest}")
        check_name("key", self.key)
        check_cost("cost", self.terms["cost_max"])

    def apply(self, function: Callable[..., object]) -> object:
        """Calls a function with a new copy of the arguments."""
        bound = self._signature.bind_partial()
        bound.arguments.update({**self._receiver, **copy.deepcopy(self._values)})
        return function(*bound.args, **bound.kwargs)

    def _option(self, option: object, default: object) -> Any:
        if option is None:
            return default
        return self.apply(option) if callable(option) else option

    def _by_name(self, values: dict[str, Any]) -> dict[str, Any]:
        named: dict[str, Any] = {}
        for name, value in values.items():
            fields = value if self._signature.parameters[name].kind is inspect.Parameter.VAR_KEYWORD else {name: value}
            if hidden := named.keys() & fields.keys():
                raise TypeError(f"the keyword {min(hidden)} would hide a parameter from the approvers: rename one")
            named.update(fields)
        return named
