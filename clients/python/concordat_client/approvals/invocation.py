"""Describes one call of a protected function to the approval loop."""

from __future__ import annotations

import copy
import inspect
import json
import uuid
from collections.abc import Callable
from typing import Any

from ..actions.action_call import ActionCall, Caller
from ..actions.equal_tickets import is_same_json
from ..actions.purpose import check_purpose
from ..state.requests import check_name
from ..tickets.argument_types import TYPE, UNSET, normalized, normalized_paths
from ..tickets.arguments import arguments_text, check_cost, digest_of_text, id_of
from .options import ApprovalOptions, omitted_names

JSON_TYPES = (type(None), bool, int, float, str, list, tuple, dict)


def _receiver_of(function: Callable[..., object], signature: inspect.Signature) -> str | None:
    """Returns the name of an unbound method's parameter `self` or `cls`."""
    owner = getattr(function, "__qualname__", "").rpartition(".")[0]
    first = next(iter(signature.parameters), None)
    is_method = owner and not owner.endswith("<locals>") and not inspect.ismethod(function)
    return first if is_method and first in ("self", "cls") else None


def _check_omitted(options: ApprovalOptions) -> None:
    tells_users_apart = callable(options.get("resource")) or options.get("key") is not None or options.get("repeat")
    if options.get("omit") and not tells_users_apart:
        raise TypeError(
            "omit: without these parameters, equal calls of two users would share one approval and one result: "
            "name the user in the option `key` or in a function as the option `resource`, or set `repeat=True`"
        )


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
        caller: Caller | None = None,
    ) -> None:
        self._signature = inspect.signature(function)
        bound = self._signature.bind(*args, **kwargs)
        bound.apply_defaults()
        receiver = _receiver_of(function, self._signature)
        _check_omitted(options)
        self._omitted = {name: bound.arguments.pop(name) for name in {receiver, *omitted_names(options)} if name}
        self.name = f"{getattr(function, '__module__', '')}.{getattr(function, '__qualname__', '')}"
        self.instance = self._omitted[receiver] if receiver else getattr(function, "__self__", None)
        if receiver and type(self.instance) in JSON_TYPES:
            raise TypeError(
                f"{self.name} received an argument in place of `{receiver}`: call `run`, `request` and "
                "`with_options` on the class, as in Bank.pay.run(bank, 17)"
            )
        # Validate before copying, because the error of `deepcopy` would not name the parameter.
        arguments_text(self._by_name(bound.arguments))
        self._values = copy.deepcopy(bound.arguments)
        self.action = self._describe(kind, options, caller)

    def apply(self, function: Callable[..., object]) -> object:
        """Calls a function with a new copy of the arguments."""
        bound = self._signature.bind_partial()
        bound.arguments.update({**self._omitted, **copy.deepcopy(self._values)})
        return function(*bound.args, **bound.kwargs)

    def _describe(self, kind: str, options: ApprovalOptions, caller: Caller | None) -> ActionCall:
        named = self._by_name(self._values)
        arguments = json.loads(arguments_text(named))
        resource = self._option(options.get("resource"), "")
        check_name("resource", resource, may_be_empty=True)
        default_key = f"call/{digest_of_text(kind, resource, arguments_text(named, is_for_key=True), '')}"
        again = options.get("again")
        action = ActionCall(
            kind=kind,
            key=self._option(options.get("key"), f"repeat/{uuid.uuid4()}" if options.get("repeat") else default_key),
            keyed_by="call" if options.get("repeat") else "default" if options.get("key") is None else "user",
            default_key=default_key,
            arguments=arguments,
            resource=resource,
            purpose=self._option(options.get("purpose"), "") or "",
            cost=self._option(options.get("cost"), None),
            again=None if again is None else id_of(again),
            # A deployment may have renamed a class.
            comparable=lambda other: normalized(other, (TYPE, UNSET)),
            ignored=tuple(normalized_paths(arguments)),
            is_equivalent=lambda other: is_same_json(normalized(other), normalized(arguments)),
            caller=caller,
            reuse=bool(options.get("reuse")),
        )
        # An invalid call must fail before it withdraws a ticket.
        check_name("key", action.key)
        check_purpose(action.purpose)
        if options.get("cost") is not None:
            check_cost("cost", action.cost)
        return action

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
