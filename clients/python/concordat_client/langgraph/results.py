"""Converts a tool's output to and from the JSON that the ticket store keeps."""

from __future__ import annotations

import base64
import contextlib
import json
from typing import Any

from langchain_core.messages import ToolMessage
from langgraph.checkpoint.serde.jsonplus import JsonPlusSerializer
from langgraph.types import Command

from ..tickets.attempt import TicketedResult
from ..tickets.result_encoding import ResultEncoder


def to_stored(output: Any, call_id: str) -> dict[str, Any]:
    """Returns the stored form of an output. Never raises, because the effect has happened and must be recorded."""
    if isinstance(output, ToolMessage):
        return {"content": output.content, "artifact": output.artifact, "status": output.status}
    if isinstance(output, Command):
        with contextlib.suppress(Exception):
            encoding, data = JsonPlusSerializer().dumps_typed(output)
            messages = output.update.get("messages", []) if isinstance(output.update, dict) else []
            replies = (each.content for each in messages if getattr(each, "tool_call_id", None) == call_id)
            command = {"call_id": call_id, "encoding": encoding, "data": base64.b64encode(data).decode()}
            return {"content": next(replies, None), "command": command}
    return {"content": output}


def from_stored(outcome: TicketedResult, name: str, call_id: str, *, for_model: bool) -> Any:
    """Returns the output for a call whose action has already run.

    A replay of the same call gets its `Command` again, because LangGraph discarded the first one. Any other call must
    not update the graph's state a second time.
    """
    stored = outcome["result"]
    command = stored.get("command")
    if command and command["call_id"] == call_id:
        return JsonPlusSerializer().loads_typed((command["encoding"], base64.b64decode(command["data"])))
    content = stored.get("content")
    if not for_model:
        return content
    ticket = outcome["ticket"]["id"]
    note = f"This action has already run (ticket {ticket}) and was not repeated. Its stored result:"
    if isinstance(content, list) and "status" in stored:
        content = [{"type": "text", "text": note}, *content]
    else:
        content = f"{note} {content if isinstance(content, str) else json.dumps(ResultEncoder().encode(content)[0])}"
    status = stored.get("status", "success")
    return ToolMessage(content, artifact=stored.get("artifact"), status=status, name=name, tool_call_id=call_id)
