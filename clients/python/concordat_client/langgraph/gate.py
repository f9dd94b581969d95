"""Connects the calls of one tool to their tickets."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from .. import require_approval
from ..tickets.arguments import action_digest


@dataclass(frozen=True)
class ToolCall:
    """One call of a tool. Its `id` stays the same when LangGraph replays the call, and its `input` is JSON."""

    id: str
    input: dict[str, Any]


def _no_effect(**_: Any) -> None:
    """Stands in for the tool in a request, which runs nothing."""


async def _no_async_effect(**_: Any) -> None:
    """Stands in for the tool in an awaitable request."""


class ToolGate:
    """Holds a tool's options for `require_approval`."""

    def __init__(self, options: dict[str, Any]) -> None:
        self._options = options
        # Report invalid options now, and not at the model's first call.
        require_approval(_no_effect, **options)

    def protect(self, call: ToolCall, effect: Callable[..., Any], wait: float | None = None) -> Any:
        """Returns `effect`, protected by the call's ticket."""
        options = dict(self._options)
        if options.get("key") is None:
            options["key"] = self._call_key(call)
        if wait is not None:
            options["wait"] = wait
        return require_approval(effect, **options)

    def request(self, call: ToolCall, wait: float | None) -> None:
        """Requests the call's ticket, and waits for its approval."""
        self.protect(call, _no_effect, wait).request(**call.input)

    async def async_request(self, call: ToolCall, wait: float | None) -> None:
        """The awaitable form of `request`."""
        await self.protect(call, _no_async_effect, wait).request(**call.input)

    def _call_key(self, call: ToolCall) -> str:
        """The key includes the action's digest, because some model providers use one call id in every response."""
        kind = self._options["kind"]
        resource: Any = self._options.get("resource") or ""
        digest = action_digest(kind, resource(**call.input) if callable(resource) else resource, call.input, None)
        return f"tool/{action_digest(kind, '', [call.id, digest], None)}"
