"""Describes the calls of one tool to the approval loop."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from ..actions.action_call import ActionCall, Caller
from ..approvals.approval_swarm import ApprovalSwarm
from ..approvals.function_identity import function_caller
from ..approvals.invocation import Invocation
from ..approvals.options import ApprovalOptions, check_options, fixed_purpose
from ..steps import Steps
from ..tickets.answers import Ticket
from ..tickets.arguments import action_digest
from .conversation import Conversation, named_conversation
from .framework_members import check_tool
from .pauses import WaitingCall


def _any_arguments(**_: Any) -> None:
    """The signature with which options such as `key` receive a tool's input."""


class ToolGate:
    """Holds a tool's options. `identity` is None if the user chose the kind."""

    def __init__(self, tool: Any, options: ApprovalOptions, conversation: Conversation | None = None) -> None:
        check_tool(tool)
        self.conversation = conversation
        self.name = tool.name
        self.kind = options.get("kind") or tool.name
        self.options = options
        if options.get("omit"):
            raise TypeError("omit: a tool's ticket already omits the arguments that LangGraph injects")
        if conversation is not None and options.get("key") is not None:
            raise TypeError("conversation: a `key` names one action in all conversations; put the conversation into it")
        if conversation is not None and not callable(conversation):
            named_conversation(conversation, None)
        check_options(self.kind, options)
        function = getattr(tool, "func", None) or getattr(tool, "coroutine", None) or tool._run
        description = tool.description + fixed_purpose(options)
        self.identity = None if options.get("kind") else function_caller(f"tool {tool.name}", function, description)

    def describe(self, arguments: dict[str, Any]) -> ActionCall:
        return Invocation(_any_arguments, self.kind, self.options, (), arguments).action

    def call_key(self, call_id: str, digest: str) -> str:
        """The key includes the action's digest, because some model providers use one call id in every response."""
        return f"tool/{action_digest(self.kind, '', [call_id, digest], None)}"

    def wait(self, waiting: WaitingCall, wait: float | None) -> Steps[Ticket]:
        """Waits for the approval of a paused call."""
        call = self.describe(waiting["input"])
        if "key" in waiting:
            caller = waiting["caller"] and Caller(**waiting["caller"])._replace(is_resumed=True)
            call = replace(call, key=waiting["key"], keyed_by=waiting["keyed_by"], caller=caller)
        elif call.keyed_by != "user":
            call = replace(call, key=self.call_key(waiting["id"], call.digest), keyed_by="default")
        return (
            yield from ApprovalSwarm(self.options if wait is None else {**self.options, "wait": wait}).request(call)
        )
