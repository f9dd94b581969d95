"""Waits for the votes on the calls for which a graph has paused."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from .. import StateError
from ..aio.call import AsyncCall
from ..pools import SETUP
from ..steps import run_blocking
from ..tickets.ticket_states import ticket_error
from .gate import ToolGate
from .pauses import WaitingCall, waiting_calls_in
from .tool import ProtectedTool


def _waiting_calls(paused: Any, tools: Iterable[object]) -> list[tuple[ToolGate, WaitingCall]]:
    gates = {tool.name: tool.gate for tool in tools if isinstance(tool, ProtectedTool)}
    interrupts = paused.get("__interrupt__", ()) if isinstance(paused, Mapping) else getattr(paused, "interrupts", ())
    calls = waiting_calls_in(interrupts)
    for name in (call["tool"] for call in calls):
        if name not in gates:
            raise TypeError(f"tools: has no protected tool named {name}; pass the tools that require_approval returned")
    return [(gates[call["tool"]], call) for call in calls]


def _remaining(wait: float | None) -> Iterator[float | None]:
    """Yields `wait`, and then each time the part of it that is left."""
    start = time.monotonic()
    yield wait
    while True:
        yield None if wait is None else max(0, wait - (time.monotonic() - start))


@contextlib.contextmanager
def _ignoring_refusal() -> Iterator[None]:
    """Suppresses the refusal of a call, which the resumed tool reports to the model."""
    try:
        yield
    except StateError as error:
        if error.code == "STILL_RUNNING":
            raise ticket_error("STILL_WAITING", error.message, error.ticket) from None
        if error.code in ("STILL_WAITING", "UNKNOWN_OUTCOME"):
            raise


def wait_for_votes(paused: Any, tools: Iterable[object], *, wait: float | None = None) -> bool:
    """Waits until the approvers have decided every call for which a graph has paused.

    Args:
        paused: The result of `graph.invoke` or, for example in a new process, of `graph.get_state`.
        tools: The graph's tools.
        wait: The time limit in seconds. 0 only checks. Default: the tool's `wait`, or no limit.

    Returns:
        False if there is no such call. Otherwise, resume the graph with `graph.invoke(None, config)`.

    Raises:
        StateError: STILL_WAITING after `wait`.
    """
    calls = _waiting_calls(paused, tools)
    for (gate, call), left in zip(calls, _remaining(wait)):
        with _ignoring_refusal():
            run_blocking(gate.wait(call, left))
    return bool(calls)


async def async_wait_for_votes(paused: Any, tools: Iterable[object], *, wait: float | None = None) -> bool:
    """The awaitable form of `wait_for_votes`."""
    calls = _waiting_calls(paused, tools)
    for (gate, call), left in zip(calls, _remaining(wait)):
        with _ignoring_refusal():
            await AsyncCall(SETUP).run(gate.wait(call, left))
    return bool(calls)
