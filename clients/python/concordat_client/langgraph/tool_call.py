"""One call of a protected tool."""

from __future__ import annotations

from typing import NamedTuple

from .pauses import WaitingCall
from .tool_input import ToolInput


class ToolCall(NamedTuple):
    """`id` stays the same when LangGraph replays the call."""

    id: str
    input: ToolInput
    conversation: str
    # The calls for which this node has paused before.
    paused: list[WaitingCall]
