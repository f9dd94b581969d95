"""Runs one call of a protected tool, or pauses its graph."""

from __future__ import annotations

import asyncio
import contextlib
import json
from collections.abc import Awaitable, Callable, Iterator
from contextvars import ContextVar
from typing import Any

from langchain_core.messages import ToolMessage
from langchain_core.runnables import ensure_config
from langchain_core.tools import BaseTool

from .. import StateError
from ..actions.earlier_runs import inside_action
from ..aio.call import AsyncCall
from ..approvals.approval_swarm import ApprovalSwarm
from ..approvals.local_swarm import notify
from ..approvals.options import check_identified
from ..encoding import sha256
from ..pools import SETUP
from ..scope import interruptible
from ..steps import Steps, Switch, run_blocking
from ..tickets.attempt import TicketedResult
from ..tickets.effects import bridged
from ..tickets.ended_ticket import require_result
from ..tickets.outcomes import selected_part
from ..tickets.ticket_states import ticket_error
from .call_lookup import CallLookup
from .conversation import conversation_of, named_conversation
from .framework_members import check_node
from .gate import ToolGate
from .old_keys import resumes_old_pause
from .pauses import WaitingCall, async_paused_calls, paused_calls
from .results import from_stored, to_stored
from .siblings import SiblingCalls, count_call, ended_calls
from .tool_call import ToolCall
from .tool_input import ToolInput

# True during an effect. A protected tool that the effect calls must not pause, because the effect cannot resume.
_in_effect: ContextVar[bool] = ContextVar("concordat_in_effect", default=False)


@contextlib.contextmanager
def _during_effect() -> Iterator[None]:
    token = _in_effect.set(True)
    try:
        yield
    finally:
        _in_effect.reset(token)


class Invocation:
    """One call of a tool. The constructor raises the tool's validation error for an invalid input."""

    def __init__(self, tool: BaseTool, gate: ToolGate, pause: bool, given: Any, options: dict[str, Any]) -> None:
        self._tool = tool
        self._name = tool.name
        self._gate = gate
        self._tool_call_id = options.get("tool_call_id")
        self._input = ToolInput(tool, given, self._tool_call_id)
        config = ensure_config(options.get("config"))
        check_node(config)
        graph = self._graph = config["configurable"]
        self._id = self._tool_call_id or self._id_in_node()
        self._conversation = (
            conversation_of(self._id, graph, self._input.injected)
            if gate.conversation is None
            else named_conversation(gate.conversation, config)
        )
        node = graph.get("__pregel_scratchpad")
        self._pauses = bool(pause and node and graph.get("__pregel_checkpointer") and not _in_effect.get())
        self._siblings = SiblingCalls.of(node or object())
        self._ended = ended_calls(graph["__pregel_read"]) if self._pauses else {}
        self._digest = sha256(json.dumps([self._name, self._id, self._input.sent], sort_keys=True).encode()).hex()
        self._output: Any = None

    def run(self, run_tool: Callable[[Any], Any]) -> Any:
        """Returns the tool's output or an error message for the model, or interrupts the graph."""

        def effect() -> dict[str, Any]:
            with _during_effect(), inside_action(self._gate.kind, self._waiting["key"]):
                return self._keep(run_tool(self._input.bound_tool()))

        with self._siblings.tracking():
            try:
                return self._reply(run_blocking(self._steps(paused_calls(self._graph), effect)))
            except StateError as error:
                if not self._join_pause(error):
                    return self._refusal(error)
        for ended in self._siblings.active():
            ended.result()
        return self._siblings.interrupt()

    async def async_run(self, run_tool: Callable[[Any], Awaitable[Any]]) -> Any:
        """The awaitable form of `run`."""

        async def effect() -> dict[str, Any]:
            with _during_effect(), inside_action(self._gate.kind, self._waiting["key"]):
                return self._keep(await run_tool(self._input.bound_tool()))

        with self._siblings.tracking():
            try:
                running = AsyncCall(SETUP)
                steps = self._steps(await async_paused_calls(self._graph), bridged(running, effect))
                return self._reply(await running.run(steps))
            except StateError as error:
                if not self._join_pause(error):
                    return self._refusal(error)
        for ended in self._siblings.active():
            await asyncio.wrap_future(ended)
        return self._siblings.interrupt()

    def _id_in_node(self) -> str:
        """`checkpoint_ns` identifies one execution of a node, and stays the same when the node is replayed."""
        execution: str = self._graph.get("checkpoint_ns", "")
        if not self._gate.options.get("repeat") or "__pregel_read" not in self._graph:
            return execution
        # A replayed node makes its calls again, so the number of equal calls before it identifies a deliberate repeat.
        before = count_call(self._graph["__pregel_read"], json.dumps([self._name, self._input.sent], sort_keys=True))
        return f"{execution}#{before}" if before else execution

    def _steps(self, paused: list[WaitingCall], effect: Callable[[], object]) -> Steps[TicketedResult]:
        if paused and (error := paused[0].get("ended", {}).get(self._digest)):
            raise ticket_error(error[0], error[1], None)
        # The node itself may retry a call.
        self._ended.pop(self._digest, None)
        if not self._tool_call_id:
            check_identified(f"a call of {self._gate.kind} without a tool call id", self._gate.options)
        swarm = ApprovalSwarm(self._gate.options)
        yield Switch(swarm.pool)
        call = ToolCall(self._id, self._input, self._conversation, paused)
        with interruptible():
            action = CallLookup(swarm, self._gate, call).action()
        self._waiting: WaitingCall = {
            "id": call.id,
            "input": action.arguments,
            "tool": self._name,
            "key": action.key,
            "keyed_by": action.keyed_by,
            "caller": action.caller and action.caller._asdict(),
            "ended": self._ended,
            "owns_unmarked": resumes_old_pause(call),
        }
        return require_result((yield from swarm.run(action, effect, self._select, waits_for_votes=not self._pauses)))

    def _keep(self, output: Any) -> dict[str, Any]:
        self._output = output
        return to_stored(output, self._id)

    def _select(self, stored: dict[str, Any]) -> dict[str, Any]:
        """Applies `stored_result` to the value of the tool's function. A handled error is stored as it is."""
        select = self._gate.options.get("stored_result")
        if select is None or not self._input.returned:
            return stored
        part = selected_part(select, self._input.returned[0])
        if self._tool.response_format == "content_and_artifact" and isinstance(part, tuple):
            return {**to_stored(part[0], self._id), "artifact": part[1]}
        return to_stored(part, self._id)

    def _reply(self, outcome: TicketedResult) -> Any:
        if not outcome["repeated"]:
            return self._output
        ticket = outcome["ticket"]["id"]
        notify(f"{self._name} has already run (ticket {ticket}), so this call returns the stored result")
        return from_stored(outcome, self._name, self._id, for_model=self._tool_call_id is not None)

    def _join_pause(self, error: StateError) -> bool:
        """Adds this call to the node's interrupt if it waits for votes and can pause. Returns whether it did."""
        if not self._pauses or error.code != "STILL_WAITING" or error.ticket is None:
            return False
        self._siblings.waiting.append({**self._waiting, "ticket": error.ticket["id"]})
        return True

    def _refusal(self, error: StateError) -> Any:
        # By default, an exception ends the graph. That is right for the tool's own exception, but not for a rejection.
        if self._tool_call_id is None or (error.code == "UNSURE" and error.__cause__ is not None):
            raise error
        if error.code in ("REJECTED", "NO_EFFECT", "KEY_REUSED"):
            self._ended[self._digest] = [error.code, error.message]
        return ToolMessage(str(error), status="error", name=self._name, tool_call_id=self._tool_call_id)
