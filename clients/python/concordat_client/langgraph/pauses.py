"""Reads the interrupt with which the current node paused. LangGraph does not pass it to the resumed node."""

from __future__ import annotations

import asyncio
import contextlib
from collections.abc import Iterable
from typing import Any

# An entry of the interrupt's list `concordat`. It has `id`, `input`, `tool` and `ticket`, and after version 0.3.0 also
# `key`, `keyed_by`, `caller`, `ended` and `owns_unmarked`.
WaitingCall = dict[str, Any]


def waiting_calls_in(interrupts: Iterable[Any]) -> list[WaitingCall]:
    return [call for each in interrupts if isinstance(each.value, dict) for call in each.value.get("concordat", ())]


def _resumed_checkpoint(graph: dict[str, Any]) -> dict[str, Any] | None:
    if not graph.get("__pregel_resuming") or not graph.get("__pregel_checkpointer"):
        return None
    namespace = graph["checkpoint_ns"].rpartition("|")[0]
    return {
        "configurable": {**graph, "checkpoint_ns": namespace, "checkpoint_id": graph["checkpoint_map"].get(namespace)}
    }


def _calls_of_task(saved: Any, graph: dict[str, Any]) -> list[WaitingCall]:
    own = graph["__pregel_task_id"], "__interrupt__"
    values = [value for task, channel, value in (saved and saved.pending_writes) or () if (task, channel) == own]
    return waiting_calls_in(
        each for value in values for each in (value if isinstance(value, (list, tuple)) else [value])
    )


def paused_calls(graph: dict[str, Any]) -> list[WaitingCall]:
    if config := _resumed_checkpoint(graph):
        # An asynchronous checkpointer may refuse a blocking read. The call then counts as a replay without a pause.
        with contextlib.suppress(NotImplementedError, asyncio.InvalidStateError):
            return _calls_of_task(graph["__pregel_checkpointer"].get_tuple(config), graph)
    return []


async def async_paused_calls(graph: dict[str, Any]) -> list[WaitingCall]:
    if config := _resumed_checkpoint(graph):
        with contextlib.suppress(NotImplementedError):
            return _calls_of_task(await graph["__pregel_checkpointer"].aget_tuple(config), graph)
    return paused_calls(graph)
