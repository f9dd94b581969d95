"""One call, as an entry point describes it."""

from __future__ import annotations

import functools
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, Literal, NamedTuple

from ..tickets.answers import TicketAction
from ..tickets.arguments import action_digest
from .tolerance import Path

KeyedBy = Literal["user", "default", "call"]
ID_DIGITS = 16
CONVERSATION_DIGITS = 12


class Caller(NamedTuple):
    """What an approval is bound to, although the arguments do not show it. Every reader of the swarm sees `id`."""

    label: str
    # The digest of a function whose kind is only a default. Another function may be a new version, and is blocked.
    function: str = ""
    # The digest of a conversation. The call of another conversation is another action, and gets its own key.
    conversation: str = ""
    # Whether a ticket that names no caller, such as a hidden or an old one, is this caller's.
    owns_unmarked: bool = True
    # A resumed call does not withdraw another function's ticket, because two runs would take turns for ever.
    is_resumed: bool = False

    @property
    def prefix(self) -> str:
        """The digits with which the id in this caller's ticket starts."""
        return (self.conversation + self.function)[:ID_DIGITS]

    @property
    def id(self) -> str:
        return self.prefix.ljust(ID_DIGITS, "0")


@dataclass(frozen=True)
class ActionCall:
    kind: str
    key: str
    # Whether the `user` chose the key, the entry point derived it by `default`, or it is random for each `call`.
    keyed_by: KeyedBy
    # The key that a protected function without the option `key` has for these arguments.
    default_key: str
    # Plain JSON.
    arguments: Any
    resource: str
    purpose: str
    # None if the user has declared no cost.
    cost: int | None
    again: int | None
    # Removes from a ticket's arguments what must not hide an equal action. It may receive any JSON.
    comparable: Callable[[object], object]
    # The values that `comparable` removes or converts. The members' search ignores them.
    ignored: tuple[Path, ...]
    # Returns whether other arguments of the key's ticket are equal values, such as one instant in another time zone.
    # The call then gets that ticket's result, but not its approval.
    is_equivalent: Callable[[object], bool]
    caller: Caller | None = None
    # If True, the action may run again once the swarm has forgotten its key.
    reuse: bool = False

    @property
    def action(self) -> TicketAction:
        return {"kind": self.kind, "resource": self.resource, "arguments": self.arguments}

    @functools.cached_property
    def digest(self) -> str:
        return action_digest(self.kind, self.resource, self.arguments, None)
