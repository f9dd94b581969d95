"""Tells the conversations of one program apart, because model providers reuse the ids of tool calls."""

from __future__ import annotations

import contextlib
import json
import re
from collections.abc import Callable
from typing import Any, Union

from .lasting_data import TENANT, USER, ids_in, lasting_part, matches, named_values

# Frozen (specification 20.1): these rules decide the keys of released tickets. After any change, a replay could miss
# its ticket and run again. Users set `key` or `conversation` instead.

UUID = re.compile(r"[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}", re.I)
LOGIN = "session|auth"


def _is_random_word(word: str) -> bool:
    is_mixed = len(re.findall("[A-Z]", word)) >= len(word) / 4 and word != word.upper()
    return len(re.findall(r"\d+(?=[a-zA-Z])", word)) >= 3 or (is_mixed and len(re.findall("[A-Z][a-z]{3,}", word)) < 3)


def is_random_id(call_id: str) -> bool:
    """Returns whether a call id is plainly random, unlike a tool's name with a counter or a time."""
    if found := UUID.search(call_id):
        return len(set(found[0])) > 8
    words = re.findall(r"[a-zA-Z\d]{16,}", call_id)
    return not re.search(r"[:_-]\d{1,4}$", call_id) and any(map(_is_random_word, words))


def _owner_of(context: dict[str, Any]) -> dict[str, str]:
    """Returns the ids of the user and the tenant. A cache of model responses gives several users the same random id."""
    places = {"": context, **{f"{name}.": named_values(each) for name, each in context.items() if matches(LOGIN, name)}}
    return {
        prefix + name: each
        for prefix, fields in places.items()
        for name, each in ids_in(fields, f"{USER}|{TENANT}").items()
    }


def _message_id(call_id: str, graph: dict[str, Any]) -> Any:
    """Returns the id of the model's message, which survives a fork and `update_state`, or None."""
    with contextlib.suppress(KeyError, TypeError):  # The graph has no list named `messages`.
        for message in reversed(graph["__pregel_read"]("messages")):
            if any(call["id"] == call_id for call in getattr(message, "tool_calls", ())):
                return message.id
    return None


def conversation_of(call_id: str, graph: dict[str, Any], injected: dict[str, Any]) -> str:
    """Returns what identifies a call besides its id and input, or "". The text may contain credentials.

    `graph` is the `configurable` of the call's config, and `injected` has the arguments that the model cannot set.
    """
    own = {name: each for name, each in graph.items() if not name.startswith(("__", "checkpoint_"))}
    context = {**own, **named_values(getattr(graph.get("__pregel_runtime"), "context", None)), **injected}
    data: object
    if is_random_id(call_id):
        # A program may resume a saved thread with another context, or without one.
        is_saved = graph.get("__pregel_checkpointer") and "thread_id" in own
        data = _owner_of({"thread_id": own["thread_id"]} if is_saved else context)
    elif execution := graph.get("checkpoint_ns"):
        data = [str(own["thread_id"]), _message_id(call_id, graph) or execution] if "thread_id" in own else execution
    else:
        data = lasting_part(context)
    return json.dumps(data, sort_keys=True) if data else ""


# End of the frozen rules.

# The type of the option `conversation`.
Conversation = Union[str, Callable[[Any], str]]


def named_conversation(option: Conversation, config: object) -> str:
    """Applies the option `conversation`, which replaces `conversation_of`."""
    name = option(config) if callable(option) else option
    # A missing id must not join the conversations of all users.
    if not isinstance(name, str) or not name:
        found = "an empty string" if name == "" else type(name).__name__
        raise TypeError(f"conversation: must be or return a string that is not empty, but is {found}")
    return json.dumps(["named", {"conversation": name}])
