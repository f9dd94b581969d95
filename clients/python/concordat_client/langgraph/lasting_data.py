"""Reads the data that a later request repeats from a framework's context."""

from __future__ import annotations

import re
import uuid
from collections.abc import Mapping
from typing import Any

from ..tickets.records import declared_fields, is_record

# Frozen (specification 20.1): these rules decide the keys of released tickets. After any change, a replay could miss
# its ticket and run again. Users set `key` or `conversation` instead.

# These patterns match the names of a context's fields, in lower case and without separators.
PER_REQUEST = "x?((request|req|trace|span|correlation|run)id|traceparent|now|timestamp|startedat|deadline|attempt)"
CREDENTIAL = ".*(token|secret|password|apikey|authorization|cookie|jwt)"
USER = "user(id|name)?|(thread|chat|conversation)id"
TENANT = "(tenant|customer|account|org|organi[sz]ation|workspace)(id)?|(user)?email"
IDENTIFIER = ".*(id|name|email|user|tenant|account|customer)"
DEPTH_MAX = 8


def matches(pattern: str, name: str) -> bool:
    return re.fullmatch(pattern, re.sub("[_-]", "", name.lower())) is not None


def named_values(value: Any) -> dict[str, Any]:
    if isinstance(value, Mapping):
        return {str(name): each for name, each in value.items()}
    if isinstance(value, (list, tuple)):
        return dict(zip(getattr(value, "_fields", map(str, range(len(value)))), value))
    if is_record(type(value)):
        return {name: getattr(value, name, None) for name in declared_fields(type(value))}
    # Any other object may be a connection pool whose state changes, so only its identifiers count.
    attributes = getattr(value, "__dict__", {})
    return {name: each for name, each in attributes.items() if matches(f"{IDENTIFIER}|{CREDENTIAL}", name)}


def _data_of(value: object, ignored: str, levels: int = DEPTH_MAX) -> object:
    if isinstance(value, (str, int, float, bytes, uuid.UUID)):
        return str(value)
    if not levels or callable(value):
        return None
    fields = {name: each for name, each in named_values(value).items() if not matches(ignored, name)}
    return {name: data for name, each in fields.items() if (data := _data_of(each, ignored, levels - 1))}


def ids_in(context: dict[str, Any], pattern: str) -> dict[str, str]:
    """Returns the fields that have such a name and hold an id, or an object with an `id`."""
    ids = {name: named_values(each).get("id", each) for name, each in context.items() if matches(pattern, name)}
    return {name: str(each) for name, each in ids.items() if isinstance(each, (str, int, uuid.UUID)) and each != ""}


def lasting_part(context: dict[str, Any]) -> object:
    """A credential counts unless another field names the user."""
    return _data_of(context, f"{PER_REQUEST}|{CREDENTIAL}" if ids_in(context, USER) else PER_REQUEST)


# End of the frozen rules.
