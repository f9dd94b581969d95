"""Tells the conversations of one program apart, because model providers reuse the ids of tool calls."""

from __future__ import annotations

import contextlib
import json
import re
import uuid
from collections.abc import Mapping
from typing import Any

from ..tickets.records import declared_fields, is_record

UUID = re.compile(r"[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}", re.I)
# These patterns match the names of a context's fields, in lower case and without separators.
PER_REQUEST = "x?((request|req|trace|span|correlation|run)id|traceparent|now|timestamp|startedat|deadline|attempt)"
CREDENTIAL = ".*(token|secret|password|apikey|authorization|cookie|jwt)"
USER = "user(id|name)?|(thread|chat|conversation)id"
TENANT = "(tenant|customer|account|org|organi[sz]ation|workspace)(id)?|(user)?email"
LOGIN = "session|auth"
IDENTIFIER = ".*(id|name|email|user|tenant|account|customer)"
DEPTH_MAX = 8


def _matches(pattern: str, name: str) -> bool:
    return re.fullmatch(pattern, re.sub("[_-]", "", name.lower())) is not None


def _is_random_word(word: str) -> bool:
    is_mixed = len(re.findall("[A-Z]", word)) >= len(word) / 4 and word != word.upper()
    return len(re.findall(r"\d+(?=[a-zA-Z])", word)) >= 3 or (is_mixed and len(re.findall("[A-Z][a-z]{3,}", word)) < 3)


def is_random_id(call_id: str) -> bool:
    """Returns whether a call id is plainly random, unlike a tool's name with a counter or a time."""
    if found := UUID.search(call_id):
        return len(set(found[0])) > 8
    words = re.findall(r"[a-zA-Z\d]{16,}", call_id)
    return not re.search(r"[:_-]\d{1,4}$", call_id) and any(map(_is_random_word, words))


def _fields_of(value: Any) -> dict[str, Any]:
    if isinstance(value, Mapping):
        return {str(name): each for name, each in value.items()}
    if isinstance(value, (list, tuple)):
        return dict(zip(getattr(value, "_fields", map(str, range(len(value)))), value))
    if is_record(type(value)):
        return {name: getattr(value, name, None) for name in declared_fields(type(value))}
    # Any other object may be a connection pool whose state changes, so only its identifiers count.
    attributes = getattr(value, "__dict__", {})
    return {name: each for name, each in attributes.items() if _matches(f"{IDENTIFIER}|{CREDENTIAL}", name)}


def _data_of(value: object, ignored: str, levels: int = DEPTH_MAX) -> object:
    if isinstance(value, (str, int, float, bytes, uuid.UUID)):
        return str(value)
    if not levels or callable(value):
        return None
    fields = {name: each for name, each in _fields_of(value).items() if not _matches(ignored, name)}
    return {name: data for name, each in fields.items() if (data := _data_of(each, ignored, levels - 1))}


def _ids_in(context: dict[str, Any], pattern: str) -> dict[str, str]:
    """Returns the fields that have such a name and hold an id, or an object with an `id`."""
    ids = {name: _fields_of(each).get("id", each) for name, each in context.items() if _matches(pattern, name)}
    return {name: str(each) for name, each in ids.items() if isinstance(each, (str, int, uuid.UUID)) and each != ""}


def _owner_of(context: dict[str, Any]) -> dict[str, str]:
    """Returns the ids of the user and the tenant. A cache of model responses gives several users the same random id."""
    places = {"": context, **{f"{name}.": _fields_of(each) for name, each in context.items() if _matches(LOGIN, name)}}
    return {
        prefix + name: each
        for prefix, fields in places.items()
        for name, each in _ids_in(fields, f"{USER}|{TENANT}").items()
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
    context = {**own, **_fields_of(getattr(graph.get("__pregel_runtime"), "context", None)), **injected}
    data: object
    if is_random_id(call_id):
        # A program may resume a saved thread with another context, or without one.
        is_saved = graph.get("__pregel_checkpointer") and "thread_id" in own
        data = _owner_of({"thread_id": own["thread_id"]} if is_saved else context)
    elif execution := graph.get("checkpoint_ns"):
        data = [str(own["thread_id"]), _message_id(call_id, graph) or execution] if "thread_id" in own else execution
    else:
        # A credential counts unless another field names the user.
        data = _data_of(context, f"{PER_REQUEST}|{CREDENTIAL}" if _ids_in(context, USER) else PER_REQUEST)
    return json.dumps(data, sort_keys=True) if data else ""
