"""Runs one call of a protected tool, or pauses its graph."""

from __future__ import annotations

import asyncio
import contextlib
import copy
from collections.abc import Awaitable, Callable, Iterator
from contextvars import ContextVar
from typing import Any

from langchain_core.messages import ToolMessage
from langchain_core.runnables import ensure_config
from langchain_core.tools import BaseTool
from pydantic_core import to_jsonable_python

from .. import StateError
from ..approvals.local_swarm import notify
from .gate import ToolCall, ToolGate
from .results import from_stored, to_stored
from .siblings import SiblingCalls

# True during an effect. A protected tool that the effect calls must not pause, because the effect cannot resume.
_in_effect: ContextVar[bool] = ContextVar("concordat_in_effect", default=False)


@contextlib.contextmanager
def _during_effect() -> Iterator[None]:
    token = _in_effect.set(True)
    try:
        yield
    finally:
        _in_effect.reset(token)


def _without_injected(tool: BaseTool, arguments: dict[str, Any]) -> dict[str, Any]:
    """Omits the values that LangGraph injects, such as the state. Keeps every argument that the model can set."""
    visible = {*tool._filter_injected_args(arguments)}
    if isinstance(tool.args_schema, dict):
        visible |= {"callbacks", "run_manager"}
    else:
        visible |= {*tool.args}
    return {name: value for name, value in arguments.items() if name in visible}


class Invocation:
    """One call of a tool. The constructor raises the tool's validation error for an invalid input."""

    def __init__(self, tool: BaseTool, gate: ToolGate, pause: bool, given: Any, options: dict[str, Any]) -> None:
        self._name = tool.name
        self._gate = gate
        self._tool_call_id = options.get("tool_call_id")
        # The caller can modify its input during the wait, and the tool must still receive what the approvers saw.
        self._input = {**given, **copy.deepcopy(_without_injected(tool, given))} if isinstance(given, dict) else given
        parsed = tool._parse_input(copy.copy(self._input), self._tool_call_id)
        named = _without_injected(tool, parsed) if isinstance(parsed, dict) else {next(iter(tool.args)): parsed}
        graph = ensure_config(options.get("config"))["configurable"]
        # `checkpoint_ns` identifies one execution of a node, and stays the same when the node is replayed.
        self._call = ToolCall(self._tool_call_id or graph.get("checkpoint_ns", ""), to_jsonable_python(named))
        node = graph.get("__pregel_scratchpad")
        self._pauses = bool(pause and node and graph.get("__pregel_checkpointer") and not _in_effect.get())
        self._siblings = SiblingCalls.of(node or object())
        self._output: Any = None

    def run(self, run_tool: Callable[[Any], Any]) -> Any:
        """Returns the tool's output or an error message for the model, or interrupts the graph."""

        def effect(**_: Any) -> dict[str, Any]:
            with _during_effect():
                return self._keep(run_tool(self._input))

        with self._siblings.tracking():
            try:
                if self._pauses:
                    self._gate.request(self._call, wait=0)
                return self._reply(self._gate.protect(self._call, effect).run(**self._call.input))
            except StateError as error:
                if not self._join_pause(error):
                    return self._refusal(error)
        for ended in self._siblings.active():
            ended.result()
        return self._siblings.interrupt()

    async def async_run(self, run_tool: Callable[[Any], Awaitable[Any]]) -> Any:
        """The awaitable form of `run`."""

        async def effect(**_: Any) -> dict[str, Any]:
            with _during_effect():
                return self._keep(await run_tool(self._input))

        with self._siblings.tracking():
            try:
                if self._pauses:
                    await self._gate.async_request(self._call, wait=0)
                return self._reply(await self._gate.protect(self._call, effect).run(**self._call.input))
            except StateError as error:
                if not self._join_pause(error):
                    return self._refusal(error)
        for ended in self._siblings.active():
            await asyncio.wrap_future(ended)
        return self._siblings.interrupt()

    def _keep(self, output: Any) -> dict[str, Any]:
        self._output = output
        return to_stored(output, self._call.id)

    def _reply(self, outcome: dict[str, Any]) -> Any:
        if not outcome["repeated"]:
            return self._output
        ticket = outcome["ticket"]["id"]
        notify(f"{self._name} has already run (ticket {ticket}), so this call returns the stored result")
        return from_stored(outcome, self._name, self._call.id, for_model=self._tool_call_id is not None)

    def _join_pause(self, error: StateError) -> bool:
        """Adds this call to the node's interrupt if it waits for votes and can pause. Returns whether it did."""
        if not self._pauses or error.code != "STILL_WAITING" or error.ticket is None:
            return False
        self._siblings.waiting.append({**vars(self._call), "tool": self._name, "ticket": error.ticket["id"]})
        return True

    def _refusal(self, error: StateError) -> Any:
        # By default, an exception ends the graph. That is right for the tool's own exception, but not for a rejection.
        if self._tool_call_id is None or (error.code == "UNSURE" and error.__cause__ is not None):
            raise error
        return ToolMessage(str(error), status="error", name=self._name, tool_call_id=self._tool_call_id)
